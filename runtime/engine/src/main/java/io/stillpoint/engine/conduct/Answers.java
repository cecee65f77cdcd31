package io.stillpoint.engine.conduct;

import io.stillpoint.api.backend.ScanOrder;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.ReadKey;
import java.util.List;

/**
 * Whether an answer can be one to its question. Each method returns null, or what the instance did.
 *
 * @param order in which ranges over a whole space arrive
 */
record Answers(ScanOrder order) {
  String problem(List<ReadKey> asked, List<Entry> answer) {
    if (answer == null || answer.size() != asked.size()) {
      return "answered "
          + (answer == null ? "null" : answer.size() + " entries")
          + " to a read of "
          + asked.size()
          + " keys";
    }
    for (int i = 0; i < asked.size(); i++) {
      Entry entry = answer.get(i);
      if (entry != null && !entry.key().equals(asked.get(i).key())) {
        return "answered another key than it was asked for";
      }
    }
    return null;
  }

  String problem(RangeRequest asked, Page page) {
    if (page == null) {
      return "answered null to a range";
    }
    List<Entry> entries = page.entries();
    if (entries.isEmpty()) {
      return page.more() ? "ended a page before its first entry" : null;
    }
    if (entries.size() > asked.maxEntries()) {
      return "answered " + entries.size() + " entries where " + asked.maxEntries() + " were asked";
    }
    if (asked.range() instanceof KeyRange.OfPartition part) {
      return isOrdered(entries, part.backwards())
              && entries.get(0).key().partition().equals(part.partition())
              && entries.get(entries.size() - 1).key().partition().equals(part.partition())
          ? null
          : "answered a range out of order";
    }
    return order == ScanOrder.TOKEN || isOrdered(entries, false)
        ? null
        : "answered a range out of order";
  }

  private static boolean isOrdered(List<Entry> entries, boolean backwards) {
    EntryKey last = null;
    for (Entry entry : entries) {
      EntryKey key = entry.key();
      if (last != null && (backwards ? key.compareTo(last) >= 0 : key.compareTo(last) <= 0)) {
        return false;
      }
      last = key;
    }
    return true;
  }
}
