package io.stillpoint.sqlite.snapshot;

import io.stillpoint.support.snapshot.PagedSnapshot;
import org.jspecify.annotations.Nullable;

/** Reads consecutive pages of one space from a read view. */
final class SqlitePageReader implements PagedSnapshot.PageReader {
  private final ReadView view;
  private final PageQuery query;
  private final PageBounds bounds;
  private final StepListener steps;

  /** Identifies the table in error messages. */
  private final String table;

  /** The end of the previous page; null before the first. */
  private PageOrder.@Nullable Position last;

  SqlitePageReader(
      ReadView view, PageQuery query, PageBounds bounds, StepListener steps, String table) {
    this.view = view;
    this.query = query;
    this.bounds = bounds;
    this.steps = steps;
    this.table = table;
  }

  @Override
  public PagedSnapshot.Page next() {
    PageQuery.Page page =
        view.read(
            table,
            connection -> {
              steps.beforeFetch(connection);
              return query.read(connection, last, bounds);
            });
    steps.afterFetch();
    last = page.last();
    return new PagedSnapshot.Page(page.entries(), !page.more());
  }
}
