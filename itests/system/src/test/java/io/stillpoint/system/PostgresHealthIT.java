package io.stillpoint.system;

import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.tck.history.load.SdkClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/** Tests what an operator learns when one table on PostgreSQL fails. */
@Tag("ci")
class PostgresHealthIT {
  @TempDir static Path data;

  private static String database;
  private static FelixServer server;
  private static AdminClient admin;
  private static DynamoDbClient sdk;
  private static TestTable table;
  private static String relation;

  @BeforeAll
  static void start() throws Exception {
    database = TestServer.createDatabase();
    TestServer.execute(
        database,
        "CREATE ROLE keeper IN ROLE pg_read_all_stats; CREATE ROLE rotating LOGIN IN ROLE keeper; GRANT CREATE ON DATABASE "
            + database
            + " TO keeper");
    List<String> instance =
        List.of(
            "instance=pg",
            "port=" + TestServer.port(),
            "database=" + database,
            "user=file:" + Files.writeString(data.resolve("user"), "rotating"),
            "ownerRole=keeper",
            "connections=4");
    server =
        FelixServer.start(
            data,
            "pg",
            Map.of(
                "io.stillpoint.postgres-pg.cfg",
                instance,
                "io.stillpoint.admin.cfg",
                List.of("port=0"),
                "stillpoint.cfg",
                List.of("home=pg")));
    admin = new AdminClient(server);
    sdk = SdkClient.connect(server.endpoint(), Duration.ofSeconds(20), 16);
    table = TestTable.withHashKey(sdk, "Music");
    String id = sdk.describeTable(d -> d.tableName("Music")).table().tableId();
    relation = "stillpoint.t_" + id.replace("-", "") + "_items";
  }

  @AfterAll
  static void stop() {
    sdk.close();
    server.close();
    TestServer.dropDatabase(database);
  }

  @Test
  @Tag("HA-2")
  void namesTableOfAnotherRoleUntilTheRemedyIsApplied() {
    String remedy = "ALTER TABLE " + relation + " OWNER TO keeper";
    TestServer.execute(database, "ALTER TABLE " + relation + " OWNER TO postgres");
    try {
      Waits.until(
          "the cause",
          () ->
              !scan()
                  && health()
                      .matches(
                          "(?s)(?!.*table available).*'Music' of account[^\\]]*permission denied.*"));
      Waits.until("the metric", () -> !scan() && metrics().contains("name=table_failing"));
      Waits.until("the remedy", () -> health().contains(remedy));
    } finally {
      TestServer.execute(database, remedy);
    }
    Waits.until(
        "both end", () -> scan() && health().matches("(?s).*No warnings.*1 table available.*"));
  }

  @Test
  @Tag("HA-3")
  void namesSessionThatLocksTable() throws Exception {
    ScheduledExecutorService clients = Executors.newScheduledThreadPool(8);
    try (Connection holder = TestServer.connect(database)) {
      holder.setAutoCommit(false);
      holder.createStatement().execute("SET application_name = report; LOCK " + relation);
      for (int i = 0; i < 8; i++) {
        clients.scheduleWithFixedDelay(PostgresHealthIT::scan, 0, 100, TimeUnit.MILLISECONDS);
      }
      String session = "(user postgres, application report, from ";
      Waits.until("health names it", () -> health().contains(session));
      Waits.until(
          "the diagnosis names it", () -> admin.shell("instance:diag", "pg").contains(session));
      Waits.until(
          "the table is named",
          () ->
              health()
                  .matches(
                      "(?s).*'Music' of account[^\\]]*Scan requests failed(?![^\\]]*permission).*"));
    } finally {
      clients.shutdownNow();
    }
    Waits.until("the warning ends", () -> scan() && health().contains("No warnings"));
  }

  @Test
  @Tag("HA-3")
  void namesPrimary() {
    Waits.until(
        "the primary",
        () ->
            admin
                .shell("instance:diag", "pg")
                .contains("localhost:" + TestServer.port() + " (timeline 1)"));
  }

  /** Returns whether a scan has succeeded. */
  private static boolean scan() {
    try {
      table.scan();
      return true;
    } catch (SdkException e) {
      return false;
    }
  }

  private static String health() {
    return ""
        + ServiceHandle.of(server.context(), "io.stillpoint.console.health.HealthMonitor")
            .call("checkAll");
  }

  private static String metrics() {
    return ""
        + ServiceHandle.of(server.context(), "io.stillpoint.console.metrics.MetricsCollector")
            .call("collectAll");
  }
}
