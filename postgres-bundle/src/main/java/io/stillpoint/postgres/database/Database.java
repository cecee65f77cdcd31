package io.stillpoint.postgres.database;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.stillpoint.api.coordination.EpochMark;
import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Gauge;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;

/**
 * One database and its pool of connections. Calls come from any thread, wait at most until their
 * deadline for a connection, and are cancelled there when it passes. The pool heals itself: after
 * an outage the next calls find new connections.
 */
public final class Database implements AutoCloseable {
  /**
   * What is done on a connection; perhaps again, so it must not keep anything from a failed run.
   */
  @FunctionalInterface
  public interface Work<T> {
    /** Refusals are thrown as they are, after a rollback. */
    T run(Session session) throws SQLException;
  }

  private record Refusal(String remedy, long nanos) {}

  private static final int OLDEST_SERVER = 14;

  /** How long a refusal is told of: some writes may go through while others do not. */
  private static final long TOLD_NANOS = Duration.ofMinutes(1).toNanos();

  private static final Duration PROBE = Duration.ofSeconds(2);

  /** How often a call is begun anew after it lost its connection; by then the others are new. */
  private static final int ATTEMPTS = 3;

  private final String instance;
  private final HikariDataSource pool;
  private final Leases leases;
  private final Presence presence;

  /** Why writes were refused last, if that is to be mended at the database; or null. */
  private volatile Refusal refusal;

  /** What kept calls from going through at the last look; null if nothing did. */
  private DatabaseException outage;

  private Database(String instance, HikariDataSource pool, int connections, Presence presence) {
    this.instance = instance;
    this.pool = pool;
    this.presence = presence;
    leases = new Leases(instance, pool, connections);
  }

  /** Opens a database without a mark outside it; what was issued before a restore may go on. */
  public static Database open(String instance, Address address, int connections)
      throws DatabaseException {
    return open(instance, address, connections, null);
  }

  /**
   * Reaches a database, brings its schema up, joins those that have it open and opens the pool.
   *
   * @param mark the highest epoch that was issued, kept outside the database; null for none
   * @throws DatabaseException if it is not reached, or cannot be used as it is
   */
  public static Database open(String instance, Address address, int connections, EpochMark mark)
      throws DatabaseException {
    Sessions sessions = new Sessions(instance, address);
    try (Connection connection = sessions.open()) {
      requireUsable(connection, address);
      Migrations.apply(connection, address);
    } catch (SQLException e) {
      throw Failures.notReached(e, address);
    }
    HikariConfig config = new HikariConfig();
    config.setDataSource(sessions);
    config.setPoolName("stillpoint-postgres-" + instance);
    config.setMaximumPoolSize(connections);
    config.setInitializationFailTimeout(-1);
    config.setConnectionTimeout(Leases.CONNECT_MILLIS);
    config.setValidationTimeout(Leases.CONNECT_MILLIS);
    Presence presence = Presence.join(sessions, address, mark);
    return new Database(instance, new HikariDataSource(config), connections, presence);
  }

  private static void requireUsable(Connection connection, Address address)
      throws SQLException, DatabaseException {
    if (connection.getMetaData().getDatabaseMajorVersion() < OLDEST_SERVER) {
      throw new DatabaseException(
          "The "
              + address.place()
              + " is on PostgreSQL "
              + connection.getMetaData().getDatabaseProductVersion()
              + "; "
              + OLDEST_SERVER
              + " is the oldest that works: upgrade it.",
          false,
          null);
    }
    String encoding = text(connection, "SHOW server_encoding");
    if (!encoding.equals("UTF8")) {
      throw new DatabaseException(
          "The " + address.place() + " is encoded in " + encoding + ": use one in UTF8.",
          false,
          null);
    }
    DatabaseIdentity.requirePrimary(connection, address);
  }

  private static String text(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(sql)) {
      rows.next();
      return rows.getString(1);
    }
  }

  /** The instance's name. */
  public String instance() {
    return instance;
  }

  /**
   * Runs a read of one statement, and so of one instant; again if its connection was lost.
   *
   * @throws UndefinedRelationException if it named a relation that is not there
   */
  public <T> T read(Work<T> work, Deadline deadline) {
    for (int attempt = 1; ; attempt++) {
      try (Leases.Lease lease = leases.take(deadline)) {
        return work.run(lease.session());
      } catch (SQLException e) {
        if (!isAgain(e, attempt, deadline)) {
          throw failure(e);
        }
      }
    }
  }

  /**
   * Runs statements in one transaction, with a new snapshot for each (READ COMMITTED); again where
   * PostgreSQL undid it for another transaction's sake, or the connection was lost before COMMIT
   * was sent.
   *
   * @throws UndefinedRelationException if it named a relation that is not there
   */
  public <T> Written<T> submit(Work<T> work, Deadline deadline) {
    for (int attempt = 1; ; attempt++) {
      try (Leases.Lease lease = leases.take(deadline)) {
        Session session = lease.session();
        session.begin();
        return complete(session, work);
      } catch (TransientException e) {
        return new Written.NotApplied<>(e.getMessage());
      } catch (SQLException e) {
        if (!isAgain(e, attempt, deadline)) {
          return notApplied(e);
        }
      }
    }
  }

  /**
   * Runs the last statements of a transaction that a held connection has open, and ends it.
   *
   * @throws UndefinedRelationException if it named a relation that is not there
   */
  public <T> Written<T> submit(Held held, Work<T> work) {
    try {
      return complete(held.session(), work);
    } catch (SQLException e) {
      evictIfLost(e);
      return notApplied(e);
    }
  }

  /**
   * Runs statements of a transaction, and commits it or discards it.
   *
   * @throws SQLException if it surely is not committed
   */
  private <T> Written<T> complete(Session session, Work<T> work) throws SQLException {
    T result = work.run(session);
    if (session.isDiscarded()) {
      session.rollback();
      return new Written.Done<>(result);
    }
    try {
      session.commit();
      return new Written.Done<>(result);
    } catch (SQLException e) {
      if (!Failures.leavesCommitUnknown(e)) {
        throw e;
      }
      evictIfLost(e);
      return new Written.Unknown<>(sentence(e));
    }
  }

  /**
   * Runs one statement that is a transaction by itself.
   *
   * @throws UndefinedRelationException if it named a relation that is not there
   */
  public <T> Written<T> submitOne(Work<T> statement, Deadline deadline) {
    if (presence.hasStandbys()) {
      // Cancelled while it waits for a standby, it would answer as if it had been copied there. A
      // COMMIT of its own is not cancelled.
      return submit(statement, deadline);
    }
    for (int attempt = 1; ; attempt++) {
      Leases.Lease taken;
      try {
        taken = leases.take(deadline);
      } catch (TransientException e) {
        return new Written.NotApplied<>(e.getMessage());
      } catch (SQLException e) {
        return notApplied(e);
      }
      try (Leases.Lease lease = taken) {
        return new Written.Done<>(statement.run(lease.session()));
      } catch (SQLException e) {
        if (Failures.leavesCommitUnknown(e)) {
          evictIfLost(e);
          return new Written.Unknown<>(sentence(e));
        }
        if (!isAgain(e, attempt, deadline)) {
          return notApplied(e);
        }
      }
    }
  }

  /**
   * Takes a connection for longer than a call.
   *
   * @param deadline what is done on it is cancelled then, unless {@link Held#untime} came first
   * @throws TransientException if none was free by the deadline, or the instance left service
   */
  public Held hold(Deadline deadline) {
    try {
      return new Held(leases.take(deadline));
    } catch (SQLException e) {
      throw failure(e);
    }
  }

  /** What an error of a held connection's means; for its user to throw. */
  public RuntimeException failure(SQLException e) {
    if (Failures.isUndefinedRelation(e)) {
      return new UndefinedRelationException(e);
    }
    return Failures.isTransient(e)
        ? new TransientException(sentence(e), e)
        : new InternalException(sentence(e), e);
  }

  /** A change whose caller has no use for how it failed, only for the error. */
  public <T> T change(Work<T> work, Deadline deadline) {
    return result(submit(work, deadline));
  }

  /** The same for one statement that is a transaction by itself. */
  public <T> T changeOne(Work<T> statement, Deadline deadline) {
    return result(submitOne(statement, deadline));
  }

  private static <T> T result(Written<T> written) {
    if (written instanceof Written.Done<T> done) {
      return done.result();
    }
    if (written instanceof Written.NotApplied<T> not) {
      throw new TransientException(not.reason());
    }
    throw new OutcomeUnknownException(((Written.Unknown<T>) written).reason());
  }

  /**
   * Whether what failed, and has left nothing behind, may be tried again: it was undone for another
   * transaction's sake, or its connection was lost, and there is time.
   *
   * @param attempt how many there were
   */
  public boolean isAgain(SQLException e, int attempt, Deadline deadline) {
    evictIfLost(e);
    boolean again = Failures.isRetried(e) || (Failures.isConnectionLost(e) && attempt < ATTEMPTS);
    return again && !deadline.hasPassed() && !leases.isAborted();
  }

  /** Where one connection was lost the others of the pool may be dead too: they are replaced. */
  private void evictIfLost(SQLException e) {
    if (Failures.isConnectionLost(e)) {
      pool.getHikariPoolMXBean().softEvictConnections();
    }
  }

  private <T> Written<T> notApplied(SQLException e) {
    String remedy = Failures.remedy(e);
    if (remedy != null) {
      refusal = new Refusal(remedy, System.nanoTime());
    }
    if (Failures.isTransient(e)) {
      return new Written.NotApplied<>(sentence(e));
    }
    throw failure(e);
  }

  /** An error in a sentence; after an abort, the abort's reason. */
  public String sentence(SQLException e) {
    return leases.isAborted()
        ? leases.whyAborted()
        : "Instance '"
            + instance
            + "': the database answered "
            + e.getMessage()
            + " ("
            + e.getSQLState()
            + ")";
  }

  /**
   * How busy the pool is.
   *
   * @param prefix what the numbers' names begin with
   */
  public List<Gauge> numbers(String prefix) {
    return List.of(
        new Gauge(
            prefix + "free_connections",
            leases.freeConnections(),
            "connections to the database that no call has"),
        new Gauge(
            prefix + "waiting_calls",
            leases.waiting(),
            "calls that wait for a connection to the database"));
  }

  /**
   * Why writes were refused within the last minute, and what to do, where that is up to whoever
   * runs the database; null if none was.
   */
  public String refusal() {
    Refusal last = refusal;
    return last == null || System.nanoTime() - last.nanos() > TOLD_NANOS ? null : last.remedy();
  }

  /** This server among those that have the database open. */
  public Presence presence() {
    return presence;
  }

  /**
   * Joins again those that have the database open, if the session that says so was lost, and looks
   * whether calls can go through if that does not succeed, or did not before: the pool takes up to
   * 10 s longer to find a database that is back. For the instance's own thread, now and then; may
   * take some seconds.
   *
   * @return why they cannot; null if they can
   */
  public DatabaseException outage() {
    try {
      presence.keep();
    } catch (DatabaseException e) {
      outage = e;
    }
    if (outage != null && answers(outage)) {
      outage = null;
    }
    return outage;
  }

  /**
   * Whether calls have answers although the session that was just tried for has none: the server
   * may take no more sessions.
   */
  private boolean answers(DatabaseException refusal) {
    try {
      return read(
          session -> {
            session.execute("SELECT 1");
            return true;
          },
          Deadline.after(PROBE));
    } catch (StorageException e) {
      // While calls have every connection, what was refused has to tell.
      return leases.freeConnections() == 0
          && !(refusal.getCause() instanceof SQLException cause
              && Failures.isConnectionLost(cause));
    }
  }

  /** Ends every call within a second, as transient or unknown, and refuses later ones. */
  public void abort(String reason) {
    leases.abort(reason);
  }

  /** Aborts, and closes every connection. May take some seconds if the database hangs. */
  @Override
  public void close() {
    leases.abort("it left service");
    pool.close();
    leases.close();
    presence.close();
  }
}
