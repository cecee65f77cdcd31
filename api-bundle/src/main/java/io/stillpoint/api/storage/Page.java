package io.stillpoint.api.storage;

import io.stillpoint.api.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;

/**
 * The result of a range read.
 *
 * @param entries in range order, ending with the entry that reached the count or byte limit, or
 *     earlier if time is running out or the next entry is {@linkplain DamagedEntryException
 *     damaged}
 * @param more false if the range is exhausted; may be true only if one of those ended the page, and
 *     the next page may still be empty
 */
public record Page(List<Entry> entries, boolean more) {
  public Page {
    entries = List.copyOf(entries);
  }

  /**
   * Builds a page by applying a request's limits and fetch mode.
   *
   * @param range the complete entries in range order; at most one entry beyond the page is consumed
   */
  public static Page of(Iterable<Entry> range, RangeRequest request) {
    List<Entry> entries = new ArrayList<>();
    long bytes = 0;
    for (Entry entry : range) {
      if (entries.size() == request.maxEntries() || bytes >= request.maxBytes()) {
        return new Page(entries, true);
      }
      EntryKey key = entry.key();
      Bytes value = request.fetch().of(entry.value());
      entries.add(new Entry(key, entry.writeId(), value));
      bytes += (long) key.partition().length() + key.sort().length() + value.length();
    }
    return new Page(entries, false);
  }
}
