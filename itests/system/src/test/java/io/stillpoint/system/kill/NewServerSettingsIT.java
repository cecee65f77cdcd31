package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.system.PostgresServers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replaces the only server of a deployment with one that has no copy of the record. */
@Tag("OPS-24")
class NewServerSettingsIT {
  @TempDir static Path folder;
  private static String database;

  @BeforeAll
  static void declare() throws Exception {
    database = TestServer.createDatabase();
    try (ServerProcess first = start("first")) {
      CountingLoad.createTable(first);
      first.command("setting:set", "backup.store=" + folder.resolve("declared"));
      first.command(
          "instance:add",
          "other",
          "--backend",
          "postgres",
          "port=" + TestServer.port(),
          "database=" + database,
          "schema=other",
          "user=postgres",
          "sslMode=disable");
      first.stop();
    }
  }

  @AfterAll
  static void drop() {
    TestServer.dropDatabase(database);
  }

  private static ServerProcess start(String name, String... settings) throws Exception {
    Map<String, List<String>> files = new HashMap<>(PostgresServers.homeConfig(database));
    files.put("stillpoint.cfg", Stream.concat(Stream.of("home=pg"), Stream.of(settings)).toList());
    return ServerProcess.start(folder.resolve(name), files);
  }

  @Test
  void startsWithAFileThatPlacesTablesOnADeclaredInstance() throws Exception {
    try (ServerProcess server =
        start(
            "placing",
            "default=other",
            "masterKey=file:" + folder.resolve("first/keys/master.key"))) {
      server.awaitServing("other");

      assertTrue(
          server.command("setting:list").matches("(?s).*default +etc/stillpoint.cfg +other.*"));
      assertFalse(
          Files.readString(server.data().resolve("log/stillpoint.log"))
              .contains("no such instance"));
      server.stop();
    }
  }

  @Test
  void writesNoBackupToTheDefaultStoreWhileItRefusesTheRecord() throws Exception {
    try (ServerProcess server = start("without-master-key")) {
      String result = server.shell("backup:create", CountingLoad.TABLE);

      assertTrue(result.startsWith("1\n") && result.contains("backup settings yet"), result);
      assertFalse(Files.exists(server.data().resolve("store")));
      server.stop();
    }
  }
}
