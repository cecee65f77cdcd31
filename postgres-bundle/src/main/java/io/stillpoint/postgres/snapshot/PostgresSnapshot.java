package io.stillpoint.postgres.snapshot;

import io.stillpoint.api.error.SnapshotExpiredException;
import io.stillpoint.api.snapshot.SnapshotMarker;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.postgres.database.Database;
import io.stillpoint.postgres.storage.SpaceQuery;
import io.stillpoint.support.drop.WakeReason;
import io.stillpoint.support.snapshot.PagedSnapshot;
import java.sql.SQLException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A table snapshot that reads all its spaces in one {@link SnapshotTransaction}. */
final class PostgresSnapshot extends PagedSnapshot {
  private final SnapshotTransaction transaction;
  private final Database database;
  private final StepListener listener;
  private final StoredTable table;
  private final String session;
  private final int pageEntries;

  PostgresSnapshot(
      SnapshotTransaction transaction,
      Database database,
      StepListener listener,
      StoredTable table,
      boolean keyOrdered,
      SnapshotMarker marker,
      String session) {
    super(table, keyOrdered, marker);
    this.transaction = transaction;
    this.database = database;
    this.listener = listener;
    this.table = table;
    this.session = session;
    pageEntries = listener.pageEntries();
  }

  @Override
  public Optional<String> session() {
    // Once the transaction has ended, its connection may serve another snapshot.
    return endReason() == null ? Optional.of(session) : Optional.empty();
  }

  /**
   * Opens a reader. If any order is acceptable it uses a sequential scan, which is cheaper than an
   * index scan.
   */
  @Override
  protected PageReader openReader(int space, boolean anyOrder) {
    SpaceQuery query = new SpaceQuery(table.id(), space, !anyOrder && isKeyOrdered(space));
    return new SnapshotPageReader(
        transaction, database, listener, query, "table " + table.name(), pageEntries);
  }

  private boolean isKeyOrdered(int space) {
    if (space == Spaces.ITEMS) {
      return keyOrdered();
    }
    try {
      return transaction.read(new SpaceQuery(table.id(), space, true)::isKeyOrdered);
    } catch (SQLException e) {
      throw new SnapshotExpiredException(database.errorMessage(e), e);
    }
  }

  @Override
  protected @Nullable String endReason() {
    return transaction.endReason();
  }

  @Override
  protected void end(End cause, String reason) {
    transaction.end(
        cause == End.DRAINED ? WakeReason.SNAPSHOT_DRAINED : WakeReason.SNAPSHOT_CLOSED, reason);
  }
}
