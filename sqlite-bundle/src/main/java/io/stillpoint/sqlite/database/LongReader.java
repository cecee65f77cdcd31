package io.stillpoint.sqlite.database;

import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.error.SnapshotExpiredException;
import io.stillpoint.api.error.StorageException;
import java.sql.SQLException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A dedicated connection for one long read, such as a snapshot or an online copy. The reader ends
 * when its user ends it, on the first error, or when the database stops. If a statement is running
 * at that point, it is interrupted and the connection is released once it returns.
 *
 * <p>Thread-safe; statements run one at a time.
 */
public final class LongReader {
  /** Like {@link Database.Query}, without a result. */
  public interface VoidQuery {
    void run(Connection connection) throws SQLException;
  }

  /** How long {@link #end} waits for an interrupted statement. */
  private static final long END_TIMEOUT_MILLIS = 1_000;

  private final Connection connection;
  private final Consumer<SQLException> onFailure;
  private final Consumer<LongReader> onReleased;
  private final ReentrantLock statementLock = new ReentrantLock();

  /** Prevents an interrupt from racing with the close of the native handle. */
  private final Object handleLock = new Object();

  private final AtomicBoolean released = new AtomicBoolean();
  private volatile @Nullable String endReason;
  private volatile Runnable afterRelease = () -> {};

  LongReader(
      Connection connection, Consumer<SQLException> onFailure, Consumer<LongReader> onReleased) {
    this.connection = connection;
    this.onFailure = onFailure;
    this.onReleased = onReleased;
  }

  /** Sets an action to run once after the connection closes. Call before the first statement. */
  public void afterRelease(Runnable action) {
    afterRelease = Objects.requireNonNull(action, "action");
  }

  /** Returns why the reader ended, or null while it is open. */
  public @Nullable String endReason() {
    return endReason;
  }

  /**
   * Runs a query on the connection. Any error ends the reader.
   *
   * @param subject what is being read, for error messages
   * @throws SnapshotExpiredException if the reader ends before or during the query
   * @throws InternalException if SQLite rejected the query or the data is corrupt
   */
  public <T> T run(String subject, Database.Query<T> query) {
    statementLock.lock();
    try {
      requireOpen(null);
      return query.run(connection);
    } catch (SQLException e) {
      requireOpen(e);
      end("a read failed: " + e.getMessage());
      if (SqliteErrors.isFatal(e)) {
        onFailure.accept(e);
      }
      throw new InternalException(subject + " cannot be read: " + e.getMessage(), e);
    } catch (StorageException e) {
      end("a read failed: " + e.getMessage());
      throw e;
    } catch (RuntimeException e) {
      // Stored data, such as a key, could not be decoded.
      end("a read failed: " + e.getMessage());
      throw new InternalException(subject + " cannot be read: " + e.getMessage(), e);
    } finally {
      statementLock.unlock();
      if (endReason != null) {
        releaseIfIdle();
      }
    }
  }

  /** Like {@link #run}, without a result. */
  public void runVoid(String subject, VoidQuery query) {
    run(subject, borrowed -> toVoid(query, borrowed));
  }

  private static Void toVoid(VoidQuery query, Connection connection) throws SQLException {
    query.run(connection);
    return null;
  }

  private void requireOpen(@Nullable SQLException cause) {
    if (endReason != null) {
      throw new SnapshotExpiredException(endReason, cause);
    }
  }

  /**
   * Ends the reader and waits up to a second to release its resources.
   *
   * @param reason the error message for later reads; the first reason wins
   */
  public void end(String reason) {
    interruptOnce(reason);
    boolean locked = false;
    try {
      locked = statementLock.tryLock(END_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      locked = statementLock.tryLock();
    }
    if (locked) {
      releaseAndUnlock();
    }
  }

  /**
   * Ends the reader without waiting. An interrupted statement releases the resources as it returns.
   */
  void abort(String reason) {
    interruptOnce(reason);
    releaseIfIdle();
  }

  private void interruptOnce(String reason) {
    synchronized (handleLock) {
      if (endReason == null) {
        endReason = reason;
        connection.interrupt();
      }
    }
  }

  private void releaseIfIdle() {
    if (statementLock.tryLock()) {
      releaseAndUnlock();
    }
  }

  private void releaseAndUnlock() {
    try {
      // A higher hold count means that this thread is inside run(), which releases on its way out.
      if (statementLock.getHoldCount() == 1 && released.compareAndSet(false, true)) {
        synchronized (handleLock) {
          connection.rollback();
          connection.close();
        }
        onReleased.accept(this);
        afterRelease.run();
      }
    } finally {
      statementLock.unlock();
    }
  }
}
