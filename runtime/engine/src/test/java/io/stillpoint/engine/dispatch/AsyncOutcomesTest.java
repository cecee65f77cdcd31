package io.stillpoint.engine.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.request.Request;
import io.stillpoint.engine.request.Response;
import io.stillpoint.engine.write.Commits;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Repeats the outcome tests on an asynchronous backend, and tests the non-blocking fast paths. */
class AsyncOutcomesTest extends OutcomesTest {
  @Override
  boolean commitMayBlock() {
    return false;
  }

  private CompletableFuture<Response> sendAsync(Server server, String operation, String body) {
    CompletableFuture<Response> response = new CompletableFuture<>();
    server
        .engine()
        .handler()
        .handle(
            new Request(Client.CALLER, operation, Bytes.utf8(body.replace('\'', '"')), "id"),
            response::complete);
    return response;
  }

  private static int status(CompletableFuture<Response> response) throws Exception {
    return response.get(10, TimeUnit.SECONDS).status();
  }

  @Test
  @Tag("DDB-11")
  void blindPutsUseNoWorkerAndBlockUpdateOfSameKey() throws Exception {
    CountDownLatch release = new CountDownLatch(1);
    storage.onCommit =
        (real, batch, deadline) -> {
          await(release);
          return Commits.commit(real, batch, deadline);
        };
    List<CompletableFuture<Response>> puts = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      puts.add(sendAsync(server, "PutItem", PUT));
    }
    awaitCondition("three commits are in flight", () -> storage.commits.get() == 3);
    assertEquals(0, busyWorkers(), "no thread waits for a commit");
    CompletableFuture<Response> update = sendAsync(server, "UpdateItem", ADD);
    awaitCondition("the update queues on a worker thread", () -> busyWorkers() == 1);
    assertTrue(!update.isDone(), "the update waits for the puts of its key");
    release.countDown();
    for (CompletableFuture<Response> put : puts) {
      assertEquals(200, status(put));
    }
    assertEquals(200, status(update));
    assertEquals("{'Item':{'h':{'S':'a'},'v':{'N':'2'}}}", server.ok("GetItem", GET));
    assertEquals(0, server.backends.bulkhead(Server.INSTANCE).inFlight(), "permits in use");
  }

  @Test
  void getsUseNoWorker() throws Exception {
    server.ok("PutItem", PUT);
    CountDownLatch release = new CountDownLatch(1);
    AtomicInteger reads = new AtomicInteger();
    storage.beforeRead =
        real -> {
          reads.incrementAndGet();
          await(release);
        };
    List<CompletableFuture<Response>> gets = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      gets.add(sendAsync(server, "GetItem", GET));
    }
    awaitCondition("three reads are in flight", () -> reads.get() == 3);
    assertEquals(0, busyWorkers(), "no thread waits for a read");
    release.countDown();
    for (CompletableFuture<Response> get : gets) {
      assertEquals(200, status(get));
    }
    assertEquals(0, server.backends.bulkhead(Server.INSTANCE).inFlight(), "permits in use");
  }

  @Test
  void returns500WhenCommitNeverCompletes() throws Exception {
    CountDownLatch release = new CountDownLatch(1);
    storage.onCommit =
        (real, batch, deadline) -> {
          await(release);
          return CommitOutcome.Applied.WITHOUT_OLD;
        };
    Server shortTimeout = new Server(storage, Duration.ofMillis(100), InstantSource.system());
    shortTimeout.route(table, Server.INSTANCE);
    assertEquals(500, status(sendAsync(shortTimeout, "PutItem", PUT)));
    assertEquals(0, shortTimeout.backends.bulkhead(Server.INSTANCE).inFlight(), "permits in use");
    release.countDown();
    shortTimeout.close();
  }

  @Test
  @Tag("DDB-11")
  void shutdownCompletesInFlightRequestsAndRejectsNew() throws Exception {
    CountDownLatch release = new CountDownLatch(1);
    storage.onCommit =
        (real, batch, deadline) -> {
          await(release);
          return Commits.commit(real, batch, deadline);
        };
    CompletableFuture<Response> put = sendAsync(server, "PutItem", PUT);
    CompletableFuture<Void> closed = CompletableFuture.runAsync(server::close);
    awaitCondition(
        "requests are rejected", () -> sendAsync(server, "GetItem", GET).join().status() == 503);
    release.countDown();
    closed.get(10, TimeUnit.SECONDS);
    assertEquals(200, status(put));
  }

  private static void awaitCondition(String what, BooleanSupplier condition) {
    Deadline deadline = Deadline.after(Duration.ofSeconds(10));
    while (!condition.getAsBoolean()) {
      assertTrue(!deadline.hasPassed(), () -> "not within 10 s: " + what);
      Thread.onSpinWait();
    }
  }

  /** Counts the worker threads that are running a call. */
  private static long busyWorkers() {
    return Thread.getAllStackTraces().entrySet().stream()
        .filter(thread -> thread.getKey().getName().startsWith("stillpoint-call-"))
        .filter(
            thread ->
                List.of(thread.getValue()).stream()
                    .anyMatch(frame -> frame.getClassName().endsWith("Dispatcher$InFlightRequest")))
        .count();
  }
}
