package io.stillpoint.tck.harness;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.format.entry.ItemEntry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;

/**
 * Provides entries that together exceed a typical limit on one database response, such as MongoDB's
 * 16 MB. The database then returns fewer rows than requested although more follow.
 */
public final class LargeEntries {
  /** The deadline for a call that transfers many megabytes. */
  public static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static final int COUNT = 80;
  private static final int VALUE_BYTES = 300 * 1024;
  private static final int ENTRIES_PER_LOAD = 10;

  private LargeEntries() {}

  /** Returns an incompressible value, which is the same for the same arguments. */
  public static Bytes value(int number, int length) {
    byte[] bytes = new byte[length];
    new Random(number).nextBytes(bytes);
    return Bytes.wrap(bytes);
  }

  /**
   * Loads 80 entries of 300 KB into one partition of a table's items, and returns them in key
   * order.
   */
  public static List<Entry> load(StorageEngine storage, TableRevision table) {
    List<Entry> entries = new ArrayList<>();
    for (int i = 0; i < COUNT; i++) {
      EntryKey key = new EntryKey(Bytes.utf8("large"), Bytes.wrap(new byte[] {(byte) i}));
      entries.add(
          new Entry(
              key, WriteId.fresh(), ItemEntry.value(key, VALUE_BYTES, value(i, VALUE_BYTES))));
    }
    for (int from = 0; from < COUNT; from += ENTRIES_PER_LOAD) {
      storage.load(
          table,
          Spaces.ITEMS,
          entries.subList(from, from + ENTRIES_PER_LOAD),
          Deadline.after(TIMEOUT));
    }
    return entries;
  }

  /** Fails unless exactly the loaded entries were read, in any order. */
  public static void requireAll(String id, String rule, List<Entry> loaded, List<Entry> read) {
    List<Entry> sorted = read.stream().sorted(Comparator.comparing(Entry::key)).toList();
    ContractAssertions.requireSameList(id, rule, loaded, sorted);
  }
}
