package io.stillpoint.sqlite.snapshot;

import io.stillpoint.support.snapshot.PagedSnapshot;

/** Reads a relation at an instant, each page after the one before. */
final class InstantPages implements PagedSnapshot.PageReader {
  private final Instant instant;
  private final Pages pages;
  private final PageBounds bounds;

  /** What is read, for the message of an error. */
  private final String table;

  /** Where the last page ended; null before the first. */
  private Order.Place last;

  InstantPages(Instant instant, Pages pages, PageBounds bounds, String table) {
    this.instant = instant;
    this.pages = pages;
    this.bounds = bounds;
    this.table = table;
  }

  @Override
  public PagedSnapshot.Page next() {
    Pages.Page page = instant.fetch(table, connection -> pages.read(connection, last, bounds));
    last = page.last();
    return new PagedSnapshot.Page(page.entries(), !page.more());
  }
}
