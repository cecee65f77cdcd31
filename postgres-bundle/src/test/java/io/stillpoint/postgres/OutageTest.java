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
import io.stillpoint.postgres.database.Database;
import io.stillpoint.postgres.database.Session;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A database that goes away under an instance that serves, and comes back. */
@Tag("DDB-12")
class OutageTest {
  private static final EntryKey KEY = new EntryKey(Bytes.utf8("k"), Bytes.EMPTY);

  private static Deadline soon() {
    return Deadline.after(Duration.ofSeconds(10));
  }

  @Test
  void anInstanceSaysThatItsDatabaseIsAwayAndServesWhenItIsBack() throws Exception {
    try (OwnServer server = OwnServer.start(TestServer.folder());
        Started started = Started.serving(server.address("postgres"))) {
      for (int i = 0; i < 2; i++) {
        server.stop();
        String reason = started.await(InstanceStatus.CONNECTING);
        assertTrue(reason.contains("is not reached"), reason);
        assertThrows(TransientException.class, () -> started.instance.storage().tables(soon()));
        server.start();
        started.await(InstanceStatus.SERVING);
        assertEquals(List.of(), started.instance.storage().tables(soon()));
      }
    }
  }

  /** The primary is lost; a standby takes its address, and is promoted some time after. */
  @Test
  @Tag("PG-7")
  void anInstanceGoesOnWithAPromotedStandby() throws Exception {
    try (OwnServer primary = OwnServer.start(TestServer.folder())) {
      primary.stop();
      try (OwnServer standby = primary.standby(TestServer.folder())) {
        primary.start();
        try (Started started = Started.serving(primary.address("postgres"))) {
          StorageEngine storage = started.instance.storage();
          StoredTable table =
              storage.create(
                  new NewTable(TableId.random(), "0", "Test", Spaces.FIXED, Bytes.utf8("v1")),
                  soon());
          awaitTables(standby, 1);
          primary.stop();
          standby.replace(primary);
          String reason;
          do {
            reason = started.await(InstanceStatus.CONNECTING);
          } while (!reason.contains("is a standby"));
          try (Connection connection = standby.connect("postgres");
              Statement statement = connection.createStatement()) {
            statement.execute("SELECT pg_promote()");
          }
          started.await(InstanceStatus.SERVING);
          assertEquals(List.of(table), storage.tables(soon()));
          storage.delete(table.id(), soon());
        }
      }
    }
  }

  /** Waits until a standby has followed so far. */
  private static void awaitTables(OwnServer standby, int tables) throws SQLException {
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
        assertFalse(deadline.hasPassed(), "the standby has not followed within 30 s");
      }
    }
  }

  /** PostgreSQL shows what a session had committed that ended while it waited for a standby. */
  @Test
  void whatNoStandbyHasIsNotAcknowledgedBecauseItIsSeen() throws Exception {
    try (OwnServer server = OwnServer.start(TestServer.folder());
        Started started = Started.serving(server.address("postgres"));
        Connection operator = server.connect("postgres");
        Statement statement = operator.createStatement()) {
      StorageEngine storage = started.instance.storage();
      StoredTable table =
          storage.create(
              new NewTable(TableId.random(), "0", "Test", Spaces.FIXED, Bytes.utf8("v1")), soon());
      Change put = Change.put(table.id(), Spaces.ITEMS, KEY, Expectation.any(), Bytes.utf8("v"));
      statement.execute("ALTER SYSTEM SET synchronous_standby_names = 'nobody'");
      statement.execute("SELECT pg_reload_conf()");
      assertInstanceOf(
          CommitOutcome.Unknown.class,
          endedWaiting(statement, () -> commit(storage, table, put, soon())),
          "[DDB-12/standby] what is seen, and no standby has, is not acknowledged");
      Entry seen = read(storage, table);
      assertNotNull(seen, "the put is seen");
      Change check = Change.check(table.id(), Spaces.ITEMS, KEY, Expectation.unchanged(seen));
      assertInstanceOf(
          CommitOutcome.Unknown.class,
          commit(storage, table, check, aSecond()).get(20, TimeUnit.SECONDS),
          "[DDB-12/standby] nor is a batch that finds it");
      Change delete = Change.delete(table.id(), Spaces.ITEMS, KEY, Expectation.any());
      assertInstanceOf(
          CommitOutcome.Unknown.class,
          endedWaiting(statement, () -> commit(storage, table, delete, soon())),
          "[DDB-12/standby] nor a delete");
      assertNull(read(storage, table), "the delete is seen");
      assertInstanceOf(
          CommitOutcome.Unknown.class,
          commit(storage, table, delete, aSecond()).get(20, TimeUnit.SECONDS),
          "[DDB-12/standby] nor the same again, which finds nothing to delete");
    }
  }

  private static Deadline aSecond() {
    return Deadline.after(Duration.ofSeconds(1));
  }

  private static Entry read(StorageEngine storage, StoredTable table) {
    List<ReadKey> keys = List.of(new ReadKey(table.id(), Spaces.ITEMS, KEY));
    return storage.read(List.of(table.at()), keys, true, soon()).get(0);
  }

  /** What becomes of a write whose session is ended while it waits for a standby. */
  private static CommitOutcome endedWaiting(
      Statement statement, Supplier<CompletableFuture<CommitOutcome>> write) throws Exception {
    // Who has given up still waits in the server.
    endsWaiting(statement);
    Deadline deadline = soon();
    CompletableFuture<CommitOutcome> outcome = write.get();
    while (!endsWaiting(statement)) {
      // The server's processes read their settings one after the other: until then none waits.
      if (outcome.isDone()) {
        outcome = write.get();
      }
      assertFalse(deadline.hasPassed(), "a write waits for a standby within 10 s");
    }
    return outcome.get(20, TimeUnit.SECONDS);
  }

  private static boolean endsWaiting(Statement statement) throws SQLException {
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

  /** Calls have their sessions: what is refused is only one more. */
  @Test
  void aServerThatTakesNoMoreSessionsIsNotAway() throws Exception {
    String name = TestServer.createDatabase();
    try (Database database = Database.open("test", TestServer.address(name), 2)) {
      assertEquals(1, database.read(OutageTest::one, soon()));
      TestServer.execute("postgres", "ALTER DATABASE " + name + " ALLOW_CONNECTIONS false");
      TestServer.execute(
          "postgres",
          "SELECT pg_terminate_backend(l.pid, 20000) FROM pg_locks l JOIN pg_database d"
              + " ON d.oid = l.database WHERE l.locktype = 'advisory' AND d.datname = '"
              + name
              + "'");
      assertNull(database.checkOutage(), "a session of the pool's answers");
      TestServer.endSessions(name);
      assertNotNull(database.checkOutage());
      TestServer.execute("postgres", "ALTER DATABASE " + name + " ALLOW_CONNECTIONS true");
      Deadline deadline = Deadline.after(Duration.ofSeconds(30));
      while (database.checkOutage() != null) {
        assertFalse(deadline.hasPassed(), "it is back for 30 s");
      }
    } finally {
      TestServer.dropDatabase(name);
    }
  }

  /** Such as a managed one whose disk is full: its reads go on. */
  @Test
  void anInstanceSaysThatItsDatabaseRefusesWrites() {
    String name = TestServer.createDatabase();
    try (Started started = Started.serving(TestServer.address(name))) {
      TestServer.execute(
          name, "ALTER DATABASE " + name + " SET default_transaction_read_only = on");
      TestServer.endSessions(name);
      StorageEngine storage = started.instance.storage();
      NewTable table = new NewTable(TableId.random(), "0", "Test", Spaces.FIXED, Bytes.utf8("v1"));
      assertThrows(TransientException.class, () -> storage.create(table, soon()));
      String reason;
      do {
        reason = started.await(InstanceStatus.SERVING);
      } while (reason == null);
      assertTrue(reason.contains("refuses writes: it is read-only"), reason);
      assertEquals(List.of(), storage.tables(soon()));
    } finally {
      TestServer.dropDatabase(name);
    }
  }

  private static int one(Session session) throws SQLException {
    try (PreparedStatement select = session.prepare("SELECT 1");
        ResultSet row = select.executeQuery()) {
      row.next();
      return row.getInt(1);
    }
  }
}
