package io.stillpoint.postgres.database;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.support.concurrent.Threads;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.postgresql.core.QueryExecutor;
import org.postgresql.core.ResultHandlerBase;
import org.postgresql.jdbc.PgConnection;

/**
 * Renews the {@link SessionLease} of connections that stay in use for seconds, such as a
 * snapshot's, by sending them an empty query. The driver runs that query between the owner's
 * statements. It starts no transaction, takes no snapshot and closes no cursor. Thread-safe.
 */
final class LeaseRenewer implements AutoCloseable {
  private static final String EMPTY_QUERY = "/* renew the lease */";
  private static final int QUERY_FLAGS =
      QueryExecutor.QUERY_SUPPRESS_BEGIN
          | QueryExecutor.QUERY_EXECUTE_AS_SIMPLE
          | QueryExecutor.QUERY_ONESHOT
          | QueryExecutor.QUERY_NO_RESULTS;

  private final Duration interval;
  private final Set<Renewal> renewals = ConcurrentHashMap.newKeySet();
  private final ScheduledExecutorService timer;

  /** Has up to a thread for each connection, because a query waits for a running statement. */
  private final ExecutorService senders;

  LeaseRenewer(String instance, SessionLease lease) {
    interval = lease.renewalInterval();
    String name = "stillpoint-postgres-leases-" + instance;
    timer = Threads.scheduler(name, 1);
    senders = Executors.newCachedThreadPool(Threads.factory(name + "-send"));
    long tick = interval.toMillis() / 4;
    var _ =
        timer.scheduleWithFixedDelay(
            () -> renewals.forEach(Renewal::sendIfDue), tick, tick, TimeUnit.MILLISECONDS);
  }

  /** Renews a connection's lease until the caller stops the result. */
  Renewal start(PgConnection connection) {
    Renewal renewal = new Renewal(connection);
    renewals.add(renewal);
    return renewal;
  }

  @Override
  public void close() {
    timer.shutdownNow();
    senders.shutdownNow();
  }

  /** The repeated renewal of one connection's lease. */
  final class Renewal {
    private final PgConnection connection;

    /** Taken while a query is in flight, and for good by {@link #stop}. */
    private final Semaphore turn = new Semaphore(1);

    private volatile Deadline due = Deadline.after(interval);

    private Renewal(PgConnection connection) {
      this.connection = connection;
    }

    /** Postpones the next query, because the connection has just been used. */
    void postpone() {
      due = Deadline.after(interval);
    }

    /**
     * Stops renewing. Call it once.
     *
     * @return false if a query is still in flight after the timeout, and blocks the connection
     */
    boolean stop(Duration timeout) {
      renewals.remove(this);
      try {
        return turn.tryAcquire() || turn.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return false;
      }
    }

    private void sendIfDue() {
      if (due.hasPassed() && turn.tryAcquire()) {
        senders.execute(this::send);
      }
    }

    private void send() {
      QueryExecutor driver = connection.getQueryExecutor();
      try {
        driver.execute(
            driver.createSimpleQuery(EMPTY_QUERY),
            null,
            new AbortOnError(driver),
            0,
            0,
            QUERY_FLAGS);
        postpone();
      } catch (SQLException e) {
        // The owner's next statement reports the lost connection.
        renewals.remove(this);
      } finally {
        turn.release();
      }
    }
  }

  /**
   * Closes the connection before its owner can use it again. An error, such as a cancellation, has
   * aborted the transaction, and the owner's COMMIT would roll back without saying so.
   */
  private static final class AbortOnError extends ResultHandlerBase {
    private final QueryExecutor driver;

    AbortOnError(QueryExecutor driver) {
      this.driver = driver;
    }

    @Override
    public void handleWarning(SQLWarning warning) {}

    @Override
    public void handleError(SQLException error) {
      super.handleError(error);
      driver.abort();
    }
  }
}
