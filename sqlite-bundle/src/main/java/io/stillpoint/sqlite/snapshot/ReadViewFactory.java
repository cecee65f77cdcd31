package io.stillpoint.sqlite.snapshot;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.sqlite.database.Database;
import java.sql.SQLException;

/**
 * Creates the read views on which snapshots are based. Tests wrap it to inject pauses and faults.
 */
public interface ReadViewFactory {
  /** Builds a snapshot on a new read view. */
  interface Callback<T> {
    T run(ReadView view) throws SQLException;
  }

  /**
   * Creates a read view and passes it to the callback. The view stays open unless the callback
   * throws.
   *
   * @param deadline bounds the copying of an in-memory table; a view of a file never waits for
   *     writers
   * @throws io.stillpoint.api.error.StorageException as specified by {@code openTableSnapshot}
   */
  <T> T withView(Database database, Deadline deadline, Callback<T> callback);

  /** Returns the production implementation. */
  static ReadViewFactory standard() {
    return new StandardReadViewFactory();
  }
}
