package io.stillpoint.engine.job.transfer;

import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.support.concurrent.BatchSizer;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Loads entries into a copy that no client writes to, and each item together with its derived
 * entries. Methods block, and fail like those of {@link TableData}. Threads may write at the same
 * time if their keys differ.
 *
 * @param overwrites whether the copy may hold other versions of the entries, because keys repeat or
 *     an earlier attempt has written beyond its checkpoint. The sink then reads each item first, to
 *     delete its obsolete derived entries
 */
public record TableSink(TableData copy, BatchSizer sizer, boolean overwrites) implements Sink {
  /** Creates a sink whose batches can grow to {@link TableData#MAX_PAGE_ENTRIES}. */
  public TableSink(TableData copy, boolean overwrites) {
    this(copy, copy.batchSizer("load", TableData.MAX_PAGE_ENTRIES), overwrites);
  }

  @Override
  public int parallelism() {
    return copy.parallelism();
  }

  @Override
  public void write(int space, List<Entry> entries) {
    load(space, entries.size(), loader -> entries.forEach(entry -> loader.set(entry.key(), entry)));
  }

  /**
   * Writes items, and deletes those that are null, in a copy that clients read. Each item changes
   * at the same instant as its index entries. Requires {@link #overwrites}.
   */
  public void apply(Map<EntryKey, @Nullable Entry> items) {
    if (copy.copy().definition().indexes().isEmpty()) {
      load(Spaces.ITEMS, items.size(), loader -> items.forEach(loader::set));
    } else if (!items.isEmpty()) {
      sizer.run(items.size(), () -> ItemReplacer.replace(copy, items));
    }
  }

  private void load(int space, int entries, Consumer<EntryLoader> fill) {
    if (entries == 0) {
      return;
    }
    EntryLoader loader = new EntryLoader(copy, space, overwrites);
    sizer.run(
        entries,
        () -> {
          fill.accept(loader);
          loader.flush();
        });
  }
}
