package io.stillpoint.engine.backend.guard;

import io.stillpoint.api.backend.ScanOrder;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.ReadKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Validates a backend response against its request. Each method returns null for a valid response,
 * or else a {@link ContractViolation#description}.
 *
 * @param order the order in which the instance scans a whole space
 */
record ResponseValidator(ScanOrder order) {
  @Nullable String violation(List<ReadKey> request, List<Entry> response) {
    if (response == null || response.size() != request.size()) {
      return "returned "
          + (response == null ? "null" : response.size() + " entries")
          + " for a read of "
          + request.size()
          + " keys";
    }
    for (int i = 0; i < request.size(); i++) {
      Entry entry = response.get(i);
      if (entry != null && !entry.key().equals(request.get(i).key())) {
        return "returned a key that was not requested";
      }
    }
    return null;
  }

  @Nullable String violation(RangeRequest request, Page page) {
    if (page == null) {
      return "returned null for a range";
    }
    List<Entry> entries = page.entries();
    if (entries.isEmpty()) {
      return page.more() ? "returned an empty page although more entries remain" : null;
    }
    if (entries.size() > request.maxEntries()) {
      return "returned "
          + entries.size()
          + " entries although only "
          + request.maxEntries()
          + " were requested";
    }
    if (request.range() instanceof KeyRange.OfPartition part) {
      return isOrdered(entries, part.backwards())
              && entries.get(0).key().partition().equals(part.partition())
              && entries.get(entries.size() - 1).key().partition().equals(part.partition())
          ? null
          : "returned a range out of order";
    }
    return order == ScanOrder.TOKEN || isOrdered(entries, false)
        ? null
        : "returned a range out of order";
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
