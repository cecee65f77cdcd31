package io.stillpoint.system;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.storage.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;

/** Runs test clients concurrently. */
final class Clients {
  /** Detects a hang. The longest workload takes about 30 s on Cassandra with two idle cores. */
  private static final long TIMEOUT_SECONDS = 240;

  private Clients() {}

  /** The work of one client, which receives its zero-based number. */
  interface Client<T> {
    T run(int number) throws InterruptedException;
  }

  /** Sends a request again after a 503, which a busy server may answer, for up to a minute. */
  static <T> T retryOn503(Supplier<T> request) {
    for (Deadline end = Deadline.after(Duration.ofMinutes(1)); ; ) {
      try {
        return request.get();
      } catch (DynamoDbException error) {
        if (error.statusCode() != 503 || end.hasPassed()) {
          throw error;
        }
      }
    }
  }

  /** Starts all clients at the same time and returns their results in client order. */
  static <T> List<T> runConcurrently(int threads, Client<T> body)
      throws InterruptedException, ExecutionException, TimeoutException {
    ExecutorService pool = Executors.newFixedThreadPool(threads);
    try {
      CountDownLatch ready = new CountDownLatch(threads);
      List<Future<T>> running = new ArrayList<>();
      for (int i = 0; i < threads; i++) {
        int number = i;
        running.add(
            pool.submit(() -> {
              ready.countDown();
              assertTrue(ready.await(TIMEOUT_SECONDS, TimeUnit.SECONDS), "all clients start");
              return body.run(number);
            }));
      }
      List<T> results = new ArrayList<>();
      for (Future<T> one : running) {
        results.add(one.get(TIMEOUT_SECONDS, TimeUnit.SECONDS));
      }
      return results;
    } finally {
      pool.shutdownNow();
    }
  }
}
