package io.stillpoint.sqlite.snapshot;

import io.stillpoint.api.snapshot.SnapshotMarker;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.sqlite.storage.Relation;
import io.stillpoint.sqlite.storage.TableRow;
import io.stillpoint.support.snapshot.PagedSnapshot;

/** An open snapshot, which ends with the instant's reader. */
final class SqliteSnapshot extends PagedSnapshot {
  private final Instant instant;
  private final TableRow row;
  private final PageBounds bounds;

  SqliteSnapshot(
      Instant instant, TableRow row, boolean keyOrdered, SnapshotMarker marker, PageBounds bounds) {
    super(row.table(), keyOrdered, marker);
    this.instant = instant;
    this.row = row;
    this.bounds = bounds;
  }

  @Override
  protected PageReader reader(int space, boolean anyOrder) {
    Relation relation = row.relation(space);
    Order order = !anyOrder && isKeyOrdered(space, relation) ? Order.KEY : Order.ROWID;
    return new InstantPages(
        instant, new Pages(row.table().name(), relation, order), bounds, name());
  }

  private boolean isKeyOrdered(int space, Relation relation) {
    return space == Spaces.ITEMS
        ? keyOrdered()
        : instant.read(name(), connection -> Pages.isKeyOrdered(connection, relation));
  }

  private String name() {
    return "table " + row.table().name();
  }

  @Override
  protected String ended() {
    return instant.reader().ended();
  }

  @Override
  protected void end(End how, String why) {
    instant.reader().end(why);
  }
}
