package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.fixtures.cassandra.CassandraTestServer;
import io.stillpoint.fixtures.mongodb.MongoTestServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Starts servers directly on a database. */
@Tag("OPS-26")
class DatabaseUrlIT {
  @TempDir Path first;
  @TempDir Path second;
  private final UrlServers servers = new UrlServers();

  @AfterEach
  void stop() {
    servers.close();
  }

  @Test
  void startsTwoServersAtOnceOnPostgres() throws Exception {
    assertTwoServersShare(servers.newDatabase());
  }

  @Test
  @Tag("slow")
  void startsTwoServersAtOnceOnMongoDb() throws Exception {
    String name = MongoTestServer.createDatabase();
    try {
      assertTwoServersShare(
          MongoTestServer.uri().replaceFirst("/\\?.*", "")
              + "/"
              + name
              + "?appName=test&permits=2");
    } finally {
      MongoTestServer.dropDatabase(name);
    }
  }

  @Test
  @Tag("slow")
  void startsTwoServersAtOnceOnCassandra() throws Exception {
    String keyspace = CassandraTestServer.newKeyspace();
    String parameters =
        CassandraTestServer.config("ring", keyspace).stream()
            .filter(line -> !line.matches("(contactPoints|keyspace)=.*"))
            .collect(Collectors.joining("&"));
    try {
      assertTwoServersShare(
          "cassandra://" + CassandraTestServer.contactPoint() + "/" + keyspace + "?" + parameters);
    } finally {
      CassandraTestServer.releaseKeyspace(keyspace);
    }
  }

  private void assertTwoServersShare(String url) throws Exception {
    FutureTask<ServerProcess> starting = new FutureTask<>(() -> servers.start(second, url));
    new Thread(starting).start();
    try (ServerProcess a = servers.start(first, url);
        ServerProcess b = starting.get()) {
      GenericHomeIT.createTable(a, "Music");
      GenericHomeIT.assertTables(b, List.of("Music"));
      b.command("setting:set slowRequestMillis=9000");
      assertTrue(a.command("instance:list").contains("--database"));
    }
    assertHasNoSqlite(first);
  }

  @Test
  @Tag("slow")
  void refusesLaterStartWithoutUrl() throws Exception {
    servers.start(first, servers.newDatabase()).stop();
    assertExits("--database", () -> servers.start(first, Map.of()));
    assertHasNoSqlite(first);
  }

  @Test
  @Tag("slow")
  void refusesLaterStartOnAnotherDatabase() throws Exception {
    ServerProcess server = servers.start(first, servers.newDatabase());
    GenericHomeIT.createTable(server, "Music");
    server.stop();
    assertWaits("recover", servers.newDatabase());
  }

  @Test
  @Tag("slow")
  void refusesFolderWithTablesInSqlite() throws Exception {
    ServerProcess server = servers.start(first, Map.of());
    GenericHomeIT.createTable(server, "Music");
    server.stop();
    assertExits("home:move", () -> servers.start(first, servers.newDatabase()));
    server.start();
    GenericHomeIT.assertTables(server, List.of("Music"));
  }

  @Test
  @Tag("slow")
  void namesUnreachableDatabase() throws Exception {
    String address = "127.0.0.1:" + ServerProcess.freePort();
    assertWaits(address, "postgres://app@" + address + "/tables");
  }

  @Test
  @Tag("slow")
  void tellsServerThatItLacksTheMasterKey() throws Exception {
    String url = servers.newDatabase();
    servers.start(first, url).command("key:create admin");
    servers.start(second, Map.of("STILLPOINT_DATABASE", url)).awaitOutput("(--master-key)");
  }

  @Test
  @Tag("slow")
  void keepsTheFormerHomeAfterMove() throws Exception {
    ServerProcess server = servers.start(first, servers.newDatabase());
    AppendingLoad.createTable(server, "items");
    String next = servers.newDatabase();
    server.command("instance:add", "next", next);
    String advice = server.shell("home:move --to next");
    assertTrue(advice.contains("?instance=next"), advice);
    server.stop();

    for (Path data : List.of(first, second)) {
      ServerProcess moved = servers.start(data, next + "?instance=next");
      String instances = moved.command("instance:list");
      assertTrue(instances.matches("(?s).*main +postgres.*"), instances);
      try (AppendingLoad load = new AppendingLoad(moved, "items")) {
        load.awaitService();
      }
      moved.command("home:move --to next");
      moved.stop();
    }
  }

  private void assertWaits(String reason, String url) throws Exception {
    try (ServerProcess server = ServerProcess.startUntil(first, reason, "--database=" + url)) {
      assertFalse(server.output().contains("serves DynamoDB requests"), server::output);
    }
  }

  private static void assertExits(String explanation, Executable start) {
    String output = assertThrows(AssertionError.class, start).getMessage();
    assertTrue(output.contains("ended with status") && output.contains(explanation), output);
  }

  private static void assertHasNoSqlite(Path data) {
    assertFalse(Files.exists(data.resolve("data/local.db")));
    assertEquals(List.of(), List.of(data.resolve("etc").toFile().list()));
  }
}
