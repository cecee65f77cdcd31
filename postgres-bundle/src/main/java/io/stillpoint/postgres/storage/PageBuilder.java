package io.stillpoint.postgres.storage;

import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import java.util.ArrayList;
import java.util.List;

/** Collects the entries of a page up to the limits of its request. Not thread-safe. */
final class PageBuilder {
  private final RangeRequest request;
  private final List<Entry> entries = new ArrayList<>();
  private long bytes;

  PageBuilder(RangeRequest request) {
    this.request = request;
  }

  /** Adds an entry. The caller must first check that the page is not full. */
  void add(Entry entry) {
    entries.add(entry);
    bytes +=
        (long) entry.key().partition().length()
            + entry.key().sort().length()
            + entry.value().length();
  }

  /** Returns whether the page has reached the request's count or byte limit. */
  boolean isFull() {
    return entries.size() == request.maxEntries() || bytes >= request.maxBytes();
  }

  int count() {
    return entries.size();
  }

  long bytes() {
    return bytes;
  }

  /** Returns the page. {@code more} tells whether the range may have further entries. */
  Page build(boolean more) {
    return new Page(entries, more);
  }
}
