package io.stillpoint.postgres.snapshot;

import io.stillpoint.api.error.SnapshotExpiredException;
import io.stillpoint.postgres.database.PinnedConnection;
import io.stillpoint.postgres.database.Session;
import io.stillpoint.support.drop.WakeReason;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Owns the transaction, connection and permit of an open snapshot, and releases them together
 * exactly once. One thread reads. Any thread may end the snapshot, which aborts a read in progress.
 */
final class SnapshotTransaction {
  /** A read that runs in the snapshot's transaction. */
  interface Read<T> {
    T run(Session session) throws SQLException;
  }

  /** Like {@link Read}, without a result. */
  interface VoidRead {
    void run(Session session) throws SQLException;
  }

  private final PinnedConnection connection;
  private final Runnable releasePermit;
  private final Consumer<WakeReason> onEnd;
  private final Duration readTimeout;
  private final ReentrantLock readLock = new ReentrantLock();
  private boolean released;
  private volatile @Nullable String endReason;

  /**
   * Takes ownership of the connection and permit.
   *
   * @param onEnd called after both have been released
   * @param readTimeout the limit for each read, in case the database stops responding
   */
  SnapshotTransaction(
      PinnedConnection connection,
      Runnable releasePermit,
      Consumer<WakeReason> onEnd,
      Duration readTimeout) {
    this.connection = connection;
    this.releasePermit = releasePermit;
    this.onEnd = onEnd;
    this.readTimeout = readTimeout;
  }

  /** Returns why the snapshot ended, or null while it is open. */
  @Nullable String endReason() {
    return endReason;
  }

  /**
   * Runs a read. A read that times out ends the snapshot.
   *
   * @throws SnapshotExpiredException if the snapshot has ended
   */
  <T> T read(Read<T> read) throws SQLException {
    readLock.lock();
    try {
      String reason = endReason;
      if (reason != null) {
        throw new SnapshotExpiredException(reason);
      }
      connection.requireOpen();
      Future<?> timeout = connection.killAfter(readTimeout, this::onTimeout);
      try {
        return read.run(connection.session());
      } finally {
        timeout.cancel(false);
      }
    } finally {
      readLock.unlock();
    }
  }

  /** Like {@link #read}, without a result. */
  void readVoid(VoidRead read) throws SQLException {
    read(session -> toVoid(read, session));
  }

  private static Void toVoid(VoidRead read, Session session) throws SQLException {
    read.run(session);
    return null;
  }

  private void onTimeout() {
    if (endReason == null) {
      endReason = "the database did not return a page within " + readTimeout.toSeconds() + " s";
    }
  }

  /**
   * Ends the snapshot and releases its resources before returning. Open cursors report {@code
   * reason}.
   */
  void end(WakeReason wakeReason, String reason) {
    if (endReason == null) {
      endReason = reason;
    }
    if (!readLock.tryLock()) {
      // Another thread is reading and may be blocked on an unresponsive database.
      connection.kill();
      readLock.lock();
    }
    try {
      if (!released) {
        released = true;
        connection.close();
        releasePermit.run();
        onEnd.accept(wakeReason);
      }
    } finally {
      readLock.unlock();
    }
  }
}
