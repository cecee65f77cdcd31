package io.stillpoint.engine.backend.probe;

import static io.stillpoint.api.storage.Expectation.any;

import io.stillpoint.api.backend.Limits;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Fills a temporary table with the longest keys, the largest value, a large batch and a large load.
 * The batch is capped below the limits of the shipped backends, for the sake of time and a small
 * heap.
 */
final class BulkProbe {
  /** The longest partition key. Zeros take the most room once they are escaped. */
  static final Bytes LONGEST_PARTITION = zeros(2048);

  private static final int MAX_ITEM_SORT_BYTES = 1024;
  private static final int MAX_INDEX_SORT_BYTES = 2 * 1024 + 2 + 16;
  private static final int MAX_BATCH_ENTRIES = 2_000;
  private static final int MAX_BATCH_BYTES = 4 << 20;

  /** As in the largest transaction. The rest of a batch are index entries. */
  private static final int MAX_BATCH_ITEMS = 100;

  /** More than the usual page of a snapshot. */
  private static final int LOADED_ITEMS = 1_100;

  private BulkProbe() {}

  static void writeLongestKeys(Scratch scratch) {
    ReadKey item = scratch.key(Spaces.ITEMS, zeros(MAX_ITEM_SORT_BYTES));
    ReadKey indexed = scratch.key(ProbeData.INDEX, zeros(MAX_INDEX_SORT_BYTES));
    scratch.commit(scratch.put(item), scratch.put(indexed).ownedBy(item.key()));
    scratch.verifyPoints();
    scratch.verifyRange(ProbeData.INDEX);
  }

  static void writeMany(Scratch scratch, Limits limits) {
    scratch.commit(largeBatch(scratch, limits));
    scratch.verifyRange(ProbeData.INDEX);
    scratch.loadItems(
        IntStream.range(0, LOADED_ITEMS).mapToObj(i -> scratch.item("loaded " + i)).toList(), 1);
    ReadKey largest = scratch.item("largest");
    scratch.loadItems(List.of(largest), scratch.maxValueLength(largest));
  }

  private static List<Change> largeBatch(Scratch scratch, Limits limits) {
    int entries = Math.min(MAX_BATCH_ENTRIES, limits.maxBatchEntries());
    int items = Math.min(MAX_BATCH_ITEMS, entries);
    List<Change> batch = new ArrayList<>();
    for (int i = items; i < entries; i++) {
      ReadKey indexed = scratch.key(ProbeData.INDEX, Bytes.utf8("indexed " + i));
      batch.add(
          scratch.put(indexed, any(), i % 10).ownedBy(scratch.item("item " + i % items).key()));
    }
    long room =
        Math.min(MAX_BATCH_BYTES, limits.maxBatchBytes())
            - batch.stream().mapToLong(Change::bytes).sum();
    for (int i = 0; i < items; i++) {
      ReadKey item = scratch.item("item " + i);
      long length = room / items - scratch.put(item, any(), 0).bytes();
      batch.add(scratch.put(item, any(), (int) Math.max(0, length)));
    }
    return batch;
  }

  private static Bytes zeros(int length) {
    return Bytes.wrap(new byte[length]);
  }
}
