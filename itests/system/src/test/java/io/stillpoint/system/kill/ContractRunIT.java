package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.fixtures.cassandra.CassandraTestServer;
import io.stillpoint.fixtures.mongodb.MongoTestServer;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.system.PostgresServers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code contract:run} against the database servers of running instances. */
@Tag("COORD-10")
class ContractRunIT {
  private final String database = TestServer.createDatabase();

  @AfterEach
  void dropDatabase() {
    TestServer.dropDatabase(database);
  }

  private static String execExpecting(int status, Path data, String line) throws Exception {
    ProcessBuilder builder =
        new ProcessBuilder(
            Path.of(System.getProperty("stillpoint.root"), "bin", "stillpoint").toString(),
            "exec",
            line,
            "--data",
            data.toString());
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    Process process = builder.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(status, process.waitFor(), output);
    return output;
  }

  /** The control compiles a mutant of the generic store, with only the shipped jars at hand. */
  @Test
  void runsOnAllFourDatabasesAndLeavesThemAsTheyWere(@TempDir Path folder) throws Exception {
    String mongo = MongoTestServer.createDatabase();
    String keyspace = CassandraTestServer.newKeyspace();
    Map<String, List<String>> files = new HashMap<>(PostgresServers.homeConfig(database));
    files.put("io.stillpoint.mongodb-docs.cfg", MongoTestServer.config("docs", mongo));
    files.put("io.stillpoint.cassandra-ring.cfg", CassandraTestServer.config("ring", keyspace));
    try (ServerProcess server = ServerProcess.start(folder.resolve("d"), files)) {
      server.awaitServing("docs");
      server.awaitServing("ring");
      Set<String> before = databasesAndKeyspaces();

      String output =
          server.command(
              "contract:run %s pg docs ring --rows 'stale-source/|stale-owner-control/MongoDB'"
                  .formatted(folder.resolve("contract")));

      for (String backend : List.of("SQLite", "PostgreSQL", "MongoDB", "Cassandra")) {
        assertTrue(output.contains("PASS COORD-2/stale-source/" + backend), output);
      }
      assertTrue(output.contains("5 of 5 scenarios passed"), output);
      assertTrue(before.containsAll(List.of(mongo, keyspace)), before::toString);
      assertEquals(before, databasesAndKeyspaces());
    } finally {
      MongoTestServer.dropDatabase(mongo);
      CassandraTestServer.releaseKeyspace(keyspace);
    }
  }

  private static Set<String> databasesAndKeyspaces() {
    Set<String> names = new TreeSet<>();
    MongoTestServer.admin("{listDatabases: 1, nameOnly: true}")
        .getArray("databases")
        .forEach(each -> names.add(each.asDocument().getString("name").getValue()));
    CassandraTestServer.session()
        .execute("SELECT keyspace_name FROM system_schema.keyspaces")
        .forEach(row -> names.add(row.getString(0)));
    return names;
  }

  @Test
  @Tag("slow")
  void runsOnScratchDatabasesWhileServerIsUp(@TempDir Path folder) throws Exception {
    Path data = folder.resolve("d");
    Path etc = Files.createDirectories(data.resolve("etc"));
    for (Map.Entry<String, List<String>> file : PostgresServers.homeConfig(database).entrySet()) {
      Files.write(etc.resolve(file.getKey()), file.getValue());
    }
    Path result = folder.resolve("contract");
    try (ServerProcess server = ServerProcess.start(data)) {
      String output =
          execExpecting(
              0, data, "contract:run " + result + " pg --rows 'COORD-2/(normal|server-kill/)'");
      assertTrue(output.contains("PASS COORD-2/normal/PostgreSQL"), output);
      assertTrue(output.contains("2 of 3 scenarios passed, 1 skipped"), output);
      assertEquals(4, Files.readAllLines(result.resolve("matrix.tsv")).size());
      // A control compiles a mutant of the backend, with only the shipped jars at hand.
      output =
          execExpecting(
              0, data, "contract:run " + result + "-control --rows COORD-1/blind-control");
      assertTrue(output.contains("PASS COORD-1/blind-control/SQLite"), output);
      output = execExpecting(1, data, "contract:run " + result);
      assertTrue(output.contains("already exists. Specify a new folder."), output);
      output = execExpecting(1, data, "contract:run " + result + "2 local");
      assertTrue(
          output.contains("There is no PostgreSQL, MongoDB or Cassandra instance 'local'"), output);
      output = execExpecting(2, data, "contract:run " + result + "2 pg pg");
      assertTrue(output.contains("at most one instance of postgres"), output);
      assertTrue(ProcessHandle.of(server.pid()).isPresent(), "the server is still running");
    }
  }
}
