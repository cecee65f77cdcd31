package io.stillpoint.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.fixtures.postgres.ReplicatedPair;
import io.stillpoint.fixtures.postgres.RestartableServer;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.postgres.database.Database;
import io.stillpoint.postgres.database.Session;
import io.stillpoint.postgres.database.TestDatabases;
import io.stillpoint.support.concurrent.Stages;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a serving instance through database outages, failovers and write failures. */
@Tag("DDB-12")
@Tag("ci")
class OutageTest {
  private static final EntryKey KEY = new EntryKey(Bytes.utf8("k"), Bytes.EMPTY);

  private static Deadline defaultDeadline() {
    return Deadline.after(Duration.ofSeconds(10));
  }

  @Test
  void reportsOutageAndRecovers() throws Exception {
    try (RestartableServer server = RestartableServer.start(TestServer.folder());
        RunningInstance running =
            RunningInstance.serving(TestAddresses.of(server.port(), "postgres"))) {
      for (int i = 0; i < 2; i++) {
        server.stop();
        String reason = running.await(InstanceStatus.CONNECTING);
        assertTrue(reason.contains("is unreachable"), reason);
        assertThrows(
            TransientException.class, () -> running.instance.storage().tables(defaultDeadline()));
        server.start();
        running.await(InstanceStatus.SERVING);
        assertEquals(List.of(), running.instance.storage().tables(defaultDeadline()));
      }
    }
  }

  /** The primary stops. A standby takes over its port and is promoted later. */
  @Test
  @Tag("PG-7")
  @Tag("slow")
  void resumesOnPromotedStandby() throws Exception {
    try (RestartableServer primary = RestartableServer.start(TestServer.folder())) {
      primary.stop();
      try (RestartableServer standby = primary.standby(TestServer.folder())) {
        primary.start();
        try (RunningInstance running =
            RunningInstance.serving(TestAddresses.of(primary.port(), "postgres"))) {
          StorageEngine storage = running.instance.storage();
          StoredTable table =
              storage.create(
                  new NewTable(TableId.random(), "0", "Test", Spaces.FIXED, Bytes.utf8("v1")),
                  defaultDeadline());
          awaitTables(standby, 1);
          primary.stop();
          standby.replace(primary);
          String reason;
          do {
            reason = running.await(InstanceStatus.CONNECTING);
          } while (!reason.contains("is a standby"));
          try (Connection connection = standby.connect("postgres");
              Statement statement = connection.createStatement()) {
            statement.execute("SELECT pg_promote()");
          }
          running.await(InstanceStatus.SERVING);
          assertEquals(List.of(table), storage.tables(defaultDeadline()));
          storage.delete(table.id(), defaultDeadline());
        }
      }
    }
  }

  /** The former primary keeps running, so no health check fails. */
  @Test
  @Tag("BKP-12")
  void reportsFailoverThatCausesNoOutage() throws Exception {
    try (ReplicatedPair pair = ReplicatedPair.startSynchronous();
        RunningInstance running = RunningInstance.serving(TestAddresses.of(pair))) {
      pair.promote();

      running.await(InstanceStatus.CONNECTING);
      running.await(InstanceStatus.SERVING);
    }
  }

  /** Waits until the standby has replicated the given number of tables. */
  private static void awaitTables(RestartableServer standby, int tables) throws SQLException {
    Deadline deadline = Deadline.after(Duration.ofSeconds(30));
    try (Connection connection = standby.connect("postgres");
        Statement statement = connection.createStatement()) {
      while (true) {
        try (ResultSet row =
            statement.executeQuery(
                "SELECT count(*) FROM pg_tables WHERE tablename LIKE 't\\_%\\_items'")) {
          row.next();
          if (row.getInt(1) == tables) {
            return;
          }
        }
        assertFalse(deadline.hasPassed(), "the standby did not catch up within 30 s");
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
      }
    }
  }

  /**
   * A commit becomes visible if its session is terminated while waiting for a synchronous standby.
   */
  @Test
  void doesNotAcknowledgeVisibleButUnreplicatedWrite() throws Exception {
    try (RestartableServer server = RestartableServer.start(TestServer.folder());
        RunningInstance running =
            RunningInstance.serving(TestAddresses.of(server.port(), "postgres"));
        Connection operator = server.connect("postgres");
        Statement statement = operator.createStatement()) {
      StorageEngine storage = running.instance.storage();
      StoredTable table =
          storage.create(
              new NewTable(TableId.random(), "0", "Test", Spaces.FIXED, Bytes.utf8("v1")),
              defaultDeadline());
      Change put = Change.put(table.id(), Spaces.ITEMS, KEY, Expectation.any(), Bytes.utf8("v"));
      statement.execute("ALTER SYSTEM SET synchronous_standby_names = 'nobody'");
      statement.execute("SELECT pg_reload_conf()");
      assertInstanceOf(
          CommitOutcome.Unknown.class,
          terminateDuringReplication(
              statement, () -> commit(storage, table, put, defaultDeadline())),
          "[DDB-12/standby] a visible but unreplicated put is not acknowledged");
      Entry seen = read(storage, table);
      assertNotNull(seen, "the put is visible");
      Change check = Change.check(table.id(), Spaces.ITEMS, KEY, Expectation.unchanged(seen));
      assertInstanceOf(
          CommitOutcome.Unknown.class,
          commitUntilAttempted(statement, () -> commit(storage, table, check, oneSecond())),
          "[DDB-12/standby] a check that depends on an unreplicated put is not acknowledged");
      Change delete = Change.delete(table.id(), Spaces.ITEMS, KEY, Expectation.any());
      assertInstanceOf(
          CommitOutcome.Unknown.class,
          terminateDuringReplication(
              statement, () -> commit(storage, table, delete, defaultDeadline())),
          "[DDB-12/standby] an unreplicated delete is not acknowledged");
      assertNull(read(storage, table), "the delete is visible");
      assertInstanceOf(
          CommitOutcome.Unknown.class,
          commitUntilAttempted(statement, () -> commit(storage, table, delete, oneSecond())),
          "[DDB-12/standby] a retried delete that finds no row is not acknowledged");
    }
  }

  /** Repeats a write while the instance refuses it, as it does once others have waited for long. */
  private static CommitOutcome commitUntilAttempted(
      Statement statement, Supplier<CompletableFuture<CommitOutcome>> write) throws Exception {
    Deadline deadline = defaultDeadline();
    CommitOutcome outcome;
    do {
      terminateReplicationWaiters(statement);
      outcome = write.get().get(20, TimeUnit.SECONDS);
    } while (outcome instanceof CommitOutcome.Transient && !deadline.hasPassed());
    return outcome;
  }

  private static Deadline oneSecond() {
    return Deadline.after(Duration.ofSeconds(1));
  }

  private static Entry read(StorageEngine storage, StoredTable table) {
    List<ReadKey> keys = List.of(new ReadKey(table.id(), Spaces.ITEMS, KEY));
    return Stages.await(storage.read(List.of(table.at()), keys, true, defaultDeadline())).get(0);
  }

  /** Runs a write, terminates its session while it waits for a standby, and returns its outcome. */
  private static CommitOutcome terminateDuringReplication(
      Statement statement, Supplier<CompletableFuture<CommitOutcome>> write) throws Exception {
    // Sessions of earlier writes that timed out are still waiting.
    terminateReplicationWaiters(statement);
    Deadline deadline = defaultDeadline();
    CompletableFuture<CommitOutcome> outcome = write.get();
    while (!terminateReplicationWaiters(statement)) {
      // PostgreSQL processes reload their settings asynchronously, so early writes may not wait.
      if (outcome.isDone()) {
        outcome = write.get();
      }
      assertFalse(deadline.hasPassed(), "a write waits for a standby within 10 s");
    }
    return outcome.get(20, TimeUnit.SECONDS);
  }

  private static boolean terminateReplicationWaiters(Statement statement) throws SQLException {
    try (ResultSet ended =
        statement.executeQuery(
            "SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity"
                + " WHERE wait_event = 'SyncRep'")) {
      return ended.next();
    }
  }

  private static CompletableFuture<CommitOutcome> commit(
      StorageEngine storage, StoredTable table, Change change, Deadline deadline) {
    return storage
        .commit(new Batch(WriteId.fresh(), List.of(table.at()), List.of(change)), deadline)
        .toCompletableFuture();
  }

  /** Only new connections are rejected. The pooled ones still work. */
  @Test
  void staysAvailableWhenOnlyNewConnectionsFail() throws Exception {
    String name = TestServer.createDatabase();
    try (Database database = TestDatabases.open(TestAddresses.of(name), 2)) {
      assertEquals(1, database.read(OutageTest::selectOne, defaultDeadline()));
      TestServer.execute("postgres", "ALTER DATABASE " + name + " ALLOW_CONNECTIONS false");
      // Ends the session that holds the membership lock.
      TestServer.execute(
          "postgres",
          "SELECT pg_terminate_backend(l.pid, 20000) FROM pg_locks l JOIN pg_database d"
              + " ON d.oid = l.database WHERE l.locktype = 'advisory'"
              + " AND l.classid = x'53745045'::int AND d.datname = '"
              + name
              + "'");
      assertNull(database.checkOutage(), "a pooled connection still works");
      TestServer.endSessions(name);
      assertNotNull(database.checkOutage());
      TestServer.execute("postgres", "ALTER DATABASE " + name + " ALLOW_CONNECTIONS true");
      Deadline deadline = Deadline.after(Duration.ofSeconds(30));
      while (database.checkOutage() != null) {
        assertFalse(deadline.hasPassed(), "the outage is still reported after 30 s");
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
      }
    } finally {
      TestServer.dropDatabase(name);
    }
  }

  /** Simulates a managed database that turns read-only when its disk is full. */
  @Test
  void reportsReadOnlyDatabase() {
    String name = TestServer.createDatabase();
    try (RunningInstance running = RunningInstance.serving(TestAddresses.of(name))) {
      TestServer.execute(
          name, "ALTER DATABASE " + name + " SET default_transaction_read_only = on");
      TestServer.endSessions(name);
      StorageEngine storage = running.instance.storage();
      NewTable table = new NewTable(TableId.random(), "0", "Test", Spaces.FIXED, Bytes.utf8("v1"));
      assertThrows(TransientException.class, () -> storage.create(table, defaultDeadline()));
      String reason;
      do {
        reason = running.await(InstanceStatus.SERVING);
      } while (reason == null);
      assertTrue(reason.contains("refuses writes: it is read-only"), reason);
      assertEquals(List.of(), storage.tables(defaultDeadline()));
    } finally {
      TestServer.dropDatabase(name);
    }
  }

  private static int selectOne(Session session) throws SQLException {
    try (PreparedStatement select = session.prepare("SELECT 1");
        ResultSet row = select.executeQuery()) {
      row.next();
      return row.getInt(1);
    }
  }
}
