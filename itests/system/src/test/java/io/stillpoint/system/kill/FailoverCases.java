package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.fixtures.postgres.ReplicatedPair;
import io.stillpoint.tck.history.load.WorkloadSchema;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.TableStatus;

/**
 * Checks that a table stays protected after the home fails over to a PostgreSQL standby that lags.
 */
@Tag("BKP-12")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class FailoverCases {
  static final String TABLE = "Orders";

  /** The archiver relies on its last check of the store's owner for a few seconds. */
  private static final Duration PAST_OWNER_CHECK = Duration.ofSeconds(15);

  final RingSteps steps = new RingSteps();
  ServerProcess server;
  DynamoDbClient sdk;

  /** The times after the writes of the items "replicated" and "new". */
  Instant beforeLag;

  Instant afterFailover;
  private ReplicatedPair pair;

  /** Makes the changes that the standby will lack. */
  abstract void whileStandbyLags() throws Exception;

  @BeforeAll
  void failOverAndAwaitArchiving(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder)
      throws Exception {
    pair = ReplicatedPair.startSynchronous();
    server = ServerProcess.start(folder.resolve("server"), configuration(folder));
    sdk = Workloads.connect(server);
    steps.createPlainTable(sdk, TABLE);
    steps.setRecovery(sdk, TABLE, true);
    steps.awaitRestorable(sdk, TABLE, Instant.EPOCH);
    beforeLag = put("replicated");

    pair.stopReplication();
    whileStandbyLags();
    pair.primary().crash();
    pair.promote();

    afterFailover = put("new");
    steps.log("failed over");
    steps.awaitRestorable(sdk, TABLE, afterFailover.plus(PAST_OWNER_CHECK));
    steps.log("archiving has resumed");
  }

  private Map<String, List<String>> configuration(Path folder) {
    return Map.of(
        "io.stillpoint.postgres-main.cfg",
        List.of(
            "instance=main",
            "host=localhost,localhost",
            "port=" + pair.primary().port() + "," + pair.standby().port(),
            "database=postgres",
            "user=postgres",
            "sslMode=disable"),
        "stillpoint.cfg",
        List.of("home=main", "default=main"),
        "io.stillpoint.backup.cfg",
        List.of("store=" + folder.resolve("store")));
  }

  @AfterAll
  void stop() throws Exception {
    for (AutoCloseable started : new AutoCloseable[] {sdk, server, pair}) {
      if (started != null) {
        started.close();
      }
    }
  }

  @Test
  void restoresTimeThatBothTimelinesShare() throws Exception {
    assertEquals(Set.of("replicated"), restore(beforeLag, "Shared"));
  }

  @Test
  void restoresTimeBeforeArchivingResumed() throws Exception {
    assertEquals(Set.of("replicated", "new"), restore(afterFailover, "New"));
  }

  @Test
  void backsUpNewTimeline() throws Exception {
    assertEquals(Set.of("replicated", "new"), keys(steps.backUpAndRestore(sdk, TABLE, () -> {})));
  }

  /** Returns a time in whole milliseconds that follows this write, and precedes the next. */
  Instant put(String key) throws Exception {
    AttributeValue value = AttributeValue.fromS(key);
    var item = Map.of(WorkloadSchema.HASH, value, WorkloadSchema.RANGE, value);
    steps.retry(key + " is written", () -> sdk.putItem(put -> put.tableName(TABLE).item(item)));
    Instant time = Instant.now().truncatedTo(ChronoUnit.MILLIS).plusMillis(1);
    Workloads.await("the millisecond has ended", () -> Instant.now().isAfter(time));
    return time;
  }

  Set<String> restore(Instant time, String target) throws Exception {
    sdk.restoreTableToPointInTime(
        request -> request.sourceTableName(TABLE).targetTableName(target).restoreDateTime(time));
    steps.retryUntil(
        target + " is active",
        () ->
            sdk.describeTable(d -> d.tableName(target)).table().tableStatus()
                == TableStatus.ACTIVE);
    return keys(steps.scan(sdk, target));
  }

  static Set<String> keys(Set<Map<String, AttributeValue>> items) {
    return items.stream()
        .map(item -> item.get(WorkloadSchema.HASH).s())
        .collect(Collectors.toSet());
  }
}
