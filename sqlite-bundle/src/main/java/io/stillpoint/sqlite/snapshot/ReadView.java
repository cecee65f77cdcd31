package io.stillpoint.sqlite.snapshot;

import io.stillpoint.sqlite.database.Database;
import io.stillpoint.sqlite.database.LongReader;
import io.stillpoint.sqlite.storage.TableRow;
import java.sql.SQLException;
import java.util.Optional;

/**
 * A point-in-time view of the database. Opening a snapshot calls {@link #find} and then {@link
 * #capture}; reads follow.
 */
interface ReadView {
  /**
   * Fixes the point in time and returns the table's catalog row, or empty if there is no such
   * table.
   */
  Optional<TableRow> find(String account, String name) throws SQLException;

  /** Isolates the table's entries from later writes. */
  void capture(TableRow row) throws SQLException;

  /**
   * Runs a query on the view.
   *
   * @param subject what is being read, for error messages
   */
  <T> T read(String subject, Database.Query<T> query);

  /** Returns the reader that holds the view's resources. Ending it ends the view. */
  LongReader reader();
}
