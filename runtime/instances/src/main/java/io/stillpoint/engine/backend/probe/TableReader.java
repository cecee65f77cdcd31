package io.stillpoint.engine.backend.probe;

import static io.stillpoint.engine.backend.probe.WrongAnswerException.require;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.SortRange;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.support.concurrent.Stages;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads one table in each way that the contract offers, and compares the answers. Blocks. */
record TableReader(StorageEngine storage, TableRevision table, Deadline deadline) {
  /** The entries of a page, unless a test asks for fewer. */
  static final int MAX_ENTRIES = 1_000;

  /** Collects more than any test has written, but not so much that it could fill the heap. */
  static final class Found {
    private static final int MAX_BYTES = 16 << 20;
    private static final int MAX_COUNT = 5_000;

    final List<Entry> entries = new ArrayList<>();
    private long bytes;

    void add(Entry entry) {
      entries.add(entry);
      bytes += entry.value().length();
      require(entries.size() < MAX_COUNT && bytes < MAX_BYTES, "a range or snapshot did not end");
    }
  }

  List<@Nullable Entry> read(List<ReadKey> keys) {
    return Stages.await(storage.read(List.of(table), keys, true, deadline));
  }

  List<@Nullable Entry> readEach(List<ReadKey> keys) {
    return Stages.await(storage.readEach(List.of(table), keys, true, deadline));
  }

  List<Entry> range(int space, KeyRange range) {
    return range(space, range, MAX_ENTRIES, 1 << 20, Fetch.VALUES);
  }

  /** Reads all pages of a range. */
  List<Entry> range(int space, KeyRange range, int pageEntries, long pageBytes, Fetch fetch) {
    Found found = new Found();
    List<Entry> entries = found.entries;
    KeyRange rest = range;
    while (true) {
      RangeRequest request =
          new RangeRequest(table, space, rest, pageEntries, pageBytes, fetch, true);
      Page page = Stages.await(storage.range(request, deadline));
      require(!Page.of(page.entries(), request).more(), "a page exceeded its limit");
      page.entries().forEach(found::add);
      if (!page.more()) {
        return entries;
      }
      require(!page.entries().isEmpty(), "a range did not end");
      rest = after(rest, entries.getLast().key());
    }
  }

  private static KeyRange after(KeyRange range, EntryKey last) {
    if (range instanceof KeyRange.OfPartition part) {
      SortRange sorts =
          part.backwards() ? part.sorts().before(last.sort()) : part.sorts().after(last.sort());
      return new KeyRange.OfPartition(part.partition(), sorts, part.backwards());
    }
    return new KeyRange.OfSpace(last.next(), range.segment());
  }

  /** Compares keys, write IDs, values and order. Null stands for an absent entry. */
  static void requireSame(
      List<? extends @Nullable Entry> expected, List<? extends @Nullable Entry> found) {
    if (expected.equals(found)) {
      return;
    }
    long expectedCount = expected.stream().filter(Objects::nonNull).count();
    long foundCount = found.stream().filter(Objects::nonNull).count();
    require(
        expectedCount == foundCount,
        "a read found " + foundCount + " entries instead of " + expectedCount);
    require(
        found.containsAll(expected),
        "a read returned other keys, values or write IDs than were written");
    throw new WrongAnswerException("a read returned entries in the wrong order");
  }
}
