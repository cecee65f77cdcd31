package io.stillpoint.engine.backup;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.engine.backup.files.SourceCursor;
import io.stillpoint.engine.model.StoredItem;
import io.stillpoint.engine.transfer.BatchSizer;
import io.stillpoint.engine.transfer.EntryLoader;
import io.stillpoint.engine.transfer.TableData;
import io.stillpoint.engine.write.Commits;
import io.stillpoint.format.entry.ItemEntry;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;

/**
 * Loads items with their derived entries. The caller parses the next batch while a helper writes
 * the previous one. Not thread-safe.
 */
final class BatchLoader {
  private static final int MIN_ITEMS = 100;
  private static final int MAX_ITEMS = 10_000;

  private final TableData target;
  private final boolean overwrites;
  private final Executor helpers;
  private final BatchSizer batches = new BatchSizer(MIN_ITEMS, MAX_ITEMS);

  /** Creates a loader. {@code overwrites} says whether a key may occur with different items. */
  BatchLoader(TableData target, boolean overwrites, Executor helpers) {
    this.target = target;
    this.overwrites = overwrites;
    this.helpers = helpers;
  }

  /**
   * Loads until the cursor or the time runs out. On a normal return, every item that was read is
   * durable.
   */
  void load(SourceCursor cursor, Deadline until, Runnable onBatch) {
    CompletableFuture<Void> writing = CompletableFuture.completedFuture(null);
    try {
      do {
        Collection<Entry> batch = read(cursor);
        await(writing);
        writing =
            CompletableFuture.runAsync(
                () -> {
                  batches.run(batch.size(), () -> write(batch));
                  onBatch.run();
                },
                helpers);
      } while (!cursor.isExhausted() && !until.hasPassed());
    } finally {
      await(writing);
    }
  }

  private Collection<Entry> read(SourceCursor cursor) {
    Map<EntryKey, Entry> batch = new LinkedHashMap<>();
    WriteId writeId = WriteId.fresh();
    Deadline slow = Deadline.after(BatchSizer.TARGET);
    long bytes = 0;
    while (batch.size() < batches.size() && bytes < TableData.PAGE_BYTES && !slow.hasPassed()) {
      StoredItem item = cursor.next();
      if (item == null) {
        break;
      }
      EntryKey key = ItemEntry.key(target.copy().definition().key(), item.attributes());
      Entry entry = new Entry(key, writeId, item.entryValue(key));
      batch.put(key, entry);
      bytes += entry.value().length();
    }
    return batch.values();
  }

  private void write(Collection<Entry> batch) {
    EntryLoader loader = new EntryLoader(target, Spaces.ITEMS, overwrites);
    batch.forEach(entry -> loader.set(entry.key(), entry));
    loader.flush();
  }

  /** The deadlines of the helper's backend calls bound this wait. */
  private static void await(Future<?> writing) {
    try {
      writing.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new TransientException("The server is stopping.", e);
    } catch (ExecutionException e) {
      throw Commits.failure(e.getCause());
    }
  }
}
