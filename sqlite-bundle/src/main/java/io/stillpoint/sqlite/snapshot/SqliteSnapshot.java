package io.stillpoint.sqlite.snapshot;

import io.stillpoint.api.snapshot.SnapshotMarker;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.sqlite.storage.Relation;
import io.stillpoint.sqlite.storage.TableRow;
import io.stillpoint.support.snapshot.PagedSnapshot;
import org.jspecify.annotations.Nullable;

/** An open table snapshot. It lasts as long as its read view. */
final class SqliteSnapshot extends PagedSnapshot {
  private final ReadView view;
  private final TableRow row;
  private final StepListener steps;
  private final PageBounds bounds;

  SqliteSnapshot(
      ReadView view, TableRow row, boolean keyOrdered, SnapshotMarker marker, StepListener steps) {
    super(row.table(), keyOrdered, marker);
    this.view = view;
    this.row = row;
    this.steps = steps;
    bounds = new PageBounds(steps.pageEntries());
  }

  @Override
  protected PageReader openReader(int space, boolean anyOrder) {
    Relation relation = row.relation(space);
    PageOrder order = !anyOrder && isKeyOrdered(space, relation) ? PageOrder.KEY : PageOrder.ROWID;
    return new SqlitePageReader(
        view, new PageQuery(row.table().id(), space, relation, order), bounds, steps, name());
  }

  private boolean isKeyOrdered(int space, Relation relation) {
    return space == Spaces.ITEMS
        ? keyOrdered()
        : view.read(name(), connection -> PageQuery.isKeyOrdered(connection, relation));
  }

  private String name() {
    return "table " + row.table().name();
  }

  @Override
  protected @Nullable String endReason() {
    return view.reader().endReason();
  }

  @Override
  protected void end(End how, String reason) {
    view.reader().end(reason);
  }
}
