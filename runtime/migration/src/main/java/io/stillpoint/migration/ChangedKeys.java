package io.stillpoint.migration;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.engine.job.transfer.Cursor;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.engine.job.transfer.TableSink;
import io.stillpoint.support.concurrent.BatchSizer;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Brings the copy up to date for the keys that the stream reports as changed, by reading their
 * items from the source. A key that cannot be read at once is stored in the copy as a dirty key, so
 * that the stream can move on. {@link #drain} works off the dirty keys in passes. Not thread-safe.
 */
final class ChangedKeys {
  private final TableData copy;
  private final SourceReader reader;
  private final TableSink updates;
  private final Checkpoint checkpoint;

  /** Where the pass over the stored keys continues, or null between passes. */
  private @Nullable EntryKey from;

  /** How far the stream was read when the pass began. Its end brings the copy up to this time. */
  private Instant passCovers = Instant.EPOCH;

  /** Whether another pass is needed, because a key may have been stored behind {@link #from}. */
  private boolean storedDuringPass;

  ChangedKeys(SourceReader reader, TableSink updates, Checkpoint checkpoint) {
    this.copy = updates.copy();
    this.reader = reader;
    this.updates = updates;
    this.checkpoint = checkpoint;
  }

  /** Applies distinct keys, and stores those that time or the source's failure leaves over. */
  void add(List<EntryKey> keys, Deadline until) {
    int done = 0;
    try {
      // Until the first copy is complete, keys are only stored: an export that is still loading
      // could overwrite the newer version.
      while (checkpoint.firstCopy() == null && done < keys.size() && !until.hasPassed()) {
        int end = Math.min(keys.size(), done + reader.readLimit());
        apply(keys.subList(done, end));
        done = end;
      }
    } finally {
      store(keys.subList(done, keys.size()));
    }
  }

  private void apply(List<EntryKey> keys) {
    reader.read(keys, updates::apply);
  }

  private void store(List<EntryKey> keys) {
    BatchSizer batches = copy.batchSizer("store keys", TableData.MAX_PAGE_ENTRIES);
    TableSink sink = new TableSink(copy, batches, false);
    WriteId writeId = WriteId.fresh();
    for (int done = 0; done < keys.size(); ) {
      List<EntryKey> batch = keys.subList(done, Math.min(keys.size(), done + batches.size()));
      sink.write(
          Spaces.DIRTY, batch.stream().map(key -> new Entry(key, writeId, Bytes.EMPTY)).toList());
      done += batch.size();
      checkpoint.recordDirtyKeys(true);
      storedDuringPass = true;
    }
  }

  /**
   * Applies stored keys until none is left, or time or the rate runs out.
   *
   * @param readTo the time up to which the stream's keys have been added
   */
  void drain(Instant readTo, Deadline until) {
    while (checkpoint.backlog().dirty() && !until.hasPassed()) {
      int limit = reader.throttle().allowance(reader.readLimit());
      if (limit == 0) {
        return;
      } else if (from == null) {
        passCovers = readTo;
        storedDuringPass = false;
      }
      Page page = copy.sizedPage(Spaces.DIRTY, from, limit);
      reader.throttle().spend(page.entries().size());
      apply(page.entries().stream().map(Entry::key).toList());
      copy.deleteUnchanged(Spaces.DIRTY, page.entries());
      from = Cursor.START.after(page).from();
      if (from == null) {
        checkpoint.advanceTo(passCovers);
        checkpoint.recordDirtyKeys(storedDuringPass);
      }
    }
    if (!checkpoint.backlog().dirty()) {
      checkpoint.advanceTo(readTo);
    }
  }
}
