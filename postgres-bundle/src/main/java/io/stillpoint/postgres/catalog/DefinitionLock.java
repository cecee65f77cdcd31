package io.stillpoint.postgres.catalog;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.postgres.database.PinnedConnection;
import io.stillpoint.postgres.database.Session;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a table's definition consistent with its data while a snapshot opens (PG-2).
 *
 * <p>In the separate layout, a catalog transaction locks the table's row FOR SHARE, which blocks
 * definition changes. The shared layout needs no lock, because one transaction reads both the
 * definition and the data. Not thread-safe.
 */
public final class DefinitionLock implements AutoCloseable {
  private final String account;
  private final String name;

  /** The catalog connection; null in the shared layout and after closing. */
  private @Nullable PinnedConnection connection;

  private @Nullable StoredTable row;
  private @Nullable PendingDefinition pending;

  private DefinitionLock(String account, String name, @Nullable PinnedConnection connection) {
    this.account = account;
    this.name = name;
    this.connection = connection;
  }

  /**
   * Borrows the catalog connection if one is needed. Locking is left to {@link #pin}, so that no
   * lock is held while the caller waits for a data connection.
   */
  public static DefinitionLock prepare(
      Databases databases, String account, String name, Deadline deadline) {
    if (databases.isShared()) {
      return new DefinitionLock(account, name, null);
    }
    return new DefinitionLock(account, name, databases.catalog().pin(deadline));
  }

  /**
   * Locks the row, then reads in new statements. A single statement that waited for the lock could
   * combine the new row with an outdated pending definition.
   */
  private void lockAndRead(Session session) throws SQLException {
    session.begin();
    String sql =
        "SELECT id FROM tables WHERE account = ? AND name = ? AND state <> '"
            + RowState.CREATING
            + "' FOR SHARE";
    TableId id = session.find(sql, Catalog::id, account, name).orElse(null);
    if (id != null) {
      row = Catalog.find(session, id, false).orElse(null);
      pending = PendingDefinition.find(session, id).orElse(null);
    }
  }

  /**
   * Reads the table's definition and fixes the snapshot's point in time.
   *
   * @param session the snapshot's session on the data database
   * @param afterDefinitionRead a test hook; it runs before the point in time is fixed in the
   *     separate layout, and afterward in the shared layout
   * @return the table, or null if it does not exist
   */
  public @Nullable PinnedTable pin(Session session, Runnable afterDefinitionRead)
      throws SQLException {
    if (connection == null) {
      PinnedTable pinned = PinnedTable.find(session, account, name);
      afterDefinitionRead.run();
      return pinned;
    }
    lockAndRead(connection.session());
    afterDefinitionRead.run();
    PinnedTable pinned = row == null ? null : PinnedTable.find(session, row, pending);
    connection.session().requireLocksHeld();
    return pinned;
  }

  /** Releases the lock and the catalog connection. Idempotent. */
  @Override
  public void close() {
    PinnedConnection toClose = connection;
    connection = null;
    if (toClose != null) {
      toClose.close();
    }
  }
}
