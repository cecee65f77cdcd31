package io.stillpoint.migration;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.engine.backend.Throttle;
import io.stillpoint.engine.job.transfer.EntryLoader;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.format.table.KeySchema;
import io.stillpoint.support.concurrent.BatchSizer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads items from the source and passes them on or writes them to the copy.
 *
 * <p>The threads of one call work on distinct keys, and calls never overlap. The copy therefore
 * receives the versions of an item in the order in which they were read.
 */
final class ItemTransfer {
  private static final int CONCURRENT_READS = 4;
  private static final int MAX_KEYS_PER_READ = 100;

  /** Several parsed pages of a megabyte would outlive the young generation of a small heap. */
  private static final int MAX_ITEMS_PER_SCAN = 600;

  private final MigrationContext context;
  private final SourceTable source;
  private final TableData copy;
  private final KeySchema schema;
  private final BatchSizer loads;

  private final Throttle throttle;

  /** Adapts to the size of the items, to keep a response small. */
  private volatile int keysPerRead = 10;

  /** Likewise. A page that proves too large is read again with fewer items. */
  private volatile int itemsPerScan = MAX_ITEMS_PER_SCAN;

  ItemTransfer(MigrationContext context, SourceTable source, TableData copy) {
    this.context = context;
    this.source = source;
    this.copy = copy;
    schema = copy.copy().definition().key();
    loads = copy.batchSizer("load migrated", MAX_ITEMS_PER_SCAN);
    throttle = new Throttle(context.backends().clock()).limitTo(source.migration().rate());
  }

  /**
   * Returns how many items, up to a limit, the rate allows now. Pass those read to {@link #spend}.
   */
  int allowed(int limit) {
    return throttle.allowance(limit);
  }

  void spend(int items) {
    throttle.spend(items);
  }

  /** Continues the scan of all segments, and returns whether it is complete. */
  boolean scan(
      ScanProgress progress, Deadline until, Consumer<Map<EntryKey, @Nullable Entry>> onPage) {
    MigrationContext.inParallel(
        context.backends().budget().helpers(),
        progress.openSegments(),
        first -> {
          ScanProgress.Segment segment = first;
          for (int limit = allowed(loads.size()); limit > 0; limit = allowed(loads.size())) {
            SourceTable.ScanPage page =
                source.scan(
                    schema, segment.number(), segment.after(), Math.min(limit, itemsPerScan));
            adaptItemsPerScan(page.items());
            spend(page.items().size());
            onPage.accept(page.items());
            segment = progress.advance(segment, page);
            if (segment == null || until.hasPassed()) {
              return;
            }
          }
        });
    return progress.openSegments().isEmpty();
  }

  private void adaptItemsPerScan(Map<EntryKey, @Nullable Entry> items) {
    long bytes =
        items.values().stream().mapToLong(item -> item == null ? 0 : item.value().length()).sum();
    if (bytes > 0) {
      long affordable = Math.max(1, TableData.PAGE_BYTES * items.size() / bytes);
      itemsPerScan = (int) Math.min(affordable, MAX_ITEMS_PER_SCAN);
    }
  }

  /** Returns the most keys to pass to {@link #read}. */
  int readLimit() {
    return CONCURRENT_READS * Math.min(keysPerRead, loads.size());
  }

  /** Reads distinct keys, and passes them on in batches. An absent item is null. */
  void read(List<EntryKey> keys, Consumer<Map<EntryKey, @Nullable Entry>> onBatch) {
    int size = Math.min(keysPerRead, loads.size());
    List<List<EntryKey>> batches = new ArrayList<>();
    for (int from = 0; from < keys.size(); from += size) {
      batches.add(keys.subList(from, Math.min(keys.size(), from + size)));
    }
    MigrationContext.inParallel(
        context.backends().budget().helpers(),
        batches,
        batch -> source.get(schema, batch, onBatch.andThen(this::adaptKeysPerRead)));
  }

  private void adaptKeysPerRead(Map<EntryKey, @Nullable Entry> items) {
    int largest =
        items.values().stream()
            .mapToInt(item -> item == null ? 1 : item.value().length())
            .max()
            .orElse(1);
    int affordable = (int) Math.max(1, TableData.PAGE_BYTES / largest);
    keysPerRead = Math.min(affordable, Math.min(MAX_KEYS_PER_READ, 2 * keysPerRead));
  }

  /** Writes items with their derived entries, and deletes those that are null. */
  void write(Map<EntryKey, @Nullable Entry> items, boolean overwrites) {
    if (!items.isEmpty()) {
      EntryLoader loader = new EntryLoader(copy, Spaces.ITEMS, overwrites);
      loads.run(
          items.size(),
          () -> {
            items.forEach(loader::set);
            loader.flush();
          });
    }
  }
}
