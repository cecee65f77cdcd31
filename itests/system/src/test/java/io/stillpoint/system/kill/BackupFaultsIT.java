package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.system.PostgresServers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/**
 * Runs the backup commands against a server process with a full disk, a crash or a second server.
 */
@Tag("BKP-3")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs unshare")
class BackupFaultsIT {
  @TempDir Path data;
  @TempDir Path outside;

  private void importTable(ServerProcess server) throws Exception {
    Path file =
        Files.write(
            outside.resolve("in.csv"),
            IntStream.rangeClosed(0, 20_000)
                .mapToObj(n -> n == 0 ? "id;text" : n + ";" + UUID.randomUUID())
                .toList());
    assertContains(
        "20,000 items",
        server.command(
            "table:import",
            "Music",
            file.toString(),
            "--key",
            "id:N",
            "--csv",
            "--delimiter",
            ";"));
  }

  private static void assertContains(String expected, String output) {
    assertTrue(output.contains(expected), output);
  }

  @Test
  void failsOnFullDiskAndKeepsEarlierBackup() throws Exception {
    DiskIT.assumeMounts();
    Path store = Files.createDirectory(data.resolve("store"));
    String mount = "mount -t tmpfs -o size=800k,mode=0700 none '" + store + "' && exec \"$@\"";
    try (ServerProcess server =
        ServerProcess.start(data, List.of("unshare", "-m", "sh", "-c", mount, "sh"), Map.of())) {
      importTable(server);
      server.command("backup:create", "Music", "--name", "first");
      assertContains(
          "is full. Free some space", server.shell("backup:create", "Music", "--name", "second"));
      assertFalse(server.command("backup:list").contains("second"));
      assertContains("is ACTIVE: 20,000 items", server.command("backup:restore", "first", "Copy"));
      server.command("backup:delete", "first");
      server.command("backup:create", "Music", "--name", "third");
    }
  }

  @Test
  @Tag("slow")
  void deletesPartialExportAfterKill() throws Exception {
    try (ServerProcess server = ServerProcess.start(data)) {
      importTable(server);
      FutureTask<String> export =
          new FutureTask<>(() ->
              server.shell(
                  "snapshot:export",
                  "Music",
                  outside + "/out",
                  "--rate",
                  "10",
                  "--force-snapshot"));
      new Thread(export).start();
      Workloads.await("the partial file exists", () -> outside.toFile().list().length == 2);
      server.kill();
      export.get();
      server.start();
      assertEquals(List.of("in.csv"), List.of(outside.toFile().list()));
    }
  }

  @Test
  @Tag("DROP-8")
  @Tag("slow")
  void endOfScheduledBackupWakesPoller() throws Exception {
    String database = TestServer.createDatabase();
    Map<String, List<String>> files = new HashMap<>(PostgresServers.homeConfig(database));
    files.put(
        "io.stillpoint.backup.cfg",
        List.of("schedule.daily.every=1d", "rate=10", "maxSnapshotAgeMillis=0"));
    try (ServerProcess server = ServerProcess.start(data, files);
        DynamoDbClient sdk = Workloads.connect(server)) {
      importTable(server);
      server.stop();
      server.start();
      Workloads.await(
          "the schedule has started a backup",
          () -> !sdk.listBackups().backupSummaries().isEmpty());
      String id = sdk.listBackups().backupSummaries().get(0).backupArn().replaceFirst(".*/", "");
      Workloads.await(
          "the backup holds a snapshot", () -> server.command("snapshot:list").contains(id));
      sdk.deleteTable(r -> r.tableName("Music"));
      assertContains("Music", server.command("poller:status"));
      server.command("job:cancel", id);
      Workloads.await("the table is dropped", () -> sdk.listTables().tableNames().isEmpty());
      String gauges = server.command("instance:info", "pg");
      assertTrue(gauges.matches("(?s).*snapshot closed early\\W+1\\b.*"), gauges);
    } finally {
      TestServer.dropDatabase(database);
    }
  }

  @Test
  @Tag("slow")
  void refusesPrivateStoreWithSeveralServers(@TempDir Path otherData) throws Exception {
    String database = TestServer.createDatabase();
    try (ServerProcess one = ServerProcess.start(data, PostgresServers.homeConfig(database));
        ServerProcess other =
            ServerProcess.start(otherData, PostgresServers.homeConfig(database))) {
      importTable(one);
      assertContains("each has its own backup store", other.shell("backup:create", "Music"));
    } finally {
      TestServer.dropDatabase(database);
    }
  }
}
