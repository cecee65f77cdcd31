package io.stillpoint.system;

import static io.stillpoint.system.TestTable.key;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.fixtures.postgres.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/** Edits the files of a running server, while a client without retries uses all its instances. */
@Tag("OPS-5")
class ConfigurationIT {
  private static final String HOME = "io.stillpoint.postgres-pg.cfg";
  private static final String OTHER = "io.stillpoint.postgres-other.cfg";
  private static final String FILE = "io.stillpoint.sqlite-file.cfg";
  private static final String MEMORY = "io.stillpoint.sqlite-memory.cfg";
  private static final String SERVER = "stillpoint.cfg";
  private static final String HTTP = "io.stillpoint.http.cfg";
  private static final String ADMIN = "io.stillpoint.admin.cfg";
  private static final String BACKUP = "io.stillpoint.backup.cfg";
  private static final List<String> TABLES = List.of("OnHome", "OnOther", "OnFile", "OnMemory");

  @TempDir static Path data;

  private static String database;
  private static FelixServer server;
  private static DynamoDbClient client;
  private static EditedFiles files;

  private final AtomicBoolean done = new AtomicBoolean();
  private CompletableFuture<Void> load;

  @BeforeAll
  static void start() {
    database = TestServer.createDatabase();
    List<String> home = PostgresServers.instanceConfig(database);
    Map<String, List<String>> config = new HashMap<>();
    config.put(HOME, home);
    config.put(
        OTHER, Stream.concat(home.stream(), Stream.of("instance=other", "schema=other")).toList());
    config.put(FILE, List.of("instance=file", "path=${stillpoint.data}/data/file.db"));
    config.put(MEMORY, List.of("instance=memory", "memory=true"));
    config.put(
        SERVER,
        List.of("home=pg", "place.OnOther=other", "place.OnFile=file", "place.OnMemory=memory"));
    config.put(HTTP, List.of("maxConnections=500"));
    config.put(ADMIN, List.of("port=0", "itemExplorer=false"));
    config.put(BACKUP, List.of("rate=0", "store=elsewhere"));
    server = FelixServer.start(data, "pg", config);
    List.of("other", "file", "memory").forEach(server::awaitServing);
    client = SharedServer.client(server.endpoint());
    TABLES.forEach(name -> TestTable.withHashKey(client, name).put(key("kept")));
    files = new EditedFiles(server, data);
  }

  @AfterAll
  static void stop() {
    client.close();
    server.close();
    TestServer.dropDatabase(database);
  }

  @BeforeEach
  void startLoad() {
    load =
        CompletableFuture.runAsync(() -> {
          do {
            for (String name : TABLES) {
              TestTable table = new TestTable(client, name);
              table.put(key("new"));
              assertEquals(key("kept"), table.get(key("kept")));
            }
            assertEquals(TABLES.size(), client.listTables().tableNames().size());
          } while (!done.get());
        });
  }

  @AfterEach
  void checkLoad() throws IOException {
    try {
      files.undo();
    } finally {
      done.set(true);
    }
    load.join();
  }

  @Test
  void logsRefusedChangeButNoFailureOfTheRunningInstance() throws Exception {
    try (CapturedLog log = new CapturedLog()) {
      files.append(HOME, "database=typo");
      files.awaitProblem(HOME, "'typo'");

      assertEquals(1, log.count("etc/" + HOME), log::toString);
      assertEquals(0, log.count("Instance pg is FAILED"), log::toString);
    }
  }

  @Test
  void refusesEmptyDatabasesAndCreatesNothing() throws Exception {
    files.append(HOME, "schema=stilpoint");
    files.append(OTHER, "schema=othr");
    files.append(FILE, "path=data/flie.db");
    files.append(SERVER, "home=file");

    files.awaitProblem(HOME, "metadata store is on the instance 'pg'", "stilpoint", "run recover");
    files.awaitProblem(OTHER, "There are tables on the instance 'other'", "othr");
    files.awaitProblem(FILE, "flie.db is missing or empty");
    files.awaitProblem(SERVER, "home=file", "run recover");

    assertFalse(Files.exists(data.resolve("data/flie.db")));
    try (Connection connection = TestServer.connect(database);
        Statement statement = connection.createStatement();
        ResultSet created =
            statement.executeQuery(
                "SELECT 1 FROM pg_namespace WHERE nspname IN ('stilpoint', 'othr')")) {
      assertFalse(created.next());
    }
  }

  @Test
  void refusesDatabaseOfAnotherInstance() throws Exception {
    files.append(HOME, "schema=other");
    files.append(OTHER, "schema=stillpoint");

    files.awaitProblem(HOME, "does not hold it");
    files.awaitProblem(OTHER, "is another database or an outdated copy");
  }

  @Test
  void keepsInstancesWhoseFilesDisappear() throws Exception {
    files.delete(HOME);
    files.delete(FILE);
    files.delete(SERVER);
    files.append(OTHER, "instance=othr");

    files.awaitProblem(HOME, "deleted or renamed", "metadata store");
    files.awaitProblem(FILE, "holds tables");
    files.awaitProblem(SERVER, "names the home instance");
    files.awaitProblem(OTHER, "instance has changed");
  }

  @Test
  void keepsBackupStoreWhoseFileIsEmptiedOrDeleted() throws Exception {
    files.truncate(BACKUP);
    files.awaitProblem(BACKUP, "is empty", "sets the backup store");

    files.delete(BACKUP);
    files.awaitProblem(BACKUP, "deleted or renamed", "sets the backup store");
  }

  @Test
  void warnsOfListenersWhoseFilesAreEmptiedOrDeleted() throws Exception {
    files.truncate(HTTP);
    files.delete(ADMIN);
    files.awaitProblem(HTTP, "empty or was deleted", "previous settings stay");
    files.awaitProblem(ADMIN, "empty or was deleted", "previous settings stay");

    files.undo();
    files.delete(HTTP);
    files.truncate(ADMIN);
    files.awaitProblem(HTTP, "empty or was deleted");
    files.awaitProblem(ADMIN, "empty or was deleted");
  }

  @Test
  void warnsOfS3KeysForADirectory() throws Exception {
    files.append(BACKUP, "store.region=eu-west-1\nstore.endpoint=");
    files.append(BACKUP, "bucket.in.location=transfer\nbucket.in.accessKey=id");

    files.awaitProblem(BACKUP, "ignores bucket.in.accessKey, store.region.");
  }

  @Test
  void keepsSettingsAndWarnsOfInvalidValues() throws Exception {
    files.append(HOME, "connections=2O");
    files.append(OTHER, "port=1");
    files.append(FILE, "path=\\users");
    files.append(MEMORY, "readers=0");
    files.append(SERVER, "default=nowhere");
    files.append(HTTP, "maxConnections=many");
    files.append(ADMIN, "port=8O");
    files.append(BACKUP, "gzipLevel=x");

    files.awaitProblem(HOME, "connections=2O", "previous settings stay");
    files.awaitProblem(OTHER, "is unreachable");
    files.awaitProblem(FILE, "cannot be read");
    files.awaitProblem(MEMORY, "readers=0");
    files.awaitProblem(SERVER, "default=nowhere");
    files.awaitProblem(HTTP, "maxConnections");
    files.awaitProblem(ADMIN, "port=8O");
    files.awaitProblem(BACKUP, "gzipLevel=x");

    AdminClient admin = new AdminClient(server);
    String metrics = admin.get("metrics").body();
    assertTrue(metrics.contains("stillpoint_configuration_problems 8"), metrics);
    // The metrics share recent results of the health checks with the server's own reports.
    String warning = "stillpoint_health_status{check=\"configuration\"} 1";
    Waits.until(
        "the metrics show the warning", () -> admin.get("metrics").body().contains(warning));
    assertEquals(200, admin.get("health/ready").statusCode());
  }

  @Test
  void refusesUnknownKeysWithoutQuotingSecrets() throws Exception {
    List<String> all = List.of(HOME, FILE, SERVER, HTTP, ADMIN, BACKUP);
    for (String file : all) {
      files.append(file, "pasword=hunter2\nzhunter2");
    }
    files.append(SERVER, "endpoint=changed:1");

    for (String file : all) {
      assertFalse(
          files.awaitProblem(file, "pasword", "previous settings stay").contains("hunter2"));
    }
    assertFalse(client.describeEndpoints().toString().contains("changed:1"));
  }

  @Test
  void appliesValidChangesWithoutClientErrors() throws Exception {
    files.append(HOME, "concurrency=33\nhost=127.0.0.1");
    files.append(OTHER, "concurrency=33\nhost=127.0.0.1");
    files.append(FILE, "concurrency=33");
    files.append(MEMORY, "concurrency=33");
    files.rename(HOME, "io.stillpoint.postgres-relabeled.cfg");

    for (String instance : List.of("pg", "other", "file")) {
      files.awaitConcurrency(instance, 33);
    }
    files.awaitProblem(MEMORY, "would lose its data");

    files.undo();
    for (String instance : List.of("pg", "other", "file")) {
      files.awaitConcurrency(instance, instance.equals("file") ? 64 : 256);
    }
  }
}
