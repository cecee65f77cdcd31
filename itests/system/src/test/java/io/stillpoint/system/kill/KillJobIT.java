package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.system.PostgresServers;
import io.stillpoint.tck.history.History;
import io.stillpoint.tck.history.check.Dump;
import io.stillpoint.tck.history.check.IndexChecker;
import io.stillpoint.tck.history.check.TableModel;
import io.stillpoint.tck.history.load.SdkTable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.IndexStatus;

/**
 * Kills the server at specific steps of an index backfill. The restarted server must finish the job
 * and activate the index exactly once, as counted by a database trigger. The seed selects the first
 * step; {@code -Dstillpoint.workerKills=N} sets the number of kills.
 *
 * <p>The test detected a manually injected takeover that activates an already ACTIVE index.
 */
@Tag("kills")
@Tag("COORD-5")
class KillJobIT {
  private static final int KILLS = Integer.getInteger("stillpoint.workerKills", 1);

  /** More than one page, so that the job saves progress before it completes. */
  private static final int ITEMS = 450;

  private static final String GATE = "3107";

  private static final String ACTIVATED =
      "convert_from(OLD.document, 'UTF8') LIKE '%\"CREATING\"%'"
          + " AND convert_from(NEW.document, 'UTF8') NOT LIKE '%\"CREATING\"%'";

  /** A point at which a trigger blocks the server: before an update, or before its commit. */
  private enum Step {
    CLAIM(false, "jobs", "NEW.generation > OLD.generation"),
    ACTIVATION_COMMIT(true, "tables", ACTIVATED),
    PROGRESS(false, "jobs", "NEW.progress <> OLD.progress"),
    COMPLETION(false, "jobs", "NEW.state = 'DONE'"),
    ACTIVATION(false, "tables", ACTIVATED),
    PROGRESS_COMMIT(true, "jobs", "NEW.progress <> OLD.progress"),
    COMPLETION_COMMIT(true, "jobs", "NEW.state = 'DONE'"),
    CLAIM_COMMIT(true, "jobs", "NEW.generation > OLD.generation");

    private final boolean atCommit;
    private final String table;
    private final String condition;

    Step(boolean atCommit, String table, String condition) {
      this.atCommit = atCommit;
      this.table = table;
      this.condition = condition;
    }

    String trigger() {
      return (atCommit ? "CREATE CONSTRAINT TRIGGER gate AFTER" : "CREATE TRIGGER gate BEFORE")
          + " UPDATE ON stillpoint."
          + table
          + (atCommit ? " DEFERRABLE INITIALLY DEFERRED" : "")
          + " FOR EACH ROW WHEN ("
          + condition
          + ") EXECUTE FUNCTION public.gate()";
    }
  }

  private final String database = TestServer.createDatabase();

  @AfterEach
  void dropDatabase() {
    TestServer.dropDatabase(database);
  }

  private void execute(String sql) {
    TestServer.execute(database, sql);
  }

  private long queryLong(String sql) throws SQLException {
    try (Connection connection = TestServer.connect(database);
        Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(sql)) {
      row.next();
      return row.getLong(1);
    }
  }

  private long blockedSessions() throws SQLException {
    return queryLong(
        "SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND NOT granted AND objid = "
            + GATE);
  }

  @Test
  void activatesIndexExactlyOnceAfterKill(@TempDir Path data) throws Exception {
    Path etc = Files.createDirectories(data.resolve("etc"));
    for (Map.Entry<String, List<String>> file : PostgresServers.homeConfig(database).entrySet()) {
      Files.write(etc.resolve(file.getKey()), file.getValue());
    }
    try (ServerProcess server = ServerProcess.start(data)) {
      TableModel table;
      try (DynamoDbClient sdk = Workloads.connect(server)) {
        table = SdkTable.create(sdk, "load", Duration.ofSeconds(20));
        Workloads.preload(sdk, table, new History("fill"), ITEMS);
      }
      installTriggers();
      long seed = Long.getLong("stillpoint.seed", System.nanoTime());
      System.out.println("KillJobIT: -Dstillpoint.seed=" + seed);
      int first = new Random(seed).nextInt(Step.values().length);
      for (int i = 0; i < KILLS; i++) {
        Step step = Step.values()[(first + i) % Step.values().length];
        String index = "late" + i;
        killAt(step, server, () -> OnlineIndex.add(server, table, index));
        server.start();
        OnlineIndex.awaitTable(
            server, "load", t -> OnlineIndex.status(t, index) == IndexStatus.ACTIVE);
        Dump dump = Workloads.dump(server, OnlineIndex.with(table, index));
        assertEquals(ITEMS, dump.indexes().get(index).size(), "every item has an entry");
        assertEquals(List.of(), IndexChecker.check(dump));
        Workloads.await(
            "the job completes after a kill at " + step,
            () -> queryLong("SELECT count(*) FROM stillpoint.jobs WHERE state <> 'DONE'") == 0);
        assertEquals(
            i + 1,
            queryLong("SELECT count(*) FROM public.ledger"),
            "after a kill at " + step + " the index became ACTIVE once");
        OnlineIndex.drop(server, table, index);
      }
    }
  }

  /** Creates the trigger that records activations and the function that blocks a step. */
  private void installTriggers() {
    execute("CREATE TABLE public.ledger (at timestamptz)");
    execute(
        "CREATE FUNCTION public.activated() RETURNS trigger LANGUAGE plpgsql AS"
            + " 'BEGIN INSERT INTO public.ledger VALUES (clock_timestamp()); RETURN NEW; END'");
    execute(
        "CREATE TRIGGER activated AFTER UPDATE ON stillpoint.tables FOR EACH ROW WHEN ("
            + ACTIVATED
            + ") EXECUTE FUNCTION public.activated()");
    execute(
        "CREATE FUNCTION public.gate() RETURNS trigger LANGUAGE plpgsql"
            + " SET lock_timeout = 0 AS"
            + " 'BEGIN PERFORM pg_advisory_xact_lock_shared("
            + GATE
            + "); RETURN NEW; END'");
  }

  /** Kills the server while it is blocked at the step. A commit in progress may still succeed. */
  private void killAt(Step step, ServerProcess server, Runnable build) throws Exception {
    execute(step.trigger());
    try (Connection gate = TestServer.connect(database);
        Statement statement = gate.createStatement()) {
      statement.execute("SELECT pg_advisory_lock(" + GATE + ")");
      build.run();
      Workloads.await("the server is blocked at " + step, () -> blockedSessions() > 0);
      server.kill();
      if (!step.atCommit) {
        Workloads.await("the database detects the closed connection", () -> blockedSessions() == 0);
      }
    }
    Workloads.await("no session is blocked at " + step, () -> blockedSessions() == 0);
    execute("DROP TRIGGER gate ON stillpoint." + step.table);
  }
}
