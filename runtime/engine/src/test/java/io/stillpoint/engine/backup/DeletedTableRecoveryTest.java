package io.stillpoint.engine.backup;

import static io.stillpoint.engine.backup.BackupServer.TABLE;
import static io.stillpoint.engine.backup.BackupServer.assertContains;
import static io.stillpoint.engine.testing.Waits.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests point-in-time recovery around DeleteTable and the reuse of a name. */
@Tag("DDB-6")
class DeletedTableRecoveryTest extends BackupFixture {
  private static final String NAME = "{'TableName':'Music'}";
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

  private void enableRecovery() {
    server.client.ok(
        "UpdateContinuousBackups",
        "{'TableName':'Music','PointInTimeRecoverySpecification':{'PointInTimeRecoveryEnabled':true}}");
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
