package io.stillpoint.postgres.database;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Gauge;
import io.stillpoint.support.concurrent.Failures;
import io.stillpoint.support.concurrent.Retry;
import io.stillpoint.support.coordination.EpochMark;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Runs reads and transactions on one database through a connection pool, with deadlines and
 * retries.
 *
 * <p>Calls may come from any thread. A call waits for a connection until its deadline, at which
 * point any running statement is canceled. After an outage the pool reconnects automatically.
 */
public final class Database implements AutoCloseable {
  /**
   * Statements to run on a connection. They may be retried, so a failed run must leave no state
   * behind.
   */
  @FunctionalInterface
  public interface Work<T> {
    /**
     * Runs the statements. A runtime exception rolls back the transaction and reaches the caller
     * unchanged.
     */
    T run(Session session) throws SQLException;
  }

  /** Like {@link Work}, without a result. */
  @FunctionalInterface
  public interface VoidWork {
    /** Runs the statements, as {@link Work#run} does. */
    void run(Session session) throws SQLException;
  }

  private static final int MIN_IDLE_CONNECTIONS = 1;

  /** How long a surplus connection may be unused. HikariCP checks every 30 s. */
  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(20);

  private static final Duration READ_ONLY_RECONNECT_INTERVAL = Duration.ofSeconds(3);

  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

  /** The attempt limit for a call that loses its connection. */
  private static final int MAX_ATTEMPTS = 3;

  private final String instance;
  private final HikariDataSource pool;
  private final ConnectionLeases leases;
  private final MembershipLock membership;
  private final PrimaryFinder primaries;
  private final DatabaseWatch watch;
  private final LeaseRenewer renewer;
  private final Retry retry = Retry.when(this::allowsRetry);
  private final RecentRefusals refusals = new RecentRefusals();
  private Deadline nextReconnect = Deadline.after(Duration.ZERO);

  /** The result of the latest health check: null if the database was available. */
  private @Nullable DatabaseException outage;

  private Database(
      String instance,
      HikariDataSource pool,
      int connections,
      MembershipLock membership,
      PrimaryFinder primaries,
      DatabaseWatch watch,
      LeaseRenewer renewer) {
    this.instance = instance;
    this.pool = pool;
    this.membership = membership;
    leases = new ConnectionLeases(instance, pool, connections, refusals, renewer);
    this.primaries = primaries;
    this.watch = watch;
    this.renewer = renewer;
  }

  /**
   * Connects to a database, creates a missing schema, takes the membership lock and opens the pool.
   *
   * @param mark the record, outside the database, of the highest epoch issued. If it is null,
   *     tokens issued before a restore may remain valid.
   * @param primary the record, outside the database, by which a former primary is refused
   * @param gate decides whether an older schema is migrated
   * @throws DatabaseException if the database is unreachable or unusable
   */
  public static Database open(
      String instance,
      Address address,
      int connections,
      @Nullable EpochMark mark,
      PrimaryMark primary,
      UpgradeGate gate)
      throws DatabaseException {
    DatabaseWatch watch = new DatabaseWatch(address);
    ConnectionFactory factory = DatabaseSetup.prepare(instance, address, primary, watch, gate);
    HikariConfig config = new HikariConfig();
    config.setDataSource(factory);
    config.setPoolName("stillpoint-postgres-" + instance);
    config.setMaximumPoolSize(connections);
    config.setMinimumIdle(MIN_IDLE_CONNECTIONS);
    config.setIdleTimeout(IDLE_TIMEOUT.toMillis());
    config.setKeepaliveTime(ConnectionFactory.POOL_KEEPALIVE.toMillis());
    config.setInitializationFailTimeout(-1);
    config.setConnectionTimeout(ConnectionLeases.CONNECT_TIMEOUT_MILLIS);
    config.setValidationTimeout(ConnectionLeases.CONNECT_TIMEOUT_MILLIS);
    LeaseRenewer renewer = new LeaseRenewer(instance, address.lease());
    try {
      MembershipLock membership = MembershipLock.join(factory, address, mark, renewer, watch);
      return new Database(
          instance,
          new HikariDataSource(config),
          connections,
          membership,
          factory.primaries(),
          watch,
          renewer);
    } catch (DatabaseException | RuntimeException e) {
      renewer.close();
      throw e;
    }
  }

  /**
   * Runs a read in auto-commit mode, retrying if the connection is lost. Use a single statement for
   * a consistent result.
   *
   * @throws UndefinedRelationException if the statement refers to a missing relation
   */
  public <T> T read(Work<T> work, Deadline deadline) {
    try {
      return retry.call(
          deadline,
          () -> {
            try (ConnectionLeases.Lease lease = leases.acquire(deadline)) {
              return work.run(lease.session());
            }
          });
    } catch (SQLException e) {
      throw translate(e);
    }
  }

  /**
   * Runs work in a READ COMMITTED transaction. Retries after a conflict, or if the connection is
   * lost before COMMIT is sent.
   *
   * @throws UndefinedRelationException if a statement refers to a missing relation
   */
  public <T> WriteOutcome<T> submit(Work<T> work, Deadline deadline) {
    try {
      return retry.call(
          deadline,
          () -> {
            try (ConnectionLeases.Lease lease = leases.acquire(deadline)) {
              Session session = lease.session();
              session.begin();
              return complete(session, work);
            }
          });
    } catch (TransientException e) {
      return new WriteOutcome.NotApplied<>(Failures.message(e));
    } catch (SQLException e) {
      return notApplied(e);
    }
  }

  /**
   * Runs work in a pinned connection's open transaction and ends the transaction. Does not retry.
   *
   * @throws UndefinedRelationException if a statement refers to a missing relation
   */
  public <T> WriteOutcome<T> submit(PinnedConnection connection, Work<T> work) {
    try {
      return complete(connection.session(), work);
    } catch (SQLException e) {
      return notApplied(e);
    }
  }

  /**
   * Runs the work and commits, or rolls back if the work requested it.
   *
   * @throws SQLException if the transaction definitely did not commit
   */
  private <T> WriteOutcome<T> complete(Session session, Work<T> work) throws SQLException {
    if (watch.isReplicationStalled()) {
      return stalled();
    }
    if (!hasStandbys()) {
      // A pipelined COMMIT can be canceled; see submitOne.
      session.allowPipelinedCommit();
    }
    try {
      T result = work.run(session);
      if (session.isRollbackOnly()) {
        session.rollback();
      } else {
        session.commit();
      }
      return new WriteOutcome.Completed<>(result);
    } catch (SQLException e) {
      if (!session.isCommitSent() || !SqlErrors.leavesCommitUnknown(e)) {
        throw e;
      }
      return unknown(e);
    }
  }

  /**
   * Runs one statement as its own transaction, saving the round trip for COMMIT where that is safe.
   *
   * @throws UndefinedRelationException if the statement refers to a missing relation
   */
  public <T> WriteOutcome<T> submitOne(Work<T> statement, Deadline deadline) {
    if (hasStandbys()) {
      // An auto-commit statement that is canceled while waiting for a synchronous standby reports
      // success without being replicated. Use an explicit COMMIT, which is never canceled.
      return submit(statement, deadline);
    }
    try {
      return retry.call(deadline, () -> autoCommit(statement, deadline));
    } catch (SQLException e) {
      return notApplied(e);
    }
  }

  /**
   * Runs a statement once, in auto-commit mode.
   *
   * @throws SQLException if the statement definitely did not commit
   */
  private <T> WriteOutcome<T> autoCommit(Work<T> statement, Deadline deadline) throws SQLException {
    ConnectionLeases.Lease taken;
    try {
      taken = leases.acquire(deadline);
    } catch (TransientException e) {
      return new WriteOutcome.NotApplied<>(Failures.message(e));
    } catch (SQLException e) {
      return notApplied(e);
    }
    try (ConnectionLeases.Lease lease = taken) {
      return new WriteOutcome.Completed<>(statement.run(lease.session()));
    } catch (SQLException e) {
      if (SqlErrors.leavesCommitUnknown(e)) {
        return unknown(e);
      }
      throw e;
    }
  }

  /**
   * Borrows a connection for use across several calls. The caller must close it.
   *
   * @param deadline when to cancel work on the connection, unless {@link
   *     PinnedConnection#clearDeadline} is called first
   * @throws TransientException if no connection is free by the deadline, or the instance is out of
   *     service
   */
  public PinnedConnection pin(Deadline deadline) {
    try {
      return new PinnedConnection(leases.acquire(deadline));
    } catch (SQLException e) {
      throw translate(e);
    }
  }

  /** Translates a driver exception into the exception that the caller should throw. */
  public RuntimeException translate(SQLException e) {
    if (SqlErrors.isUndefinedRelation(e) && !SqlErrors.isSchemaIncomplete(e)) {
      return new UndefinedRelationException(e);
    }
    return SqlErrors.isTransient(e)
        ? new TransientException(errorMessage(e), e)
        : new InternalException(errorMessage(e), e);
  }

  /**
   * Runs work in a transaction and returns its result.
   *
   * @throws TransientException if the transaction was not applied
   * @throws OutcomeUnknownException if the transaction may have committed
   */
  public <T> T write(Work<T> work, Deadline deadline) {
    return resultOrThrow(submit(work, deadline));
  }

  /** Like {@link #write}, without a result. */
  public void writeVoid(VoidWork work, Deadline deadline) {
    write(session -> toVoid(work, session), deadline);
  }

  private static Void toVoid(VoidWork work, Session session) throws SQLException {
    work.run(session);
    return null;
  }

  /** Runs one statement as its own transaction, reporting failures as {@link #write} does. */
  public <T> T writeOne(Work<T> statement, Deadline deadline) {
    return resultOrThrow(submitOne(statement, deadline));
  }

  private static <T> T resultOrThrow(WriteOutcome<T> outcome) {
    if (outcome instanceof WriteOutcome.Completed<T> done) {
      return done.result();
    }
    if (outcome instanceof WriteOutcome.NotApplied<T> notApplied) {
      throw new TransientException(notApplied.reason());
    }
    throw new OutcomeUnknownException(((WriteOutcome.Unknown<T>) outcome).reason());
  }

  /**
   * Returns whether to retry an attempt that had no effect. Conflicts are retried until the
   * deadline, and lost connections a limited number of times.
   *
   * @param attempts the number of attempts so far
   */
  public boolean allowsRetry(Exception failure, int attempts) {
    if (!(failure instanceof SQLException e)) {
      return false;
    }
    // While REINDEX CONCURRENTLY swaps two indexes, an upsert can violate the one that it does not
    // check.
    boolean momentary = SqlErrors.isConnectionLost(e) || SqlErrors.isUniqueViolation(e);
    boolean retryable = SqlErrors.isConflict(e) || (momentary && attempts < MAX_ATTEMPTS);
    return retryable && !leases.isAborted();
  }

  private <T> WriteOutcome<T> stalled() {
    return new WriteOutcome.NotApplied<>(
        "Instance '" + instance + "': " + Replication.STALL_AND_REMEDY);
  }

  private <T> WriteOutcome<T> unknown(SQLException e) {
    refusals.record(e);
    return new WriteOutcome.Unknown<>(errorMessage(e));
  }

  private <T> WriteOutcome<T> notApplied(SQLException e) {
    refusals.record(e);
    if (SqlErrors.isTransient(e)) {
      return new WriteOutcome.NotApplied<>(errorMessage(e));
    }
    throw translate(e);
  }

  /**
   * Returns an error message for the exception, or the abort reason if the instance was aborted.
   */
  public String errorMessage(SQLException e) {
    return leases.isAborted()
        ? leases.abortMessage()
        : "Instance '" + instance + "': " + SqlErrors.describe(e);
  }

  /**
   * Returns gauges of the connection pool.
   *
   * @param prefix the prefix of the gauge names, such as {@code catalog_}; may be empty
   */
  public List<Gauge> gauges(String prefix) {
    return List.of(
        new Gauge(
            prefix + "free_connections",
            leases.freeConnections(),
            "Free " + prefix.replace('_', ' ') + "connections"),
        new Gauge(
            prefix + "waiting_calls",
            leases.waitingCalls(),
            "Calls waiting for a " + prefix.replace('_', ' ') + "connection"));
  }

  /** Returns a status message if the database is refusing work for a reason such as a full disk. */
  public Optional<String> refusal() {
    return watch.isReplicationStalled()
        ? Optional.of("The database cannot take writes: " + Replication.STALL_AND_REMEDY + ".")
        : refusals.latest().map(Refusal::message);
  }

  /** Describes the primary that this server last connected to. */
  public String primary() {
    return primaries.describe();
  }

  boolean hasStandbys() {
    return watch.hasStandbys();
  }

  /** Returns the locks for which calls must not wait. Does not block. */
  public LongLocks longLocks() {
    return watch.longLocks();
  }

  /** Returns the number of sessions that block requests. Does not block. */
  public int blockingSessions() {
    return watch.blockingSessions();
  }

  /** Returns what the latest checks have found that needs an operator. Does not block. */
  public List<String> warnings() {
    List<String> warnings = new ArrayList<>(watch.warnings());
    warnings.addAll(primaries.warnings());
    membership.loginFailure().ifPresent(warnings::add);
    return warnings;
  }

  /** Returns this server's membership among the servers that use the database. */
  public MembershipLock membership() {
    return membership;
  }

  /**
   * Refreshes the membership lock and checks whether the database is available. After a failure it
   * also probes the pool, which can take up to 10 s longer to reconnect. Only the instance's thread
   * may call this method, which can block for several seconds.
   *
   * @return the cause of the outage, or null if the database is available
   */
  public @Nullable DatabaseException checkOutage() {
    replaceReadOnlySessions();
    try {
      if (membership.followLogin()) {
        // The former login may lose its privileges.
        pool.getHikariPoolMXBean().softEvictConnections();
      }
      membership.refresh();
      membership.lendToWatch();
    } catch (DatabaseException e) {
      outage = e;
      watch.forgetSessions(e);
      if (e.isSchemaMissing()) {
        return e;
      }
    }
    if (outage != null && isPoolUsable(outage)) {
      outage = null;
    }
    return refusals.explain(outage);
  }

  /** A session that began read-only stays so after the database's or role's default is reset. */
  private void replaceReadOnlySessions() {
    if (refusals.latest().equals(Optional.of(Refusal.READ_ONLY)) && nextReconnect.hasPassed()) {
      pool.getHikariPoolMXBean().softEvictConnections();
      nextReconnect = Deadline.after(READ_ONLY_RECONNECT_INTERVAL);
    }
  }

  /**
   * Returns whether pooled connections work although a new connection failed, as happens when
   * PostgreSQL is at its connection limit.
   */
  private boolean isPoolUsable(DatabaseException connectFailure) {
    try {
      return read(
          session -> {
            session.execute("SELECT 1");
            return true;
          },
          Deadline.after(PROBE_TIMEOUT));
    } catch (StorageException e) {
      // If the pool is exhausted the probe proves nothing, so decide from the connection error.
      return leases.freeConnections() == 0
          && !(connectFailure.getCause() instanceof SQLException cause
              && SqlErrors.isConnectionLost(cause));
    }
  }

  /**
   * Fails running calls within a second, with a transient or unknown outcome, and rejects new
   * calls.
   */
  public void abort(String reason) {
    leases.abort(reason);
  }

  /**
   * Aborts all calls and closes all connections. May block for several seconds if the database is
   * unresponsive.
   */
  @Override
  public void close() {
    leases.abort("it was taken out of service");
    pool.close();
    leases.close();
    membership.close();
    renewer.close();
  }
}
