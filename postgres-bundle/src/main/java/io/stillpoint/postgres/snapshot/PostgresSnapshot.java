package io.stillpoint.postgres.snapshot;

import io.stillpoint.api.error.SnapshotExpiredException;
import io.stillpoint.api.snapshot.PagedSnapshot;
import io.stillpoint.api.snapshot.SnapshotMarker;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.postgres.database.Database;
import io.stillpoint.postgres.storage.SpaceRows;
import io.stillpoint.postgres.storage.Wake;
import java.sql.SQLException;

/** An open snapshot, which ends with its transaction. */
final class PostgresSnapshot extends PagedSnapshot {
  private final OpenSnapshot open;
  private final Database database;
  private final Steps steps;
  private final StoredTable table;
  private final int pageEntries;

  /**
   * @param spaces those whose relations are there
   */
  PostgresSnapshot(
      OpenSnapshot open,
      Database database,
      Steps steps,
      StoredTable table,
      boolean keyOrdered,
      SnapshotMarker marker) {
    super(table, keyOrdered, marker);
    this.open = open;
    this.database = database;
    this.steps = steps;
    this.table = table;
    pageEntries = steps.pageEntries();
  }

  /** In any order is as they lie in the relation: no look-up for each. */
  @Override
  protected PageReader reader(int space, boolean anyOrder) {
    SpaceRows rows = new SpaceRows(table.id(), space, !anyOrder && isKeyOrdered(space));
    return new SessionPages(open, database, steps, rows, "table " + table.name(), pageEntries);
  }

  private boolean isKeyOrdered(int space) {
    if (space == Spaces.ITEMS) {
      return keyOrdered();
    }
    try {
      Boolean keyOrdered = open.read(new SpaceRows(table.id(), space, true)::isKeyOrdered);
      if (keyOrdered == null) {
        throw new SnapshotExpiredException(open.ended());
      }
      return keyOrdered;
    } catch (SQLException e) {
      throw new SnapshotExpiredException(database.sentence(e), e);
    }
  }

  @Override
  protected String ended() {
    return open.ended();
  }

  @Override
  protected void end(End how, String why) {
    open.end(how == End.DRAINED ? Wake.SNAPSHOT_DRAINED : Wake.SNAPSHOT_CLOSED, why);
  }
}
