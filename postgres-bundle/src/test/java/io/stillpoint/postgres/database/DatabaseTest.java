package io.stillpoint.postgres.database;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.postgres.OwnServer;
import io.stillpoint.postgres.TestServer;
import io.stillpoint.postgres.Wire;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Connections, deadlines, and what becomes of calls whose connection goes. */
class DatabaseTest {
  private String name;
  private Database database;

  @BeforeEach
  void open() throws DatabaseException {
    name = TestServer.createDatabase();
    database = Database.open("test", TestServer.address(name), 2);
    database.write(
        session -> {
          session.execute("CREATE TABLE numbers (n integer PRIMARY KEY)");
          return null;
        },
        soon());
  }

  @AfterEach
  void close() {
    database.close();
    TestServer.dropDatabase(name);
  }

  private static Deadline soon() {
    return Deadline.after(Duration.ofSeconds(10));
  }

  private static int number(Session session, String sql) throws SQLException {
    try (PreparedStatement select = session.prepare(sql);
        ResultSet rows = select.executeQuery()) {
      rows.next();
      return rows.getInt(1);
    }
  }

  private int count() {
    return database.read(session -> number(session, "SELECT count(*) FROM numbers"), soon());
  }

  private static Database.Work<Integer> insert(int n) {
    return session -> {
      try (PreparedStatement insert = session.prepare("INSERT INTO numbers VALUES (?)")) {
        insert.setInt(1, n);
        return insert.executeUpdate();
      }
    };
  }

  @Test
  void theDriverStaysOutOfTheDriverManager() {
    assertFalse(
        DriverManager.drivers()
            .anyMatch(driver -> driver.getClass().getName().startsWith("org.postgresql.")),
        "a driver of an uninstalled bundle would keep its classes");
  }

  @Test
  void aDiscardedTransactionAnswersAndChangesNothing() {
    assertEquals(
        new WriteOutcome.Completed<>(1),
        database.submit(
            session -> {
              session.setRollbackOnly();
              return insert(1).run(session);
            },
            soon()));
    assertEquals(0, count(), "[DDB-4/discarded] what is discarded is rolled back");
    assertEquals(new WriteOutcome.Completed<>(1), database.submit(insert(1), soon()));
    assertEquals(1, count());
  }

  @Test
  void aFailedStatementUndoesItsTransaction() {
    assertThrows(
        InternalException.class,
        () ->
            database.submit(
                session -> {
                  insert(1).run(session);
                  return insert(1).run(session);
                },
                soon()));
    assertEquals(0, count());
  }

  @Test
  void aConnectionThatTheCloseTookAwayIsGivenBackAllTheSame() throws SQLException {
    PinnedConnection held = database.pin(soon());
    held.session().begin();
    database.close();
    assertDoesNotThrow(held::close, "a call that has its answer keeps it when the pool is closed");
  }

  @Test
  void aDeadlineCancelsWhatTheServerDoes() {
    WriteOutcome<Integer> slept =
        database.submit(
            session -> {
              insert(1).run(session);
              return number(session, "SELECT count(*) FROM pg_sleep(30)");
            },
            Deadline.after(Duration.ofMillis(200)));
    assertInstanceOf(WriteOutcome.NotApplied.class, slept);
    assertEquals(0, count());
  }

  @Test
  void whoWaitsForAConnectionWaitsUntilItsDeadline() throws Exception {
    CountDownLatch held = new CountDownLatch(2);
    CountDownLatch release = new CountDownLatch(1);
    CompletableFuture<?>[] holders = new CompletableFuture<?>[2];
    for (int i = 0; i < 2; i++) {
      holders[i] =
          CompletableFuture.runAsync(
              () ->
                  database.read(
                      session -> {
                        held.countDown();
                        try {
                          return release.await(10, TimeUnit.SECONDS);
                        } catch (InterruptedException e) {
                          throw new IllegalStateException(e);
                        }
                      },
                      soon()));
    }
    assertTrue(held.await(10, TimeUnit.SECONDS), "both connections are held within 10 s");
    TransientException refusal =
        assertThrows(
            TransientException.class,
            () ->
                database.read(
                    session -> number(session, "SELECT 1"),
                    Deadline.after(Duration.ofMillis(100))));
    assertTrue(refusal.getMessage().contains("no connection was free"), refusal.getMessage());
    release.countDown();
    CompletableFuture.allOf(holders).get(10, TimeUnit.SECONDS);
    assertEquals(0, count());
  }

  @Test
  void aReadIsRepeatedOnAnotherConnectionWhenItsOwnIsEnded() {
    count();
    TestServer.execute(
        "postgres",
        "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = '" + name + "'");
    assertEquals(0, count());
  }

  @Test
  @Tag("DDB-12")
  void aTransactionIsRepeatedWhenItsConnectionEndsBeforeTheCommit() {
    AtomicInteger runs = new AtomicInteger();
    WriteOutcome<Integer> written =
        database.submit(
            session -> {
              insert(1).run(session);
              return runs.incrementAndGet() > 1
                  ? 0
                  : number(session, "SELECT pg_terminate_backend(pg_backend_pid())::int");
            },
            soon());
    assertEquals(new WriteOutcome.Completed<>(0), written);
    assertEquals(2, runs.get());
    assertEquals(1, count());
  }

  @Test
  @Tag("DDB-12")
  void aTransactionWhoseConnectionsAlwaysEndIsSurelyNotApplied() {
    WriteOutcome<Integer> written =
        database.submit(
            session -> {
              insert(1).run(session);
              return number(session, "SELECT pg_terminate_backend(pg_backend_pid())::int");
            },
            soon());
    assertInstanceOf(WriteOutcome.NotApplied.class, written);
    assertEquals(0, count());
  }

  /** A statement that commits by itself may have been committed when its connection goes. */
  @Test
  @Tag("DDB-12")
  void aConnectionThatEndsInACommittingStatementIsUnknown() {
    WriteOutcome<Integer> written =
        database.submitOne(
            session ->
                number(
                    session,
                    "INSERT INTO numbers SELECT pg_terminate_backend(pg_backend_pid())::int"
                        + " RETURNING n"),
            soon());
    assertInstanceOf(
        WriteOutcome.Unknown.class,
        written,
        "[DDB-12/unknown] nobody knows whether it was committed");
  }

  /** PostgreSQL answers a statement whose wait for a standby is cancelled as if it were done. */
  @Test
  @Tag("DDB-12")
  void whatNoStandbyHasIsNotAcknowledged() throws Exception {
    try (OwnServer server = OwnServer.start(TestServer.folder());
        Connection operator = server.connect("postgres");
        Statement statement = operator.createStatement()) {
      try (Database copied = Database.open("test", server.address("postgres"), 2)) {
        statement.execute("CREATE TABLE stillpoint.numbers (n integer PRIMARY KEY)");
        statement.execute("ALTER SYSTEM SET synchronous_standby_names = 'nobody'");
        statement.execute("SELECT pg_reload_conf()");
        Deadline deadline = soon();
        while (!copied.membership().hasStandbys() && !deadline.hasPassed()) {
          assertNull(copied.checkOutage());
        }
        // The server's processes read their settings one after the other: until then none waits.
        int n = 0;
        WriteOutcome<Integer> written;
        do {
          written = copied.submitOne(insert(n++), Deadline.after(Duration.ofSeconds(1)));
        } while (!(written instanceof WriteOutcome.Unknown) && !deadline.hasPassed());
        assertInstanceOf(
            WriteOutcome.Unknown.class,
            written,
            "[DDB-12/standby] what waits for a standby is not acknowledged at its deadline");
        try (ResultSet seen =
            statement.executeQuery(
                "SELECT count(*), (SELECT count(*) FROM pg_stat_activity"
                    + " WHERE wait_event = 'SyncRep') FROM stillpoint.numbers")) {
          seen.next();
          assertEquals(n - 1, seen.getInt(1), "[DDB-12/standby] nor does anybody see it");
          assertEquals(1, seen.getInt(2), "its session waits on");
        }
      }
    }
  }

  @Test
  @Tag("RT-4")
  void aTransactionOnAServerThatHangsIsGivenBackSoon() throws Exception {
    try (Wire wire = new Wire();
        Database far = Database.open("test", TestServer.address(wire.port(), name), 1)) {
      PinnedConnection held = far.pin(soon());
      held.session().begin();
      assertEquals(1, number(held.session(), "SELECT 1"));
      held.clearDeadline();
      wire.arm(Bytes.utf8("ROLLBACK").array(), 1, 1, Wire.Fault.STALL);
      CompletableFuture<Void> closed = CompletableFuture.runAsync(held::close);
      assertDoesNotThrow(
          () -> closed.get(5, TimeUnit.SECONDS),
          "[RT-4/rollback] a snapshot's end does not wait for a server that hangs");
      assertTrue(wire.disarm(), "it hung at the rollback");
      int answer = far.read(session -> number(session, "SELECT 1"), soon());
      assertEquals(1, answer, "the connection is free for others");
    }
  }

  @Test
  @Tag("RT-4")
  void abortEndsACallOnTheServerAndOneThatWaits() throws Exception {
    CompletableFuture<WriteOutcome<Integer>> sleeps =
        CompletableFuture.supplyAsync(
            () ->
                database.submit(
                    session -> number(session, "SELECT count(*) FROM pg_sleep(30)"), soon()));
    awaitSleeping();
    long began = System.nanoTime();
    database.abort("the test says so");
    assertInstanceOf(WriteOutcome.NotApplied.class, sleeps.get(10, TimeUnit.SECONDS));
    long millis = Duration.ofNanos(System.nanoTime() - began).toMillis();
    assertTrue(millis < 1000, "a call returned " + millis + " ms after abort");
    assertThrows(TransientException.class, this::count);
  }

  private void awaitSleeping() throws SQLException {
    Deadline deadline = soon();
    try (Connection connection = TestServer.connect("postgres");
        PreparedStatement select =
            connection.prepareStatement(
                "SELECT count(*) FROM pg_stat_activity"
                    + " WHERE datname = ? AND wait_event = 'PgSleep'")) {
      select.setString(1, name);
      while (true) {
        try (ResultSet rows = select.executeQuery()) {
          rows.next();
          if (rows.getInt(1) > 0) {
            return;
          }
        }
        assertFalse(deadline.hasPassed(), "the call sleeps on the server within 10 s");
      }
    }
  }
}
