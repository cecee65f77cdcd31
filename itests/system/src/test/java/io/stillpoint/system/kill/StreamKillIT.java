package io.stillpoint.system.kill;

import static io.stillpoint.system.kill.StreamScenario.TABLE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.system.StreamConsumer;
import io.stillpoint.system.Waits;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;

/** Checks the users of the change log after a {@link StreamScenario}. */
@Tag("kills")
@Tag("DDB-6")
@Tag("RT-5")
class StreamKillIT {
  @TempDir private Path folder;

  @Test
  void streamAndArchiveHoldEachChangeOnceAndInOrder() throws Exception {
    Set<Map<String, AttributeValue>> items;
    Instant beforeWrites;
    try (StreamScenario scenario = new StreamScenario()) {
      scenario.start(folder);
      scenario
          .client()
          .updateContinuousBackups(u ->
              u.tableName(TABLE)
                  .pointInTimeRecoverySpecification(s -> s.pointInTimeRecoveryEnabled(true)));
      Waits.untilRestorable(scenario.client(), TABLE, Instant.EPOCH);
      beforeWrites = Instant.now();
      try (StreamConsumer consumer = new StreamConsumer(scenario.client(), TABLE)) {
        scenario.run(Math.max(2, Workloads.KILLS / 5), consumer::poll);
        items = scenario.scan(TABLE);
        scenario
            .client()
            .updateTable(u -> u.tableName(TABLE).streamSpecification(s -> s.streamEnabled(false)));
        List<String> puts =
            consumer.drain().stream()
                .map(record -> record.dynamodb().newImage().get("v"))
                .filter(Objects::nonNull)
                .map(AttributeValue::s)
                .toList();
        assertEquals(Set.copyOf(puts).size(), puts.size(), "no put appears twice");
        assertTrue(
            Set.copyOf(puts).containsAll(scenario.acknowledged()),
            "every acknowledged put appears");
        assertEquals(items, consumer.replay());
      }
      Waits.untilRestorable(scenario.client(), TABLE, Instant.now());
    }
    assertEquals(
        1,
        folder.resolve("store/continuous/000000000000/" + TABLE).toFile().list().length,
        "one archive spans the kills and the swap");
    assertRecoverableFromStoreAlone(items, beforeWrites);
  }

  private void assertRecoverableFromStoreAlone(
      Set<Map<String, AttributeValue>> items, Instant beforeWrites) throws Exception {
    List<String> config =
        List.of(
            "store=" + folder.resolve("store"),
            "bucket.exports.location=" + folder.resolve("exports"));
    try (ServerProcess server =
            ServerProcess.start(folder.resolve("new"), Map.of("io.stillpoint.backup.cfg", config));
        DynamoDbClient client = Workloads.connect(server)) {
      assertEquals(Set.of(), restore(client, "before", beforeWrites));
      assertEquals(items, restore(client, TABLE, null));
      assertExportableAfterOutageOfStore(server, client, items.size());
    }
  }

  private void assertExportableAfterOutageOfStore(
      ServerProcess server, DynamoDbClient client, long items) throws Exception {
    client.updateContinuousBackups(u ->
        u.tableName(TABLE)
            .pointInTimeRecoverySpecification(s -> s.pointInTimeRecoveryEnabled(true)));
    // Right after a pass, so that no write to the store recreates its directory.
    Waits.untilRestorable(client, TABLE, Instant.now().plusSeconds(1));
    Files.move(folder.resolve("store"), folder.resolve("unmounted"));
    client.putItem(p -> p.tableName(TABLE).item(Map.of("pk", AttributeValue.fromS("during"))));
    Workloads.await(
        "a health warning", () -> server.shell("health:check").contains("The archive of table"));
    Instant time = Instant.now();
    client.putItem(p -> p.tableName(TABLE).item(Map.of("pk", AttributeValue.fromS("later"))));
    Files.move(folder.resolve("unmounted"), folder.resolve("store"));
    Waits.untilRestorable(client, TABLE, Instant.now());
    assertEquals(items + 1, export(client, time));
    // The archive has not reached this time.
    assertEquals(items + 2, export(client, Instant.now().plusSeconds(2)));
  }

  private static long export(DynamoDbClient client, Instant time) throws Exception {
    String table = client.describeTable(d -> d.tableName(TABLE)).table().tableArn();
    String export =
        client
            .exportTableToPointInTime(e -> e.tableArn(table).s3Bucket("exports").exportTime(time))
            .exportDescription()
            .exportArn();
    Workloads.await(
        "the export has ended",
        () ->
            client.describeExport(d -> d.exportArn(export)).exportDescription().endTime() != null);
    return client.describeExport(d -> d.exportArn(export)).exportDescription().itemCount();
  }

  private static Set<Map<String, AttributeValue>> restore(
      DynamoDbClient client, String target, Instant time) {
    client.restoreTableToPointInTime(r ->
        r.sourceTableName(TABLE)
            .targetTableName(target)
            .restoreDateTime(time)
            .useLatestRestorableTime(time == null));
    StreamScenario.awaitActive(client, target);
    return Set.copyOf(client.scan(s -> s.tableName(target)).items());
  }
}
