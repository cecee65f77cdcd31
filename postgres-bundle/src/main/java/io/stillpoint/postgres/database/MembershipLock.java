package io.stillpoint.postgres.database;

import io.stillpoint.support.coordination.EpochMark;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.PGNotification;
import org.postgresql.jdbc.PgConnection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers this server as a user of a database by holding a shared advisory lock on a dedicated
 * connection.
 *
 * <p>A joining server first tries to take the lock exclusively. If that succeeds, it is the only
 * server and raises the recovery epoch. This fences any server that is still running but has lost
 * its connection.
 *
 * <p>The same connection carries wake-up notifications between servers (LISTEN and NOTIFY). They
 * are never sent from data transactions, because PostgreSQL serializes the commits of notifying
 * transactions. Notifications have no payload and can be lost, so receivers must also poll.
 *
 * <p>Thread-safe. The instance's thread calls {@link #refresh} periodically.
 */
public final class MembershipLock implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MembershipLock.class);

  private static final int VALIDATION_TIMEOUT_SECONDS = 1;

  /** Must exceed the two 3 s lock waits that joining can involve. */
  private static final int NETWORK_TIMEOUT_MILLIS = 8_000;

  /** The advisory lock's keys. The relation OID distinguishes schemas within one database. */
  private static final String LOCK = "(" + 0x53745045 + ", 'recovery_epoch'::regclass::oid::int)";

  /** Selects the membership locks of all schemas in the current database. */
  static final String FROM_LOCKS =
      " FROM pg_locks WHERE locktype = 'advisory' AND granted"
          + " AND database = (SELECT oid FROM pg_database WHERE datname = current_database())"
          + " AND objsubid = 2 AND classid = "
          + 0x53745045;

  private static final String HAS_OTHER_HOLDER =
      "SELECT count(*) > 0"
          + FROM_LOCKS
          + " AND objid = 'recovery_epoch'::regclass::oid AND pid <> ?";

  private final ConnectionFactory factory;
  private final Address address;
  private final @Nullable EpochMark mark;
  private final LeaseRenewer renewer;
  private final DatabaseWatch watch;
  private final String channel;
  private final AtomicBoolean notifyRequested = new AtomicBoolean();
  private final AtomicBoolean notified = new AtomicBoolean();
  private @Nullable Connection connection;
  private volatile Runnable beforeSwitch = () -> {};
  private volatile Optional<String> loginFailure = Optional.empty();

  /** Keeps the lock while the instance's thread is held up, as by its other database. */
  private LeaseRenewer.@Nullable Renewal renewal;

  private volatile int backendPid;

  /** The OID in the key of the held lock. It changes when the schema is dropped or restored. */
  private @Nullable String lockedRelation;

  /** The database on which the lock was last held. Null until the first connection. */
  private @Nullable DatabaseIdentity joinedIdentity;

  /** The login that {@link #followLogin} last found in use. */
  private String login = "";

  private boolean closed;

  private MembershipLock(
      ConnectionFactory factory,
      Address address,
      @Nullable EpochMark mark,
      LeaseRenewer renewer,
      DatabaseWatch watch) {
    this.factory = factory;
    this.address = address;
    this.mark = mark;
    this.renewer = renewer;
    this.watch = watch;
    channel = "stillpoint:" + address.schema();
  }

  /**
   * Takes the lock and raises the recovery epoch if necessary.
   *
   * @param mark the epoch mark, or null
   * @throws DatabaseException if the database is unreachable or the mark cannot be read or written
   */
  static MembershipLock join(
      ConnectionFactory factory,
      Address address,
      @Nullable EpochMark mark,
      LeaseRenewer renewer,
      DatabaseWatch watch)
      throws DatabaseException {
    MembershipLock membership = new MembershipLock(factory, address, mark, renewer, watch);
    membership.refresh();
    membership.followLogin();
    return membership;
  }

  /** Sets what a refresh runs before calls can reach another database, as after a failover. */
  public void beforeSwitch(Runnable action) {
    beforeSwitch = action;
  }

  /** Requests that the next refresh tell the other servers to check for work. Does not block. */
  public void notifyOthers() {
    notifyRequested.set(true);
  }

  /**
   * Returns whether a notification has arrived, or may have been missed, since the previous call.
   */
  public boolean pollNotification() {
    return notified.getAndSet(false);
  }

  /** Returns whether another server holds the lock, which this one may have lost with its lease. */
  public boolean hasOtherServers(Session session) throws SQLException {
    return session.isTrue(HAS_OTHER_HOLDER, backendPid);
  }

  /**
   * Reacquires the lock if the connection was lost or the primary replaced, then sends and receives
   * notifications.
   */
  synchronized void refresh() throws DatabaseException {
    try {
      if (closed) {
        return;
      }
      if (connection != null && factory.primaries().isPrimaryReplaced()) {
        factory.restrictPool(null);
        disconnect();
      }
      if (connection == null
          || !connection.isValid(VALIDATION_TIMEOUT_SECONDS)
          || !lockRelation(connection).equals(lockedRelation)) {
        disconnect();
        boolean rejoining = joinedIdentity != null;
        if (rejoining) {
          factory.primaries().search();
        }
        connection = connectAndLock();
        renewal = renewer.start(connection.unwrap(PgConnection.class));
        if (rejoining) {
          // Notifications may have been missed while disconnected.
          notified.set(true);
        }
      }
      exchangeNotifications(connection);
      Objects.requireNonNull(renewal).postpone();
    } catch (NoPrimaryException e) {
      factory.restrictPool(null);
      throw SqlErrors.connectionFailure(e, address);
    } catch (SQLException e) {
      throw SqlErrors.connectionFailure(e, address);
    }
  }

  /**
   * Moves the lock to a new connection if the login's name has changed. The old connection keeps it
   * meanwhile, so that the epoch stays, and for as long as the new login fails.
   *
   * @return whether the login differs from that at the previous call
   */
  synchronized boolean followLogin() {
    Connection current = connection;
    if (current == null) {
      return false;
    }
    String previous = login;
    String relation = lockedRelation;
    int pid = backendPid;
    try {
      if (current.isClosed()) {
        return false;
      }
      if (!address.resolveUser().equals(current.getMetaData().getUserName())) {
        current = connectAndLock();
        disconnect();
        connection = current;
        renewal = renewer.start(current.unwrap(PgConnection.class));
        LOG.info(
            "The login for the {} has changed from {} to {}.",
            address.location(),
            previous,
            current.getMetaData().getUserName());
        notified.set(true);
      }
      login = current.getMetaData().getUserName();
      loginFailure = Optional.empty();
    } catch (SQLException | DatabaseException e) {
      lockedRelation = relation;
      backendPid = pid;
      loginFailure =
          Optional.of(
              "The login %s cannot use the %s (%s). Correct its name, password or privileges; new connections need it."
                  .formatted(address.user(), address.location(), e.getMessage()));
    }
    return !login.equals(previous);
  }

  /** Returns why the latest {@link #followLogin} has failed. Does not block. */
  Optional<String> loginFailure() {
    return loginFailure;
  }

  /** Lets the watch run its check on the dedicated connection, if that is open. */
  synchronized void lendToWatch() throws DatabaseException {
    try {
      if (connection != null) {
        watch.observe(connection);
      }
    } catch (SQLException e) {
      throw SqlErrors.connectionFailure(e, address);
    }
  }

  private void exchangeNotifications(Connection connection) throws SQLException {
    if (notifyRequested.getAndSet(false)) {
      boolean sent = false;
      try (PreparedStatement notify = connection.prepareStatement("SELECT pg_notify(?, '')")) {
        notify.setString(1, channel);
        notify.execute();
        sent = true;
      } finally {
        if (!sent) {
          notifyRequested.set(true);
        }
      }
    }
    PGConnection session = connection.unwrap(PGConnection.class);
    PGNotification[] notifications = session.getNotifications();
    if (notifications != null) {
      for (PGNotification notification : notifications) {
        if (notification.getPID() != backendPid) {
          notified.set(true);
        }
      }
    }
  }

  private Connection connectAndLock() throws SQLException, DatabaseException {
    Connection candidate = factory.open();
    boolean joined = false;
    try (Statement statement = candidate.createStatement()) {
      candidate.setNetworkTimeout(Runnable::run, NETWORK_TIMEOUT_MILLIS);
      DatabaseIdentity identity = DatabaseIdentity.of(candidate, address);
      if (!identity.equals(joinedIdentity)) {
        // Joining can take long, or fail. The earlier database must not serve meanwhile.
        factory.restrictPool(null);
        beforeSwitch.run();
      }
      watch.prepareToCommit(candidate);
      statement.execute("SET lock_timeout = 3000; " + Migrations.preventUpgrades(address));
      OwnerRole.requireAccess(candidate, address);
      lockedRelation = lockRelation(candidate);
      requireReadable(candidate);
      backendPid = SessionPooling.backendPid(candidate);
      boolean alone = isTrue(statement, "SELECT pg_try_advisory_lock" + LOCK);
      // Blocks while another server holds the exclusive lock to raise the epoch.
      statement.execute("SELECT pg_advisory_lock_shared" + LOCK);
      RecoveryEpoch.raiseIfNeeded(candidate, identity.stored(), alone, mark);
      if (alone) {
        statement.execute("SELECT pg_advisory_unlock" + LOCK);
      }
      statement.execute("LISTEN \"" + channel + "\"");
      factory.restrictPool(identity);
      joinedIdentity = identity;
      joined = true;
      return candidate;
    } finally {
      if (!joined) {
        candidate.close();
      }
    }
  }

  /** Ends the pooled sessions too if the schema has another version, as after a restore. */
  private void requireReadable(Connection candidate) throws SQLException, DatabaseException {
    try {
      Migrations.requireLatest(candidate, address);
    } catch (DatabaseException e) {
      factory.restrictPool(null);
      throw e;
    }
  }

  private static boolean isTrue(Statement statement, String sql) throws SQLException {
    try (ResultSet row = statement.executeQuery(sql)) {
      row.next();
      return row.getBoolean(1);
    }
  }

  /** Returns the OID of the relation that identifies the lock. Fails if the schema is missing. */
  private static String lockRelation(Connection session) throws SQLException {
    return Sql.queryText(session, "SELECT 'recovery_epoch'::text::regclass::oid");
  }

  private void disconnect() {
    if (renewal != null) {
      renewal.stop(Duration.ZERO);
      renewal = null;
    }
    if (connection != null) {
      try {
        connection.close();
      } catch (SQLException e) {
        // PostgreSQL releases the lock when the session ends.
      }
      connection = null;
    }
  }

  /**
   * Releases the lock explicitly, so that a server that joins immediately afterward finds it free.
   */
  @Override
  public synchronized void close() {
    closed = true;
    if (connection != null) {
      try (Statement statement = connection.createStatement()) {
        statement.setQueryTimeout(VALIDATION_TIMEOUT_SECONDS);
        statement.execute("SELECT pg_advisory_unlock_all()");
      } catch (SQLException e) {
        // PostgreSQL releases the lock once it detects that the session has ended.
      }
      disconnect();
    }
  }
}
