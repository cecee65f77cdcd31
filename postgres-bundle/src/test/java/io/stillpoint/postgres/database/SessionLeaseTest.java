package io.stillpoint.postgres.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.postgres.TestAddresses;
import io.stillpoint.postgres.TestTimeouts;
import io.stillpoint.support.concurrent.Threads;
import io.stillpoint.support.concurrent.Wait;
import io.stillpoint.support.config.SecretReference;
import java.io.IOException;
import java.io.InputStream;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.jdbc.PgConnection;

/** A connection that nothing renews stands for a silent server whose sockets stay open. */
@Tag("ci")
@Tag("HA-1")
class SessionLeaseTest {
  private static final Duration LEASE = Duration.ofSeconds(4);
  private static final String LOCK = "SELECT pg_advisory_xact_lock(1)";

  private final String name = TestServer.createDatabase();
  private final Address address = TestAddresses.unprivileged(name).withSessionLease(LEASE);
  private final List<Connection> unrenewed = new ArrayList<>();
  private final CompletableFuture<Void> finished = new CompletableFuture<>();

  @AfterEach
  void drop() throws SQLException {
    finished.complete(null);
    for (Connection connection : unrenewed) {
      connection.abort(Runnable::run);
    }
    TestServer.dropDatabase(name);
  }

  @Test
  void postgresEndsIdleSessionsWithTheirLocks() throws Exception {
    Sql.queryText(connect(address), "SELECT pg_advisory_lock(2)");
    Connection inTransaction = connect(address);
    inTransaction.setAutoCommit(false);
    Sql.queryText(inTransaction, LOCK);
    await(() -> heldLocks() == 0, "both locks are released");
    assertTrue(SqlErrors.isConnectionLost(assertThrows(SQLException.class, inTransaction::commit)));
  }

  @Test
  void silentServerLeavesTheQueueOfALock() throws Exception {
    try (Connection holder = TestServer.connect(name)) {
      holder.setAutoCommit(false);
      Sql.queryText(holder, LOCK);
      Connection waiter = connect(address);
      waiter.setNetworkTimeout(Runnable::run, (int) TestTimeouts.standard().toMillis());
      assertTrue(
          SqlErrors.isLockTimeout(
              assertThrows(SQLException.class, () -> Sql.queryText(waiter, LOCK))));
    }
  }

  /** The sessions act as an owner role, which can neither see nor end them. */
  @Test
  void survivorEndsUnfinishedRequests() throws Exception {
    TestServer.execute(
        name,
        ("CREATE ROLE %1$s_owner ROLE plain; ALTER DATABASE %1$s OWNER TO %1$s_owner;"
                + " ALTER ROLE plain IN DATABASE %1$s SET role = %1$s_owner")
            .formatted(name));
    try (Database survivor = open(address)) {
      lockWithoutTimers().getCopyAPI().copyIn("COPY meta FROM STDIN");
      lockWithoutTimers()
          .getCopyAPI()
          .copyOut("COPY (SELECT repeat('x', 9999), generate_series(1, 99999)) TO STDOUT");
      sendHalfOfPipeline(lockWithoutTimers());
      assertEquals(3, heldLocks());
      await(
          () -> survivor.checkOutage() == null && heldLocks() == 0, "all three sessions are ended");
    }
  }

  /** Both deployments have the same name for their instance, but not the same lease. */
  @Test
  void leavesSessionsOfAnotherSchemaAlone() throws Exception {
    Address staging =
        new Address(
            "localhost",
            TestServer.port(),
            name,
            "plain",
            SecretReference.NONE,
            "staging",
            "disable",
            "");
    Connection neighbor = connect(staging.withSessionLease(Duration.ofHours(1)));
    neighbor.setAutoCommit(false);
    Sql.queryText(neighbor, "SELECT 1");
    lockWithoutTimers();
    try (Database survivor = open(address)) {
      await(() -> survivor.checkOutage() == null && heldLocks() == 0, "its own session is ended");
    }
    assertEquals("1", Sql.queryText(neighbor, "SELECT 1"));
  }

  /** Linux applies {@code tcp_user_timeout} to a quiet connection only once it has sent a probe. */
  @Test
  void postgresProbesForLostMachineWithinTheLease() throws Exception {
    Connection session = connect(address);
    assertEquals("2", Sql.queryText(session, "SHOW tcp_keepalives_idle"));
    assertEquals("1", Sql.queryText(session, "SHOW tcp_keepalives_interval"));
  }

  @Test
  void liveServerKeepsItsCursorAndMembership() throws Exception {
    Duration lease = SessionLease.DEFAULT.duration();
    try (Database live = open(address.withSessionLease(lease));
        Database other = open(address.withSessionLease(lease));
        PinnedConnection snapshot = live.pin(deadline())) {
      snapshot.clearDeadline();
      snapshot.session().beginSnapshot();
      PreparedStatement select = snapshot.session().prepare("SELECT generate_series(1, 2)");
      select.setFetchSize(1);
      ResultSet cursor = select.executeQuery();
      assertTrue(cursor.next());
      Sql.queryText(
          connect(address.withSessionLease(lease.plusSeconds(2))), "SELECT pg_advisory_lock(2)");
      await(() -> other.checkOutage() == null && heldLocks() == 0, "a longer lease expires");
      assertTrue(cursor.next());
      assertEquals(2, cursor.getInt(1));
      assertTrue(other.read(other.membership()::hasOtherServers, deadline()));
    }
  }

  @Test
  void serverWithoutItsMembershipStillSeesTheOther() throws Exception {
    try (Database woken = open(address)) {
      TestServer.execute(
          name, "SELECT pg_terminate_backend(pid, 20000)" + MembershipLock.FROM_LOCKS);
      try (Database other = open(address)) {
        assertFalse(other.read(other.membership()::hasOtherServers, deadline()));
        assertTrue(woken.read(woken.membership()::hasOtherServers, deadline()));
      }
    }
  }

  @Test
  void warnsUntilItCanEndTheSessionsOfAnotherLogin() throws Exception {
    String login = name + "_login";
    TestServer.execute(name, "CREATE ROLE " + login + " LOGIN");
    Address rotated =
        new Address(
            "localhost",
            TestServer.port(),
            name,
            login,
            SecretReference.NONE,
            "stillpoint",
            "disable",
            "");
    Sql.queryText(lockWithoutTimers(), "SELECT pg_current_xact_id()");
    TestServer.execute(name, "GRANT CREATE ON DATABASE " + name + " TO " + login);
    try (Database survivor = open(rotated.withSessionLease(LEASE))) {
      await(
          () ->
              survivor.checkOutage() == null
                  && survivor
                      .warnings()
                      .toString()
                      .contains("cannot end the sessions of role 'plain'"),
          "a warning names the role");
      TestServer.execute(name, "GRANT pg_read_all_stats, pg_signal_backend TO " + login);
      await(() -> survivor.checkOutage() == null && heldLocks() == 0, "the session is ended");
      assertEquals(List.of(), survivor.warnings());
    }
  }

  @Test
  void warnsIfActivitiesAreNotTracked() throws Exception {
    TestServer.execute(name, "ALTER DATABASE " + name + " SET track_activities = off");
    try (Database database = open(address)) {
      database.checkOutage();
      assertTrue(database.warnings().toString().contains("track_activities is off"));
    }
  }

  /** Sends one statement, and the beginning of a second one's parameter. */
  private void sendHalfOfPipeline(PgConnection connection) throws SQLException {
    connection.setPrepareThreshold(0);
    connection.setForceBinary(false);
    PreparedStatement pipeline = connection.prepareStatement("LOCK TABLE fence; SELECT ?::bytea");
    int half = 1 << 20;
    InputStream stalling =
        new InputStream() {
          private int sent;

          @Override
          public int read() throws IOException {
            if (++sent > half) {
              finished.join();
              throw new IOException("the test has finished");
            }
            return 0;
          }
        };
    pipeline.setBinaryStream(1, stalling, 2 * half);
    Threads.start("pipeline", new FutureTask<>(pipeline::execute));
  }

  /** Takes a lock in a transaction that only another server will end. */
  private PgConnection lockWithoutTimers() throws SQLException {
    PgConnection connection = connect(address.withSessionLease(Duration.ofHours(1)));
    connection.setAutoCommit(false);
    Sql.queryText(connection, "SELECT pg_advisory_xact_lock_shared(1)");
    return connection;
  }

  private PgConnection connect(Address to) throws SQLException {
    Connection connection = new ConnectionFactory("test", to, new PrimaryMark(null, false)).open();
    unrenewed.add(connection);
    return connection.unwrap(PgConnection.class);
  }

  private static Database open(Address address) throws DatabaseException {
    return TestDatabases.open(address, 2);
  }

  /** Counts the advisory locks that the test has taken. */
  private int heldLocks() {
    try (Connection observer = TestServer.connect(name)) {
      return Integer.parseInt(
          Sql.queryText(
              observer,
              "SELECT count(*) FROM pg_locks JOIN pg_database d ON d.oid = database"
                  + " WHERE datname = current_database() AND locktype = 'advisory' AND objsubid = 1"));
    } catch (SQLException e) {
      throw new AssertionError(e);
    }
  }

  private static void await(BooleanSupplier condition, String message) {
    assertTrue(Wait.until(deadline(), Duration.ofMillis(200), condition), message);
  }

  private static Deadline deadline() {
    return Deadline.after(TestTimeouts.standard().plus(LEASE));
  }
}
