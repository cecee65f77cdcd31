package io.stillpoint.sqlite.database;

import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.error.TransientException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Opens and tracks a database's {@link LongReader}s so that they end with it. Thread-safe. */
public final class LongReaders {
  private final @Nullable Path path;
  private final UnaryOperator<String> withInstanceName;
  private final Consumer<SQLException> onFailure;
  private final Set<LongReader> readers = ConcurrentHashMap.newKeySet();
  private volatile @Nullable String stopReason;

  /**
   * Creates an empty set of readers.
   *
   * @param path the database file; null for an in-memory database
   * @param withInstanceName prefixes a message with the instance name
   * @param onFailure receives errors that are fatal to the database
   */
  LongReaders(
      @Nullable Path path,
      UnaryOperator<String> withInstanceName,
      Consumer<SQLException> onFailure) {
    this.path = path;
    this.withInstanceName = withInstanceName;
    this.onFailure = onFailure;
  }

  /**
   * Opens a reader on the database file.
   *
   * @throws TransientException if the database is stopping
   * @throws InternalException if SQLite cannot open the connection
   */
  public LongReader open() {
    return open(() -> Connection.openReader(path), onFailure);
  }

  /**
   * Opens a reader for VACUUM INTO, which needs a writable connection. Disk errors are attributed
   * to the target file, so only corruption is fatal to the database.
   */
  public LongReader openForCopy() {
    return open(
        () -> Connection.openWriter(path),
        e -> {
          if (SqliteErrors.isCorruption(e)) {
            onFailure.accept(e);
          }
        });
  }

  private interface Opener {
    Connection open() throws SQLException;
  }

  private LongReader open(Opener opener, Consumer<SQLException> failureHandler) {
    try {
      return register(opener.open(), failureHandler);
    } catch (SQLException e) {
      throw new InternalException(withInstanceName.apply(SqliteErrors.describe(e, path)), e);
    }
  }

  private LongReader register(Connection connection, Consumer<SQLException> failureHandler) {
    LongReader reader = new LongReader(connection, failureHandler, readers::remove);
    readers.add(reader);
    String reason = stopReason;
    if (reason != null) {
      reader.end(withInstanceName.apply(reason));
      throw new TransientException(withInstanceName.apply(reason));
    }
    return reader;
  }

  /**
   * Creates an empty in-memory database, attaches it as {@code copy}, and returns a reader on it.
   *
   * @param connection the connection to attach it to, outside a transaction
   */
  public LongReader attachCopy(Connection connection) throws SQLException {
    String name = Connection.memoryUri("stillpoint-" + UUID.randomUUID());
    LongReader reader = register(Connection.openMemory(name), onFailure);
    try {
      connection.executeOnce("ATTACH '" + name + "' AS copy");
      return reader;
    } catch (SQLException e) {
      reader.end("the in-memory copy could not be attached");
      throw e;
    }
  }

  /** Aborts all readers and rejects new ones, without waiting. */
  void abort(String reason) {
    stopReason = reason;
    readers.forEach(reader -> reader.abort(withInstanceName.apply(reason)));
  }

  /** Waits briefly for the readers after {@link #abort}. Returns whether all have been released. */
  boolean awaitReleased() {
    readers.forEach(reader -> reader.end(withInstanceName.apply(stopReason)));
    return readers.isEmpty();
  }
}
