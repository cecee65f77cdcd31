package io.stillpoint.sqlite.database;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.sql.SQLException;

/**
 * Checkpoints a large write-ahead log (WAL) in the background, off the commit path.
 *
 * <p>Normally the {@link Writer} checkpoints between transactions while the WAL is small. An open
 * snapshot prevents that and lets the WAL grow. This class then copies the bulk with passive
 * checkpoints on its own connection, which do not block writes. Under load it never fully catches
 * up, and SQLite resets only a fully checkpointed WAL, so it asks the writer to copy the remainder.
 */
final class Checkpointer implements AutoCloseable {
  /**
   * A shorter WAL is left to the writer, whose checkpoint a partial one here would only postpone.
   */
  private static final long MIN_WAL_BYTES = 2 * Writer.CHECKPOINT_BYTES;

  /**
   * The WAL file is not truncated below this size, so that it need not grow again after each reset.
   */
  static final long RETAINED_BYTES = 64L << 20;

  /** The most to truncate at once. Truncating 4 GB in one step delayed a commit by 1.4 s. */
  static final long TRUNCATE_STEP_BYTES = 64L << 20;

  /** A WAL above this size is too large to checkpoint on the writer thread. */
  private static final long LARGE_BYTES = 32L << 20;

  /**
   * The result of a checkpoint.
   *
   * @param walBytes the bytes in the WAL when it started. The file can be longer, because a reset
   *     does not shrink it.
   * @param copied how many of those bytes are now in the database file
   */
  record Progress(long walBytes, long copied) {
    boolean isComplete() {
      return copied == walBytes;
    }

    long remaining() {
      return walBytes - copied;
    }

    boolean isLarge() {
      return walBytes > LARGE_BYTES;
    }
  }

  private final Path walFile;
  private final Connection connection;
  private final Writer writer;

  Checkpointer(Path database, Connection connection, Writer writer) {
    walFile = database.resolveSibling(database.getFileName() + "-wal");
    this.connection = connection;
    this.writer = writer;
  }

  /** Checkpoints if the WAL needs it. Called periodically. */
  void run() throws SQLException {
    long fileBytes = logBytes();
    if (fileBytes < MIN_WAL_BYTES
        || (fileBytes <= RETAINED_BYTES && status(connection).walBytes() < MIN_WAL_BYTES)) {
      return;
    }
    boolean large = passive(connection).isLarge();
    if (large) {
      // A second, shorter pass copies what was written during the first.
      var _ = passive(connection);
    }
    if (large || fileBytes > RETAINED_BYTES) {
      writer.requestCheckpoint(() -> Math.max(RETAINED_BYTES, logBytes() - TRUNCATE_STEP_BYTES));
    }
  }

  /** Returns the size of the WAL file, or 0 if it does not exist. */
  long logBytes() {
    try {
      return Files.size(walFile);
    } catch (IOException e) {
      return 0;
    }
  }

  /** Checkpoints as much as open readers allow, without blocking. */
  static Progress passive(Connection connection) throws SQLException {
    return checkpoint(connection, "PRAGMA wal_checkpoint(PASSIVE)");
  }

  /** Returns the checkpoint state without copying anything. */
  static Progress status(Connection connection) throws SQLException {
    return checkpoint(connection, "PRAGMA wal_checkpoint(NOOP)");
  }

  private static Progress checkpoint(Connection connection, String pragma) throws SQLException {
    long pageSize = connection.pageSize();
    try (ResultSet rows = connection.prepare(pragma).executeQuery()) {
      boolean done = rows.next() && rows.getInt(1) == 0;
      // A nonzero status means that another checkpoint is running; its progress is unknown.
      return done
          ? new Progress(rows.getLong(2) * pageSize, rows.getLong(3) * pageSize)
          : new Progress(0, 0);
    }
  }

  /** Interrupts a running checkpoint. Its progress is kept. */
  void interrupt() {
    connection.interrupt();
  }

  @Override
  public void close() {
    connection.close();
  }
}
