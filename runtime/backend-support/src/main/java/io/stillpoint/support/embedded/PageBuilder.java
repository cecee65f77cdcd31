package io.stillpoint.support.embedded;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.Page;
import java.util.ArrayList;
import java.util.List;

/** Collects entries as {@link Page#of} does, but from a store that pushes them. Not thread-safe. */
final class PageBuilder {
  private final int maxEntries;
  private final long maxBytes;
  private final Fetch fetch;
  private final List<Entry> entries = new ArrayList<>();
  private long bytes;
  private boolean more;

  PageBuilder(int maxEntries, long maxBytes, Fetch fetch) {
    this.maxEntries = maxEntries;
    this.maxBytes = maxBytes;
    this.fetch = fetch;
  }

  /** Adds an entry, or returns false if the page was already full. */
  boolean offer(Entry entry) {
    more = entries.size() >= maxEntries || bytes >= maxBytes;
    if (!more) {
      EntryKey key = entry.key();
      Bytes value = fetch.of(entry.value());
      entries.add(new Entry(key, entry.writeId(), value));
      bytes += (long) key.partition().length() + key.sort().length() + value.length();
    }
    return !more;
  }

  Page build() {
    return new Page(entries, more);
  }
}
