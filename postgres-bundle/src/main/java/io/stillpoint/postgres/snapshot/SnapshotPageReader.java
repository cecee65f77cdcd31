package io.stillpoint.postgres.snapshot;

import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.error.SnapshotExpiredException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.postgres.database.Database;
import io.stillpoint.postgres.database.SqlErrors;
import io.stillpoint.postgres.storage.SpaceQuery;
import io.stillpoint.support.drop.WakeReason;
import io.stillpoint.support.snapshot.PagedSnapshot;
import java.sql.SQLException;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Reads the pages of one space within a snapshot's transaction. Any error ends the whole snapshot.
 */
final class SnapshotPageReader implements PagedSnapshot.PageReader {
  private final SnapshotTransaction transaction;
  private final Database database;
  private final StepListener listener;
  private final SpaceQuery query;
  private final String table;
  private final int pageEntries;
  private @Nullable PageCursor cursor;

  SnapshotPageReader(
      SnapshotTransaction transaction,
      Database database,
      StepListener listener,
      SpaceQuery query,
      String table,
      int pageEntries) {
    this.transaction = transaction;
    this.database = database;
    this.listener = listener;
    this.query = query;
    this.table = table;
    this.pageEntries = pageEntries;
  }

  @Override
  public PagedSnapshot.Page next() {
    try {
      return transaction.read(session -> {
        listener.beforeFetch(session);
        if (cursor == null) {
          cursor = PageCursor.open(session, query, pageEntries);
        }
        Queue<Entry> next = cursor.next();
        PagedSnapshot.Page page = new PagedSnapshot.Page(next, !cursor.hasMore());
        listener.afterFetch();
        return page;
      });
    } catch (SQLException e) {
      throw fail(e);
    } catch (IllegalArgumentException e) {
      String reason = "an entry of " + table + " cannot be read: " + e.getMessage();
      transaction.end(WakeReason.SNAPSHOT_FAILED, reason);
      throw new InternalException(reason, e);
    }
  }

  /**
   * Ends the snapshot and returns the exception to throw: expired if the snapshot was lost,
   * internal otherwise.
   */
  private StorageException fail(SQLException e) {
    String endReason = transaction.endReason();
    String reason =
        endReason != null
            ? endReason
            : "the snapshot of " + table + " ended early: " + database.errorMessage(e);
    transaction.end(WakeReason.SNAPSHOT_FAILED, reason);
    return endReason != null || SqlErrors.endsSnapshot(e)
        ? new SnapshotExpiredException(reason, e)
        : new InternalException(reason, e);
  }

  @Override
  public void close() {
    PageCursor open = cursor;
    if (open == null) {
      return;
    }
    try {
      transaction.readVoid(session -> open.close());
    } catch (SQLException | SnapshotExpiredException e) {
      // An ended snapshot has no cursors left.
      // If the failure affects the whole transaction, the snapshot's next read reports it.
    }
  }
}
