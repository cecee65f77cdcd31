package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.postgres.FaultProxy;
import io.stillpoint.system.PostgresServers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes where a server finds its home. A proxy stands for the database's old address. */
@Tag("OPS-24")
class HomeConnectionIT {
  private final String database = TestServer.createDatabase();
  private final FaultProxy oldAddress = new FaultProxy();
  private final Map<String, List<String>> files =
      new HashMap<>(PostgresServers.homeConfig(oldAddress.port(), database));

  @TempDir Path data;
  private ServerProcess server;

  @BeforeEach
  void start() throws Exception {
    server = ServerProcess.start(data, files);
    CountingLoad.createTable(server);
  }

  @AfterEach
  void stop() {
    server.close();
    oldAddress.close();
    TestServer.dropDatabase(database);
  }

  @Test
  void changesTheAddressWhileTheHomeIsDown() throws Exception {
    oldAddress.close();
    Workloads.await("the home is down", () -> !server.command("backend:list").contains("SERVING"));
    String port = "port=" + TestServer.port();
    String wrong = server.shell("instance:change", "pg", port, "schema=typo");
    assertTrue(wrong.contains("nothing was saved"), wrong);

    server.command("instance:change", "pg", port);

    assertTrue(server.command("table:list").contains(CountingLoad.TABLE));
    assertEquals(
        PostgresServers.instanceConfig(database),
        Files.readAllLines(data.resolve("etc/io.stillpoint.postgres-pg.cfg")));
  }

  @Test
  @Tag("slow")
  void changesTheAddressWhileTheServerWaitsToStart() throws Exception {
    server.stop();
    oldAddress.close();
    FutureTask<Void> start =
        new FutureTask<>(() -> {
          server.start();
          return null;
        });
    new Thread(start).start();
    server.awaitOutput("(home instance 'pg', which is CONNECTING)");

    server.command("instance:change", "pg", "port=" + TestServer.port());

    start.get();
    assertTrue(server.command("table:list").contains(CountingLoad.TABLE));
  }

  @Test
  @Tag("slow")
  void refusesSharedDefaultOnPrivateInstance() throws Exception {
    server.command("instance:add", "own", "--backend", "sqlite", "path=data/own.db");

    String result = server.shell("setting:set", "default=own");

    assertTrue(result.startsWith("1\n") && result.contains("private to one server"), result);
  }

  @Test
  @Tag("slow")
  void makesADeclaredHomeLocalAlsoOnAStoppedServer(@TempDir Path otherData) throws Exception {
    server.command(
        "instance:add",
        "next",
        "--backend",
        "postgres",
        "port=" + TestServer.port(),
        "database=" + database,
        "schema=next",
        "user=postgres",
        "sslMode=disable");
    files.put(
        "stillpoint.cfg", List.of("home=pg", "masterKey=file:" + data.resolve("keys/master.key")));
    try (ServerProcess other = ServerProcess.start(otherData, files)) {
      other.stop();
      server.command("home:move", "--to", "next");
      other.start();

      for (ServerProcess each : List.of(server, other)) {
        String listed = each.command("instance:list; setting:list");
        assertTrue(
            listed.matches(
                "(?s).*next +postgres +etc/io.stillpoint.postgres-next.cfg +database.*home +etc/stillpoint.cfg +next.*"),
            listed + each.output());
      }
    }
  }
}
