package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.datastax.oss.driver.api.core.DriverException;
import io.stillpoint.system.StreamConsumer;
import io.stillpoint.tck.history.check.Dump;
import io.stillpoint.tck.history.check.HistoryChecker;
import io.stillpoint.tck.history.check.TableModel;
import io.stillpoint.tck.history.load.SdkTable;
import io.stillpoint.tck.history.load.WorkloadSchema;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.KeyType;
import software.amazon.awssdk.services.dynamodb.model.Record;
import software.amazon.awssdk.services.dynamodb.model.ResourceNotFoundException;
import software.amazon.awssdk.services.dynamodb.model.TableDescription;
import software.amazon.awssdk.services.dynamodb.model.TableStatus;

/**
 * The steps of a fault test that are not part of its history. Each is repeated until it succeeds.
 */
final class RingSteps {
  /** Generous, because seven processes may share two busy cores. */
  static final Duration TIMEOUT = Duration.ofMinutes(5);

  /** Has ten times the default step limit, because each unknown outcome widens the search. */
  static final HistoryChecker CHECKER = new HistoryChecker(200_000_000, 16, Duration.ofSeconds(10));

  private final long startNanos = System.nanoTime();

  /** Creates a table with a stream and point-in-time recovery. */
  void createTable(DynamoDbClient sdk, String name) throws Exception {
    createOnce(sdk, name, () -> SdkTable.create(sdk, name, TIMEOUT));
    retryUntil(
        "the stream is enabled",
        () -> {
          TableDescription table = sdk.describeTable(d -> d.tableName(name)).table();
          if (table.latestStreamArn() == null) {
            sdk.updateTable(u ->
                u.tableName(name)
                    .streamSpecification(
                        s -> s.streamEnabled(true).streamViewType("NEW_AND_OLD_IMAGES")));
          }
          return table.latestStreamArn() != null && table.tableStatus() == TableStatus.ACTIVE;
        });
    setRecovery(sdk, name, true);
    awaitRestorable(sdk, name, Instant.EPOCH);
  }

  /** Creates a table without indexes or a stream. */
  void createPlainTable(DynamoDbClient sdk, String name) throws Exception {
    createOnce(
        sdk,
        name,
        () ->
            sdk.createTable(c ->
                c.tableName(name)
                    .billingMode(BillingMode.PAY_PER_REQUEST)
                    .attributeDefinitions(string(WorkloadSchema.HASH), string(WorkloadSchema.RANGE))
                    .keySchema(
                        key(WorkloadSchema.HASH, KeyType.HASH),
                        key(WorkloadSchema.RANGE, KeyType.RANGE))));
  }

  private static AttributeDefinition string(String name) {
    return AttributeDefinition.builder().attributeName(name).attributeType("S").build();
  }

  private static KeySchemaElement key(String name, KeyType type) {
    return KeySchemaElement.builder().attributeName(name).keyType(type).build();
  }

  private void createOnce(DynamoDbClient sdk, String name, Runnable create) throws Exception {
    retryUntil(
        name + " is active",
        () -> {
          try {
            return sdk.describeTable(request -> request.tableName(name)).table().tableStatus()
                == TableStatus.ACTIVE;
          } catch (ResourceNotFoundException absent) {
            create.run();
            return false;
          }
        });
  }

  void setRecovery(DynamoDbClient sdk, String table, boolean enabled) throws Exception {
    retry(
        "recovery is set",
        () ->
            sdk.updateContinuousBackups(u ->
                u.tableName(table)
                    .pointInTimeRecoverySpecification(s -> s.pointInTimeRecoveryEnabled(enabled))));
  }

  List<Record> readStream(DynamoDbClient sdk, String table) throws Exception {
    return retry(
        "the stream is read",
        () -> {
          try (StreamConsumer consumer = new StreamConsumer(sdk, table)) {
            return consumer.poll();
          }
        });
  }

  /** Replaying the stream fails if a record is missing, repeated or out of order. */
  void assertStreamAndRestoreMatch(DynamoDbClient sdk, String table, Instant now) throws Exception {
    try (StreamConsumer consumer =
        retry("the stream opens", () -> new StreamConsumer(sdk, table))) {
      assertStreamAndRestoreMatch(sdk, table, now, consumer);
    }
  }

  /** Does the same with a consumer that may have read a part of the stream already. */
  void assertStreamAndRestoreMatch(
      DynamoDbClient sdk, String table, Instant now, StreamConsumer consumer) throws Exception {
    Set<Map<String, AttributeValue>> items = scan(sdk, table);
    assertEquals(items, restoreLatest(sdk, table, table + "-restored", now), "the restored table");
    // The restore has waited until the log was complete.
    int records = -1;
    for (int read = 0; read > records; read = retry("a page is read", consumer::poll).size()) {
      records = read;
    }
    assertEquals(items, consumer.replay(), "the replayed stream");
    log(records + " stream records and a restore match the " + items.size() + " items");
  }

  /**
   * Dumps a table until two dumps agree, because a request whose client has timed out may still be
   * running.
   */
  Dump stableDump(ServerProcess server, TableModel table, Runnable beforeEachDump)
      throws Exception {
    AtomicReference<Dump> latest = new AtomicReference<>();
    retryUntil(
        "the table stops changing",
        () -> {
          beforeEachDump.run();
          Dump dump = Workloads.dump(server, table);
          Dump previous = latest.getAndSet(dump);
          return previous != null
              && previous.items().equals(dump.items())
              && previous.indexes().equals(dump.indexes());
        });
    return latest.get();
  }

  /** Returns the items of a restore that includes all writes until {@code now}. */
  Set<Map<String, AttributeValue>> restoreLatest(
      DynamoDbClient sdk, String table, String target, Instant now) throws Exception {
    awaitRestorable(sdk, table, now);
    createOnce(
        sdk,
        target,
        () ->
            sdk.restoreTableToPointInTime(r ->
                r.sourceTableName(table)
                    .targetTableName(target)
                    .useLatestRestorableTime(true)
                    .globalSecondaryIndexOverride(List.of())
                    .localSecondaryIndexOverride(List.of())));
    return scan(sdk, target);
  }

  /** Backs a table up, and returns the items of a restore. */
  Set<Map<String, AttributeValue>> backUpAndRestore(
      DynamoDbClient sdk, String table, Runnable meanwhile) throws Exception {
    String arn =
        retry(
                "the backup starts",
                () -> sdk.createBackup(b -> b.tableName(table).backupName("backup")))
            .backupDetails()
            .backupArn();
    meanwhile.run();
    retryUntil(
        "the backup is available",
        () ->
            sdk.describeBackup(d -> d.backupArn(arn))
                .backupDescription()
                .backupDetails()
                .backupStatusAsString()
                .equals("AVAILABLE"));
    String target = "restored-" + arn.substring(arn.lastIndexOf('/') + 1);
    createOnce(
        sdk,
        target,
        () ->
            sdk.restoreTableFromBackup(r ->
                r.backupArn(arn)
                    .targetTableName(target)
                    .globalSecondaryIndexOverride(List.of())
                    .localSecondaryIndexOverride(List.of())));
    return scan(sdk, target);
  }

  void awaitRestorable(DynamoDbClient sdk, String table, Instant time) throws Exception {
    retryUntil(
        table + " is restorable to " + time,
        () -> {
          Instant latest =
              sdk.describeContinuousBackups(d -> d.tableName(table))
                  .continuousBackupsDescription()
                  .pointInTimeRecoveryDescription()
                  .latestRestorableDateTime();
          return latest != null && latest.isAfter(time);
        });
  }

  Set<Map<String, AttributeValue>> scan(DynamoDbClient sdk, String table) throws Exception {
    return retry(
        table + " is scanned",
        () ->
            sdk.scanPaginator(s -> s.tableName(table).consistentRead(true)).items().stream()
                .collect(Collectors.toSet()));
  }

  /**
   * Repeats a step that is not part of the history. Any request can time out while the cluster
   * recovers.
   */
  void retryUntil(String state, Callable<Boolean> step) throws Exception {
    Set<String> errors = new HashSet<>();
    Workloads.await(
        state,
        TIMEOUT,
        () -> {
          try {
            return step.call();
          } catch (SdkException | DriverException e) {
            String error = e.toString().replaceAll("Request ID: [^)]*", "");
            if (errors.add(error)) {
              log("retrying until " + state + ": " + error);
            }
            return false;
          }
        });
  }

  /** Repeats a request until its effect shows. A request that has failed may still take effect. */
  void ensure(String state, Callable<Boolean> isReached, Request request) throws Exception {
    retryUntil(
        state,
        () -> {
          if (isReached.call()) {
            return true;
          }
          request.send();
          return false;
        });
  }

  interface Request {
    void send() throws Exception;
  }

  /** Repeats a step until it succeeds, and returns its result. */
  <T> T retry(String state, Callable<T> step) throws Exception {
    AtomicReference<T> result = new AtomicReference<>();
    retryUntil(
        state,
        () -> {
          result.set(step.call());
          return true;
        });
    return result.get();
  }

  void log(String message) {
    System.out.printf("%6.1f s  %s%n", (System.nanoTime() - startNanos) / 1e9, message);
  }
}
