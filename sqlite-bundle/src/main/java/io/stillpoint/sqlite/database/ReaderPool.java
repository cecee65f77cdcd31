package io.stillpoint.sqlite.database;

import io.stillpoint.api.storage.Deadline;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Pools the read connections and interrupts queries that exceed their deadline. */
final class ReaderPool {
  /** A read that runs on a borrowed connection. */
  interface Query<T> {
    T run(Connection connection) throws SQLException;
  }

  /** A pooled connection and the deadline of its current query. */
  private static final class Reader {
    final Connection connection;
    long deadlineNanos;
    boolean busy;

    Reader(Connection connection) {
      this.connection = connection;
    }

    synchronized void begin(Deadline deadline) {
      busy = true;
      deadlineNanos = deadline.nanoTime();
    }

    synchronized void end() {
      busy = false;
    }

    /** Interrupts the running query if its deadline has passed or {@code force} is set. */
    synchronized void interrupt(boolean force) {
      if (busy && (force || System.nanoTime() - deadlineNanos > 0)) {
        connection.interrupt();
      }
    }
  }

  private final List<Reader> all = new ArrayList<>();
  private final BlockingDeque<Reader> idle = new LinkedBlockingDeque<>();
  private volatile @Nullable String stopReason;

  /** The number of connections closed so far. Used only by the closing thread. */
  private int closed;

  ReaderPool(List<Connection> connections) {
    connections.forEach(connection -> all.add(new Reader(connection)));
    idle.addAll(all);
  }

  /**
   * Runs a query on an idle connection and returns its result.
   *
   * @throws BusyException if no connection became idle before the deadline, or the pool is stopped
   */
  <T> T read(Query<T> query, Deadline deadline) throws SQLException, BusyException {
    Reader reader = borrow(deadline);
    boolean succeeded = false;
    try {
      reader.begin(deadline);
      if (stopReason != null) {
        throw new BusyException(stopReason);
      }
      T result = query.run(reader.connection);
      succeeded = true;
      return result;
    } finally {
      reader.end();
      if (!succeeded) {
        // The query's own ROLLBACK may have been interrupted. This one cannot be.
        reader.connection.rollback();
      }
      // Reuse in LIFO order, which keeps the statement and page caches warm.
      idle.addFirst(reader);
    }
  }

  private Reader borrow(Deadline deadline) throws BusyException {
    Reader reader = idle.poll();
    while (reader == null && stopReason == null && !deadline.hasPassed()) {
      try {
        long wait = Math.min(deadline.remainingNanos(), TimeUnit.MILLISECONDS.toNanos(100));
        reader = idle.poll(wait, TimeUnit.NANOSECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new BusyException("the calling thread was interrupted");
      }
    }
    if (reader == null) {
      throw new BusyException(
          stopReason != null ? stopReason : "all " + all.size() + " readers are busy");
    }
    return reader;
  }

  /**
   * Interrupts expired queries. After {@link #stop} it interrupts all queries, because an interrupt
   * that arrives between two statements is lost. Called several times a second.
   */
  void enforceDeadlines() {
    all.forEach(reader -> reader.interrupt(stopReason != null));
  }

  boolean isStopped() {
    return stopReason != null;
  }

  /** Interrupts all queries and rejects later ones. */
  void stop(String reason) {
    stopReason = reason;
    all.forEach(reader -> reader.interrupt(true));
  }

  /**
   * Closes each connection once it is idle. Can be called again after a timeout.
   *
   * @return whether all connections were closed by the deadline
   */
  boolean close(Deadline deadline) {
    while (closed < all.size()) {
      try {
        Reader reader = idle.poll();
        while (reader == null && !deadline.hasPassed()) {
          enforceDeadlines();
          long wait = Math.min(deadline.remainingNanos(), TimeUnit.MILLISECONDS.toNanos(50));
          reader = idle.poll(wait, TimeUnit.NANOSECONDS);
        }
        if (reader == null) {
          return false;
        }
        reader.connection.close();
        closed++;
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return false;
      }
    }
    return true;
  }

  /** Thrown when a read cannot start. */
  static final class BusyException extends Exception {
    private static final long serialVersionUID = 1L;

    BusyException(String message) {
      super(message);
    }
  }
}
