package io.stillpoint.backup;

import static io.stillpoint.backup.BackupServer.TABLE;
import static io.stillpoint.backup.BackupServer.assertContains;
import static io.stillpoint.engine.testing.Waits.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.engine.table.lifecycle.TableLifecycle;
import io.stillpoint.engine.table.lifecycle.TestEngine;
import io.stillpoint.support.concurrent.Threads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests point-in-time recovery around DeleteTable and the reuse of a name. */
@Tag("DDB-6")
@Tag("ci")
class DeletedTableRecoveryTest extends BackupFixture {
  private static final String NAME = "{'TableName':'Music'}";
  private static final String SYSTEM = "{'TableName':'Music','BackupType':'SYSTEM'}";
  private static final String RESTORE =
      "{'SourceTableName':'Music','TargetTableName':'Copy','UseLatestRestorableTime':true}";

  @BeforeEach
  void createTable() {
    server.createTable(TABLE, 1, 1);
    enableRecovery();
  }

  @Test
  void archivesLastWritesBeforeDeletion() throws IOException {
    server
        .context
        .stores()
        .configure(Map.of("store", Files.createFile(folder.resolve("not-a-directory")).toString()));
    server.put(TABLE, 1, "during the outage");
    assertContains("was not deleted", server.client.send("DeleteTable", NAME).text());
    server.context.stores().configure(Map.of());
    server.put(TABLE, 2, "last");
    List<String> contents = server.contents(TABLE);
    deleteTable();
    assertRestores(contents);
  }

  @Test
  void neverConfusesTableWithEarlierNamesake() throws IOException {
    deleteTable();
    server.createTable(TABLE, 3, 2);
    assertContains("earlier table", server.client.fails("RestoreTableToPointInTime", RESTORE));
    for (Path file : server.files()) {
      Files.writeString(file, "damaged");
    }
    enableRecovery();
    assertRestores(server.contents(TABLE));
  }

  @Test
  void leavesSystemBackupWithEveryAcknowledgedWriteFor35Days() throws Exception {
    AtomicInteger written = new AtomicInteger(1);
    try (BackupServer other = new BackupServer(folder, backend)) {
      Thread writer =
          Threads.start(
              "writer",
              () -> {
                while (!other
                    .client
                    .send(
                        "PutItem",
                        "{'TableName':'Music','Item':{'k':{'N':'" + written.get() + "'}}}")
                    .text()
                    .contains("ResourceNotFound")) {
                  written.incrementAndGet();
                }
              });
      await("the writer runs", () -> written.get() > 5);
      deleteTable();
      writer.join();
    }
    assertEquals("{'BackupSummaries':[]}", server.client.ok("ListBackups", "{}"));
    String listed = server.client.ok("ListBackups", SYSTEM);
    assertEquals(List.of("Music$DeletedTableBackup"), values("BackupName", listed));
    assertEquals(listed, server.client.ok("ListBackups", "{'BackupType':'ALL'}"));
    String arn = values("BackupArn", listed).get(0);
    String backup = "{'TargetTableName':'Music','BackupArn':'" + arn + "'}";
    assertContains("'ItemCount':" + written, server.client.ok("DescribeBackup", backup));
    assertContains("BackupExpiryDateTime", listed);
    assertContains("not allowed to delete", server.client.fails("DeleteBackup", backup));

    server.engine.clock.advance(Duration.ofDays(34));

    assertEquals(
        1, server.service.continuous().archives(TestEngine.ACCOUNT, TABLE).windows().size());
    server.backups.verify(arn, progress -> {});
    server.client.ok("RestoreTableFromBackup", backup);
    server.awaitIdle();
    assertContains(
        "'Count':" + written + ",",
        server.client.ok("Scan", "{'TableName':'Music','Select':'COUNT'}"));

    server.engine.clock.advance(Duration.ofDays(3));
    server.engine.clock.advanceUntil(
        "the backup and the archive have expired",
        Duration.ofSeconds(1),
        () ->
            !server.client.ok("ListBackups", SYSTEM).contains(arn)
                && server.recovery.archives().isEmpty());
  }

  /** Tables that are deleted in parallel often end in the same millisecond. */
  @Test
  void identifiesSystemBackupsByMoreThanTheirTime() {
    deleteTable();
    createTable();
    deleteTable();
    List<String> arns = values("BackupArn", server.client.ok("ListBackups", SYSTEM));
    assertEquals(2, arns.stream().map(arn -> arn.replaceFirst(".*-", "")).distinct().count());
  }

  @Test
  void leavesTableThatLosesItsRegistrationBeforeLastArchiving() {
    server.engine.setTransitionDelay(backend.storage(), Duration.ofSeconds(30));
    server.client.ok("DeleteTable", NAME);
    server.engine.registry.remove(
        TestEngine.ACCOUNT, TABLE, server.stored(TABLE).id(), TestEngine.deadline());
    server.engine.clock.advance(Duration.ofSeconds(30));

    server.engine.clock.advanceUntil(
        "the deletion is given up",
        () ->
            server
                .engine
                .deployment
                .get(TableLifecycle.class)
                .activeIntents(TestEngine.deadline())
                .isEmpty());

    assertEquals(TABLE, server.stored(TABLE).name());
  }

  @Test
  void waitsForFailingStoreUntilRecoveryIsDisabled() throws IOException {
    server.engine.setTransitionDelay(backend.storage(), Duration.ofSeconds(30));
    server.client.ok("DeleteTable", NAME);
    server
        .context
        .stores()
        .configure(Map.of("store", Files.createFile(folder.resolve("not-a-directory")).toString()));
    server.engine.clock.advance(Duration.ofSeconds(30));
    TableLifecycle lifecycle = server.engine.deployment.get(TableLifecycle.class);
    server.engine.clock.advanceUntil(
        "the deletion says why it waits",
        () ->
            lifecycle
                .problem(lifecycle.activeIntents(TestEngine.deadline()).get(0))
                .orElse("")
                .contains("disable its point-in-time"));
    server.client.ok(
        "UpdateContinuousBackups",
        "{'TableName':'Music','PointInTimeRecoverySpecification':{'PointInTimeRecoveryEnabled':false}}");
    server.engine.clock.advanceUntil(
        "the table is gone", () -> !server.engine.list("{}").contains(TABLE));
  }

  private void enableRecovery() {
    server.client.ok(
        "UpdateContinuousBackups",
        "{'TableName':'Music','PointInTimeRecoverySpecification':{'PointInTimeRecoveryEnabled':true,'RecoveryPeriodInDays':1}}");
    await(
        "the table is restorable",
        () -> server.client.ok("DescribeContinuousBackups", NAME).contains("LatestRestorable"));
  }

  private void deleteTable() {
    server.client.ok("DeleteTable", NAME);
    server.awaitAbsent(TABLE);
  }

  private void assertRestores(List<String> contents) {
    server.client.ok("RestoreTableToPointInTime", RESTORE);
    server.awaitIdle();
    assertEquals(contents, server.contents("Copy"));
  }
}
