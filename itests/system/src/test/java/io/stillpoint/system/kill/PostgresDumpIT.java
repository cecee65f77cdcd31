package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.tck.history.load.WorkloadSchema;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/** Runs {@code pg_dump} under load. It stays in its transaction until the test reads its output. */
@Tag("interop")
@Tag("HA-3")
class PostgresDumpIT {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @Test
  void dumpsOneInstantWhileTablesChange() throws Exception {
    Path file = folder.resolve("tables.dump");
    try (InstalledPostgres postgres = new InstalledPostgres(17, folder, ServerProcess.freePort())) {
      postgres.startAndSetUp();
      try (LoadedServer server = new LoadedServer(folder, postgres.port)) {
        server.startLoad();
        server.steps.createPlainTable(server.sdk, "deleted");
        // More than a pipe holds.
        new PutRecorder(server.sdk, "deleted").put(50);
        OnlineIndex.addAndAwait(
            server.process, LoadedServer.MODEL, "replaced", WorkloadSchema.GLOBAL_HASH);

        Process dump =
            new ProcessBuilder(postgres.command("pg_dump", "-Fc", "-Z0", "tables")).start();
        try (InputStream output = dump.getInputStream()) {
          Workloads.await("the dump has its locks", () -> output.available() > 0);
          changeTables(server);
          Files.copy(output, file);
        }

        assertEquals(0, dump.waitFor());
        server.steps.retryUntil(
            "the deletion ends", () -> !server.sdk.listTables().tableNames().contains("deleted"));
        server.finishAndCheck();
      }
      assertRestoresEarlierTables(postgres, file);
    }
  }

  private static void changeTables(LoadedServer server) throws Exception {
    server.sdk.deleteTable(d -> d.tableName("deleted"));
    server.steps.createPlainTable(server.sdk, "created");
    OnlineIndex.drop(server.process, LoadedServer.MODEL, "replaced");
    OnlineIndex.addAndAwait(
        server.process, LoadedServer.MODEL, "replaced", WorkloadSchema.GLOBAL_HASH);
    server.awaitProgress();
    server.process.awaitOutput("poller:status", "pg_dump");
  }

  private void assertRestoresEarlierTables(InstalledPostgres postgres, Path file) throws Exception {
    postgres.run("createdb", "--owner=app", "copy");
    postgres.run("pg_restore", "--dbname=copy", file.toString());
    var files = LoadedServer.configuration(postgres.port, "copy", folder.resolve("other-store"));
    try (ServerProcess copy = ServerProcess.start(folder.resolve("copy"), files);
        DynamoDbClient sdk = Workloads.connect(copy)) {
      Transfers.assertBalanced(new RingSteps().scan(sdk, LoadedServer.TABLE));
      assertEquals(List.of(LoadedServer.TABLE, "deleted"), sdk.listTables().tableNames());
    }
  }
}
