package io.stillpoint.system.dynamics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.system.FelixServer;
import io.stillpoint.system.kill.Workloads;
import io.stillpoint.tck.history.Entry;
import io.stillpoint.tck.history.History;
import io.stillpoint.tck.history.Outcome;
import io.stillpoint.tck.history.check.HistoryChecker;
import io.stillpoint.tck.history.check.TableModel;
import io.stillpoint.tck.history.load.LoadPlan;
import io.stillpoint.tck.history.load.SdkClient;
import io.stillpoint.tck.history.load.SdkTable;
import io.stillpoint.tck.history.load.Workload;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/** Runs a continuous workload on one table and records its history. */
public final class TableWorkload implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final DynamoDbClient sdk;
  private final TableModel table;
  private final History history;
  private final CountingClient client;
  private final Workload load;

  private TableWorkload(DynamoDbClient sdk, TableModel table, LoadPlan plan) {
    this.sdk = sdk;
    this.table = table;
    history = new History(table.name());
    client = new CountingClient(new SdkClient(sdk, table));
    load = Workload.start(plan, client, history, "load", table.name());
  }

  /**
   * Returns an endless plan. Outside a soak it is paced, to leave the processors to other tests.
   */
  static LoadPlan plan(int connections) {
    int perSecond = Integer.getInteger("stillpoint.rounds", 1) > 1 ? 0 : 300;
    return LoadPlan.standard(Long.MAX_VALUE).withThreads(connections).withPerSecond(perSecond);
  }

  /** Creates the table and starts the workload. */
  public static TableWorkload start(FelixServer server, String name, int connections) {
    return start(server.endpoint(), name, connections);
  }

  public static TableWorkload start(URI endpoint, String name, int connections) {
    return start(endpoint, name, plan(connections));
  }

  static TableWorkload start(URI endpoint, String name, LoadPlan plan) {
    DynamoDbClient sdk = SdkClient.connect(endpoint, TIMEOUT, plan.threads());
    return new TableWorkload(sdk, SdkTable.create(sdk, name, TIMEOUT), plan);
  }

  /** Waits for some more successful operations. */
  public void awaitAcknowledged() {
    client.awaitAcknowledged();
  }

  /** Waits for some more operations with any outcome. */
  void awaitCompleted() {
    client.awaitCompleted();
  }

  List<Entry> entries() {
    return history.entries();
  }

  /** Returns the operations that ran entirely between two {@link System#nanoTime} readings. */
  List<Entry> within(long from, long to) {
    return history.entries().stream()
        .filter(entry -> entry.invoked() - from > 0 && to - entry.returned() > 0)
        .toList();
  }

  /** Returns the failed operations, excluding those that lost a conflict with another writer. */
  static Stream<Entry> errors(List<Entry> entries) {
    return entries.stream().filter(entry -> isError(entry.outcome()));
  }

  private static boolean isError(Outcome outcome) {
    if (outcome instanceof Outcome.NotApplied not) {
      return !not.why().contains("Other writers") && !not.why().startsWith("canceled");
    }
    return outcome instanceof Outcome.Unknown;
  }

  /** Returns the duration of the slowest operation, or 0 if there are none. */
  static long longestMillis(List<Entry> entries) {
    return TimeUnit.NANOSECONDS.toMillis(
        entries.stream().mapToLong(entry -> entry.returned() - entry.invoked()).max().orElse(0));
  }

  public void assertNoErrors() {
    assertEquals(List.of(), errors(entries()).limit(5).toList(), "[client errors] " + table.name());
  }

  public void stop() throws Exception {
    load.stop();
    load.await(Workloads.TIMEOUT);
  }

  /** Runs one more step, stops, and requires a correct history without client errors. */
  void finishAndCheck() throws Exception {
    awaitAcknowledged();
    stop();
    assertNoErrors();
    checkHistory();
  }

  /** Checks the history against the table's contents. Stop the workload first. */
  public void checkHistory() throws Exception {
    new HistoryChecker()
        .check(history.entries(), List.of(SdkTable.dump(sdk, table)))
        .assertAccepted();
  }

  @Override
  public void close() {
    load.close();
    sdk.close();
  }
}
