package io.stillpoint.system.dynamics;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.system.FelixServer;
import io.stillpoint.tck.history.Entry;
import io.stillpoint.tck.history.load.SdkClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/**
 * Measures how a hanging backend affects the throughput and 99th percentile latency of a healthy
 * one. Needs an idle machine, so it runs only in a soak.
 */
@Tag("RT-4")
@Tag("RT-6")
@Tag("bulkheads")
class BulkheadsIT {
  private static final int ROUNDS = 5;
  private static final Duration PHASE = Duration.ofSeconds(8);
  private static final int CLIENTS = 32;

  @TempDir private Path data;
  @TempDir private Path files;

  /** The operation count and latency of the healthy backend during one phase. */
  private record Sample(int operations, long p99Nanos) {
    static Sample of(List<Entry> entries, long from, long to) {
      long[] times =
          entries.stream()
              .filter(entry -> entry.invoked() - from > 0 && to - entry.returned() > 0)
              .mapToLong(entry -> entry.returned() - entry.invoked())
              .sorted()
              .toArray();
      return new Sample(times.length, times[times.length * 99 / 100]);
    }
  }

  @Test
  void hangingBackendDoesNotSlowOthers() throws Exception {
    try (FelixServer server =
            FelixServer.start(
                data,
                "local",
                Map.of(
                    "io.stillpoint.sqlite-local.cfg",
                    FelixServer.localConfig("path=" + data.resolve("data/local.db")),
                    "stillpoint.cfg",
                    List.of(FaultyInstance.placementRule("hanging"))));
        DynamoDbClient sdk = SdkClient.connect(server.endpoint(), Duration.ofSeconds(30), CLIENTS);
        TableWorkload healthy =
            TableWorkload.start(
                server.endpoint(), "ours", TableWorkload.plan(8).withPerSecond(0))) {
      FaultyInstance hanging = new FaultyInstance(server, sdk, "hanging").installWithTable(files);
      waitOnePhase();
      List<long[]> rounds = new ArrayList<>();
      for (int i = 0; i < ROUNDS; i++) {
        long quiet = System.nanoTime();
        waitOnePhase();
        hanging.inject("hang");
        long hung = System.nanoTime();
        List<Future<?>> calls = new ArrayList<>();
        ExecutorService clients = Executors.newFixedThreadPool(CLIENTS);
        for (int client = 0; client < CLIENTS; client++) {
          calls.add(clients.submit(() -> callOnce(hanging)));
        }
        waitOnePhase();
        rounds.add(new long[] {quiet, hung, System.nanoTime()});
        hanging.inject("");
        for (Future<?> call : calls) {
          call.get();
        }
        clients.shutdown();
      }
      healthy.stop();
      assertUnaffected(healthy.entries(), rounds);
    }
  }

  private static void callOnce(FaultyInstance hanging) {
    try {
      hanging.get();
    } catch (SdkException e) {
      // Expected once hanging requests occupy all of the instance's slots.
    }
  }

  private static void waitOnePhase() {
    long end = System.nanoTime() + PHASE.toNanos();
    while (System.nanoTime() - end < 0) {
      LockSupport.parkNanos(end - System.nanoTime());
    }
  }

  private static void assertUnaffected(List<Entry> entries, List<long[]> rounds) {
    List<Double> throughput = new ArrayList<>();
    List<Double> tail = new ArrayList<>();
    for (long[] round : rounds) {
      Sample quiet = Sample.of(entries, round[0], round[1]);
      Sample hung = Sample.of(entries, round[1], round[2]);
      System.out.println("baseline " + quiet + ", with a hanging backend " + hung);
      throughput.add((double) hung.operations() / quiet.operations());
      tail.add((double) hung.p99Nanos() / quiet.p99Nanos());
    }
    double throughputRatio = median(throughput);
    double latencyRatio = median(tail);
    System.out.println(
        "throughput ratio: " + throughputRatio + ", p99 latency: " + latencyRatio + " times");
    assertTrue(throughputRatio >= 0.9, "[throughput] ratio " + throughputRatio);
    assertTrue(latencyRatio <= 1.5, "[p99 latency] " + latencyRatio + " times");
  }

  private static double median(List<Double> values) {
    return values.stream().sorted().skip(values.size() / 2).findFirst().orElseThrow();
  }
}
