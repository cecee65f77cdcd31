package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.system.Waits;
import io.stillpoint.tck.history.History;
import io.stillpoint.tck.history.Image;
import io.stillpoint.tck.history.Key;
import io.stillpoint.tck.history.Operation.Write;
import io.stillpoint.tck.history.Outcome;
import io.stillpoint.tck.history.Values;
import io.stillpoint.tck.history.check.Dump;
import io.stillpoint.tck.history.check.TableModel;
import io.stillpoint.tck.history.load.Client;
import io.stillpoint.tck.history.load.LoadPlan;
import io.stillpoint.tck.history.load.SdkClient;
import io.stillpoint.tck.history.load.SdkTable;
import io.stillpoint.tck.history.load.Workload;
import io.stillpoint.tck.history.load.WorkloadSchema;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/** Workload helpers and settings shared by the fault tests. */
public final class Workloads {
  /** Number of kills per test, set by {@code -Dstillpoint.kills=N}. */
  static final int KILLS = Integer.getInteger("stillpoint.kills", 1);

  /** Timeout for each wait in a fault test. */
  public static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** Longer than any response takes. Requests to a killed server fail immediately. */
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(20);

  private static final long OPERATIONS = 10_000_000;
  private static final int BATCH = 25;
  private static final int THREADS = 8;

  private Workloads() {}

  /** Returns {@code -Dstillpoint.seed} or a random seed, and prints it for replay. */
  static long seed(String test) {
    long seed = Long.getLong(LoadPlan.SEED, System.nanoTime() & 0xFFFFFFF);
    System.out.println(test + ": -D" + LoadPlan.SEED + "=" + seed + ", " + KILLS + " kills");
    return seed;
  }

  /** Creates a client. Its pooled connections become stale when the server restarts. */
  static DynamoDbClient connect(ServerProcess server) {
    return SdkClient.connect(server.endpoint(), REQUEST_TIMEOUT, THREADS);
  }

  static Workload start(DynamoDbClient sdk, TableModel table, History history, long seed) {
    return start(new SdkClient(sdk, table), table, history, seed);
  }

  static Workload start(Client client, TableModel table, History history, long seed) {
    return Workload.start(
        LoadPlan.standard(OPERATIONS).withSeed(seed).withThreads(THREADS),
        client,
        history,
        "kill",
        table.name());
  }

  /** Waits until the workload has started the given total number of operations. */
  static void awaitStarted(Workload load, long operations) throws Exception {
    long end = System.nanoTime() + TIMEOUT.toNanos();
    while (load.started() < operations) {
      try {
        load.await(Duration.ofMillis(5));
        throw new AssertionError("the workload ended after " + load.started() + " operations");
      } catch (TimeoutException e) {
        if (System.nanoTime() - end > 0) {
          throw new AssertionError(
              "the workload started only "
                  + load.started()
                  + " of "
                  + operations
                  + " within "
                  + TIMEOUT,
              e);
        }
      }
    }
  }

  /** Polls until the condition holds, and fails on timeout. */
  public static void await(String what, Callable<Boolean> state) throws Exception {
    await(what, TIMEOUT, state);
  }

  static void await(String what, Duration timeout, Callable<Boolean> state) throws Exception {
    Waits.until(() -> what, timeout, state);
  }

  /**
   * Preloads items in partitions {@code f0}, {@code f1} and so on, and records the writes in the
   * history. Each item appears in every index.
   */
  public static void preload(DynamoDbClient sdk, TableModel table, History history, int items)
      throws Exception {
    preload(sdk, table, history, 0, items, THREADS);
  }

  /**
   * Does the same for the items from {@code first} to before {@code end}, with a given number of
   * concurrent batches.
   */
  static void preload(
      DynamoDbClient sdk, TableModel table, History history, int first, int end, int threads)
      throws Exception {
    Client client = new SdkClient(sdk, table);
    ExecutorService pool = Executors.newFixedThreadPool(threads);
    try {
      List<Future<?>> batches = new ArrayList<>();
      for (int from = first; from < end; from += BATCH) {
        List<Write> batch = new ArrayList<>();
        for (int i = from; i < Math.min(end, from + BATCH); i++) {
          batch.add(Write.put(new Key(table.name(), "S:f" + i / 50, "S:r" + i), image(i)));
        }
        batches.add(pool.submit(() -> write(client, history, batch)));
      }
      for (Future<?> batch : batches) {
        batch.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      }
    } finally {
      pool.shutdownNow();
    }
  }

  private static Image image(int i) {
    return Image.of(
        Map.of(
            WorkloadSchema.VALUE, Values.s("fill-" + i),
            WorkloadSchema.GLOBAL_HASH, Values.s("g" + i % 20),
            WorkloadSchema.LOCAL_RANGE, Values.n(i)));
  }

  /** Writes a batch, retrying the items that a busy server leaves unprocessed. */
  private static void write(Client client, History history, List<Write> batch) {
    List<Write> remaining = batch;
    while (!remaining.isEmpty()) {
      List<History.Call> calls = remaining.stream().map(history::invoke).toList();
      List<Outcome> outcomes = client.batchWrite(remaining);
      List<Write> unprocessed = new ArrayList<>();
      for (int i = 0; i < calls.size(); i++) {
        calls.get(i).complete(outcomes.get(i));
        if (outcomes.get(i) instanceof Outcome.NotApplied) {
          unprocessed.add(remaining.get(i));
        } else {
          assertEquals(Outcome.DONE, outcomes.get(i));
        }
      }
      remaining = unprocessed;
    }
  }

  /**
   * Dumps the table with a new client, because the workload's client may hold stale connections.
   */
  static Dump dump(ServerProcess server, TableModel table) {
    try (DynamoDbClient sdk = connect(server)) {
      return SdkTable.dump(sdk, table);
    }
  }
}
