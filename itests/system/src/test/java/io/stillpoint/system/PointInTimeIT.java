package io.stillpoint.system;

import static io.stillpoint.system.TestTable.key;
import static io.stillpoint.system.TestTable.n;
import static io.stillpoint.system.TestTable.s;
import static io.stillpoint.system.TestTable.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.InvalidRestoreTimeException;
import software.amazon.awssdk.services.dynamodb.model.PointInTimeRecoveryDescription;
import software.amazon.awssdk.services.dynamodb.model.PointInTimeRecoveryUnavailableException;
import software.amazon.awssdk.services.dynamodb.model.ResourceNotFoundException;
import software.amazon.awssdk.services.dynamodb.model.TableNotFoundException;
import software.amazon.awssdk.services.dynamodb.model.TableStatus;
import software.amazon.awssdk.services.dynamodb.model.TransactWriteItem;

/** Tests point-in-time recovery through the SDK. */
@Tag("DDB-6")
@ExtendWith(SharedServer.class)
class PointInTimeIT {
  private static final int ACCOUNTS = 8;
  private static final int BALANCE = 1_000;
  private static final int TIMES = Integer.getInteger("stillpoint.restoreTimes", 3);

  private final DynamoDbClient client;

  private record Transfer(
      String receipt, int from, int to, int amount, Instant sent, Instant acknowledged) {}

  PointInTimeIT(DynamoDbClient client) {
    this.client = client;
  }

  @Test
  @Tag("restores")
  void restoresConcurrentTransfersToRandomTimesAfterTableIsDeleted() throws Exception {
    long seed = Long.getLong("stillpoint.seed", System.nanoTime());
    System.out.println("PointInTimeIT: -Dstillpoint.seed=" + seed);
    TestTable bank = TestTable.withHashKey(client, "pitr-bank");
    IntStream.range(0, ACCOUNTS)
        .forEach(i -> bank.put(with(key("account" + i), "balance", n(BALANCE))));
    setRecovery(bank, true);
    awaitRestorable(bank, Instant.EPOCH);
    Instant start = describe(bank).latestRestorableDateTime();
    List<Transfer> transfers =
        Clients.runConcurrently(
                4,
                number -> {
                  Random random = new Random(seed + number);
                  return IntStream.range(0, 20).mapToObj(i -> transfer(bank, random)).toList();
                })
            .stream()
            .flatMap(List::stream)
            .toList();
    Instant end = Instant.now();
    awaitRestorable(bank, end);
    client.deleteTable(d -> d.tableName(bank.name()));
    Random random = new Random(seed);
    for (int i = 0; i < TIMES; i++) {
      Instant time = start.plusMillis(random.nextLong(Duration.between(start, end).toMillis()));
      TestTable restored = restore(bank.name(), "pitr-bank-" + i, time);
      assertConsistent(restored.scan(), transfers, time);
      client.deleteTable(d -> d.tableName(restored.name()));
    }
  }

  /**
   * Checks that the balances are exactly those that the restored receipts imply, which also
   * preserves their total.
   */
  private static void assertConsistent(
      List<Map<String, AttributeValue>> items, List<Transfer> transfers, Instant time) {
    long[] balances = new long[ACCOUNTS];
    for (Transfer transfer : transfers) {
      if (items.contains(key(transfer.receipt()))) {
        assertFalse(transfer.sent().isAfter(time), transfer + " was sent after " + time);
        balances[transfer.from()] -= transfer.amount();
        balances[transfer.to()] += transfer.amount();
      } else {
        assertFalse(transfer.acknowledged().isBefore(time), transfer + " is missing at " + time);
      }
    }
    for (int i = 0; i < ACCOUNTS; i++) {
      assertTrue(
          items.contains(with(key("account" + i), "balance", n(BALANCE + balances[i]))),
          "account " + i + " at " + time + ": " + items);
    }
  }

  @Test
  void rejectsTimesOutsideWindowAndTablesWithoutRecovery() {
    TestTable table = TestTable.withHashKey(client, "pitr-settings");
    assertEquals("DISABLED", describe(table).pointInTimeRecoveryStatusAsString());
    assertThrows(TableNotFoundException.class, () -> restore("pitr-absent", "pitr-never", null));
    setRecovery(table, true);
    awaitRestorable(table, Instant.EPOCH);
    assertEquals(7, describe(table).recoveryPeriodInDays());
    for (Instant time :
        List.of(
            describe(table).earliestRestorableDateTime().minusMillis(1),
            Instant.now().plusSeconds(600))) {
      assertThrows(
          InvalidRestoreTimeException.class, () -> restore(table.name(), "pitr-never", time));
    }
    TestTable restored = restore(table.name(), "pitr-empty", null);
    assertEquals(List.of(), restored.scan());
    assertEquals("DISABLED", describe(restored).pointInTimeRecoveryStatusAsString());
    setRecovery(table, false);
    assertThrows(
        PointInTimeRecoveryUnavailableException.class,
        () -> restore(table.name(), "pitr-never", null));
    assertThrows(
        ResourceNotFoundException.class,
        () -> client.describeTable(d -> d.tableName("pitr-never")));
  }

  private Transfer transfer(TestTable bank, Random random) {
    int from = random.nextInt(ACCOUNTS);
    int to = (from + random.nextInt(1, ACCOUNTS)) % ACCOUNTS;
    int amount = random.nextInt(1, 100);
    String receipt = "receipt" + random.nextLong();
    Instant sent = Instant.now();
    client.transactWriteItems(t ->
        t.transactItems(
            add(bank, from, -amount),
            add(bank, to, amount),
            TransactWriteItem.builder()
                .put(p -> p.tableName(bank.name()).item(key(receipt)))
                .build()));
    return new Transfer(receipt, from, to, amount, sent, Instant.now());
  }

  private static TransactWriteItem add(TestTable bank, int account, int amount) {
    return TransactWriteItem.builder()
        .update(u ->
            u.tableName(bank.name())
                .key(key("account" + account))
                .updateExpression("ADD balance :n")
                .expressionAttributeValues(Map.of(":n", n(amount))))
        .build();
  }

  private TestTable restore(String source, String target, Instant time) {
    client.restoreTableToPointInTime(r ->
        r.sourceTableName(source)
            .targetTableName(target)
            .restoreDateTime(time)
            .useLatestRestorableTime(time == null));
    TestTable table = new TestTable(client, target);
    table.await(description -> description.tableStatus() == TableStatus.ACTIVE);
    return table;
  }

  private void setRecovery(TestTable table, boolean enabled) {
    client.updateContinuousBackups(u ->
        u.tableName(table.name())
            .pointInTimeRecoverySpecification(s ->
                s.pointInTimeRecoveryEnabled(enabled).recoveryPeriodInDays(enabled ? 7 : null)));
  }

  private void awaitRestorable(TestTable table, Instant time) {
    Waits.untilRestorable(client, table.name(), time);
  }

  private PointInTimeRecoveryDescription describe(TestTable table) {
    return client
        .describeContinuousBackups(d -> d.tableName(table.name()))
        .continuousBackupsDescription()
        .pointInTimeRecoveryDescription();
  }
}
