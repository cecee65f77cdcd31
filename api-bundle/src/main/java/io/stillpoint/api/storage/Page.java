package io.stillpoint.api.storage;

import io.stillpoint.api.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;

/**
 * The entries of a range, in its order.
 *
 * @param entries ends after the entry that reached either bound
 * @param more whether entries of the range may follow; false is certain, true may turn out empty
 */
public record Page(List<Entry> entries, boolean more) {
  public Page {
    entries = List.copyOf(entries);
  }

  /**
   * The page that a request asks for, for backends that have a range as whole entries.
   *
   * @param range in its order; no more of it is taken than the page has, and one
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
