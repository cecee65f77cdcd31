package io.stillpoint.sqlite.snapshot;

import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.sqlite.database.Connection;
import io.stillpoint.sqlite.database.Database;
import io.stillpoint.sqlite.database.LongReader;
import java.sql.SQLException;

/** Creates a read transaction for a file database, or a table copy for an in-memory database. */
final class ReadViews {
  /** Builds a snapshot on a new read view. */
  interface Callback<T> {
    T run(ReadView view) throws SQLException;
  }

  private ReadViews() {}

  /**
   * Creates a read view and passes it to the callback. The view stays open unless the callback
   * throws.
   *
   * @param deadline bounds the copying of an in-memory table; a view of a file never waits for
   *     writers
   */
  static <T> T withView(Database database, Deadline deadline, Callback<T> callback) {
    if (database.inMemory()) {
      return database.read(connection -> inMemory(database, connection, callback), deadline);
    }
    LongReader reader = database.longReaders().open();
    return run(new FileReadView(reader), reader, callback);
  }

  private static <T> T inMemory(Database database, Connection connection, Callback<T> callback)
      throws SQLException {
    LongReader reader = database.longReaders().attachCopy(connection);
    try {
      return run(new MemoryReadView(connection, reader), reader, callback);
    } finally {
      // End any open transaction so that DETACH succeeds. The reader keeps the copy alive.
      connection.rollback();
      connection.executeOnce("DETACH copy");
    }
  }

  private static <T> T run(ReadView view, LongReader reader, Callback<T> callback) {
    boolean opened = false;
    try {
      T result = callback.run(view);
      opened = true;
      return result;
    } catch (SQLException e) {
      throw new InternalException("Cannot open a snapshot: " + e.getMessage(), e);
    } finally {
      if (!opened) {
        reader.end("the snapshot failed to open");
      }
    }
  }
}
