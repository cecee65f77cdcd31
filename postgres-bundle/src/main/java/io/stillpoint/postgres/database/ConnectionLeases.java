package io.stillpoint.postgres.database;

import com.zaxxer.hikari.HikariDataSource;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.support.concurrent.CallWatchdog;
import io.stillpoint.support.concurrent.CallWatchdog.Call;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.postgresql.jdbc.PgConnection;

/**
 * Lends pooled connections to calls in arrival order and enforces each call's deadline. Calls wait
 * here rather than in HikariCP, which has one timeout for all callers and cannot wake them on an
 * abort.
 */
final class ConnectionLeases implements AutoCloseable {
  /**
   * HikariCP's timeout. It only has to cover connecting, because callers wait for capacity here
   * first.
   */
  static final long CONNECT_TIMEOUT_MILLIS = 500;

  /** Enough semaphore permits to wake every waiting caller on an abort. */
  private static final int ALL_WAITERS = 1_000_000;

  private final String instance;
  private final HikariDataSource pool;
  private final RecentRefusals refusals;
  private final LeaseRenewer renewer;
  private final Semaphore free;
  private final CallWatchdog watchdog;
  private volatile @Nullable String abortReason;

  ConnectionLeases(
      String instance,
      HikariDataSource pool,
      int connections,
      RecentRefusals refusals,
      LeaseRenewer renewer) {
    this.refusals = refusals;
    this.renewer = renewer;
    this.instance = instance;
    this.pool = pool;
    free = new Semaphore(connections, true);
    watchdog = new CallWatchdog("stillpoint-postgres-deadlines-" + instance);
  }

  /** Exclusive use of a connection until closed. */
  final class Lease implements AutoCloseable {
    private final Connection connection;
    private final Call call;
    private final LeaseRenewer.Renewal renewal;

    private Lease(Connection connection, Call call, LeaseRenewer.Renewal renewal) {
      this.connection = connection;
      this.call = call;
      this.renewal = renewal;
    }

    Session session() {
      return new Session(connection, call);
    }

    Call call() {
      return call;
    }

    /** Rolls back any open transaction and returns the connection to the pool. */
    @Override
    public void close() {
      if (!renewal.stop(call.isKilled() ? Duration.ZERO : CallWatchdog.GRACE_PERIOD)) {
        call.kill();
      }
      rollback();
      call.end();

      try {
        if (call.isKilled()) {
          // Killing is asynchronous, so the pool might still consider the connection healthy.
          pool.evictConnection(connection);
        } else if (connection.isClosed() || connection.unwrap(PgConnection.class).isClosed()) {
          // The database or the network ended it, so the others are probably dead too.
          pool.getHikariPoolMXBean().softEvictConnections();
        }
        connection.close();
      } catch (SQLException e) {
        // The pool has discarded the connection. This does not affect the call's outcome.
      } catch (RuntimeException e) {
        if (abortReason == null && !call.isKilled()) {
          throw e;
        }
        // The pool has evicted the connection or was closed, and then fails to reset it.
      } finally {
        free.release();
      }
    }

    /**
     * Rolls back with a timeout. The pool's own rollback would wait forever on an unresponsive
     * database.
     */
    private void rollback() {
      if (call.isKilled()) {
        return;
      }
      Future<?> timeout = null;
      try {
        if (!connection.getAutoCommit()) {
          timeout = call.killAfter(CallWatchdog.GRACE_PERIOD, () -> {});
          connection.rollback();
        }
      } catch (SQLException e) {
        // The connection is lost, so PostgreSQL rolls the transaction back.
      } finally {
        if (timeout != null) {
          timeout.cancel(false);
        }
      }
    }
  }

  /**
   * Borrows a connection.
   *
   * @throws TransientException if none is free by the deadline, the database is unreachable, or the
   *     instance is out of service
   */
  Lease acquire(Deadline deadline) throws SQLException {
    checkCanProceed(deadline);
    try {
      if (!free.tryAcquire(deadline.remainingNanos(), TimeUnit.NANOSECONDS)) {
        throw timedOut("no connection was free by the call's deadline");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new TransientException(
          "Instance '" + instance + "': interrupted while waiting for a connection", e);
    }
    Connection connection = null;
    boolean lent = false;
    try {
      connection = connect(deadline);
      PgConnection physical = connection.unwrap(PgConnection.class);
      Call call =
          watchdog.watch(deadline, physical::cancelQuery, () -> ConnectionFactory.abort(physical));
      lent = true;
      return new Lease(connection, call, renewer.start(physical));
    } finally {
      if (!lent) {
        try {
          if (connection != null) {
            connection.close();
          }
        } finally {
          free.release();
        }
      }
    }
  }

  private Connection connect(Deadline deadline) throws SQLException {
    while (true) {
      checkCanProceed(deadline);
      try {
        Connection connection = pool.getConnection();
        if (!connection.unwrap(PgConnection.class).isClosed()) {
          return connection;
        }
        // It was aborted after a failover. A write on it would have an unknown outcome.
        pool.evictConnection(connection);
      } catch (SQLTransientConnectionException e) {
        // At the database's limit the pool cannot grow, but calls can take turns on what it has.
        boolean canShare =
            Refusal.CONNECTION_LIMIT.matches(e)
                && pool.getHikariPoolMXBean().getTotalConnections() > 0;
        if ((e.getCause() != null && !canShare) || deadline.hasPassed()) {
          refusals.record(e);
          throw new TransientException(
              "Instance '"
                  + instance
                  + "': the database is unreachable ("
                  + (e.getCause() == null ? e.getMessage() : e.getCause().getMessage())
                  + ")",
              e);
        }
      } catch (SQLException e) {
        throw new TransientException(
            abortReason != null ? abortMessage() : "Instance '" + instance + "': " + e.getMessage(),
            e);
      }
    }
  }

  private void checkCanProceed(Deadline deadline) {
    if (abortReason != null) {
      throw new TransientException(abortMessage());
    }
    if (deadline.hasPassed()) {
      throw timedOut("the deadline expired before the call started");
    }
  }

  private TransientException timedOut(String reason) {
    return new TransientException("Instance '" + instance + "': " + reason);
  }

  boolean isAborted() {
    return abortReason != null;
  }

  String abortMessage() {
    return "Instance '" + instance + "' is unavailable: " + abortReason;
  }

  /** Kills all borrowed connections and rejects waiting and future callers. Does not block. */
  void abort(String reason) {
    if (abortReason == null) {
      abortReason = reason;
      free.release(ALL_WAITERS);
      watchdog.abort();
    }
  }

  int freeConnections() {
    return abortReason != null ? 0 : free.availablePermits();
  }

  int waitingCalls() {
    return free.getQueueLength();
  }

  @Override
  public void close() {
    watchdog.close();
  }
}
