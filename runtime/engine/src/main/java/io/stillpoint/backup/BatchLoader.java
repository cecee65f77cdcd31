package io.stillpoint.backup;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.backup.files.SourceCursor;
import io.stillpoint.engine.item.write.Commits;
import io.stillpoint.engine.job.transfer.EntryLoader;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.format.entry.ItemEntry;
import io.stillpoint.protocol.error.Throwables;
import io.stillpoint.protocol.model.StoredItem;
import io.stillpoint.support.concurrent.BatchSizer;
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
public final class BatchLoader {
  private final TableData target;
  private final boolean overwrites;
  private final Executor helpers;
  private volatile SourceCursor.Checkpoint loaded;

  /** Creates a loader. {@code overwrites} says whether a key may occur with different items. */
  public BatchLoader(
      TableData target, boolean overwrites, Executor helpers, SourceCursor.Checkpoint from) {
    loaded = from;
    this.target = target;
    this.overwrites = overwrites;
    this.helpers = helpers;
  }

  /** Returns the position before which every item is durable, also after a failure. */
  SourceCursor.Checkpoint loaded() {
    return loaded;
  }

  /**
   * Loads until the cursor or the time runs out. On a normal return, every item that was read is
   * durable.
   */
  public void load(SourceCursor cursor, Deadline until, Runnable onBatch) {
    BatchSizer batches = target.batchSizer("load", TableData.MAX_PAGE_ENTRIES);
    CompletableFuture<Void> writing = CompletableFuture.completedFuture(null);
    try {
      do {
        Collection<Entry> batch = read(cursor, batches.size());
        SourceCursor.Checkpoint end = cursor.checkpoint();
        await(writing);
        writing =
            CompletableFuture.runAsync(
                () -> {
                  batches.run(batch.size(), () -> write(batch));
                  loaded = end;
                  onBatch.run();
                },
                helpers);
      } while (!cursor.isExhausted() && !until.hasPassed());
    } finally {
      await(writing);
    }
  }

  private Collection<Entry> read(SourceCursor cursor, int limit) {
    Map<EntryKey, Entry> batch = new LinkedHashMap<>();
    WriteId writeId = WriteId.fresh();
    Deadline slow = Deadline.after(BatchSizer.TARGET);
    long bytes = 0;
    while (!cursor.isExhausted()
        && batch.size() < limit
        && bytes < TableData.PAGE_BYTES
        && !slow.hasPassed()) {
      StoredItem item = cursor.next();
      if (item == null) {
        continue;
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
      throw Commits.failure(Throwables.cause(e));
    }
  }
}
