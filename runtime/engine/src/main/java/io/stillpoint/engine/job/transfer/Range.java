package io.stillpoint.engine.job.transfer;

import io.stillpoint.api.storage.Entry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A part of a source that a {@link Pipeline} reads in order. A range is opened at a position, and
 * can be opened again, on any server, at the end of each batch that it has returned.
 *
 * <p>The ranges of one source must have no key in common. The pipeline calls a range from one
 * thread at a time, but not always from the same one.
 *
 * @param <P> an immutable position, which includes whatever the job counts, such as its items
 */
public interface Range<P> {
  /** How much of the work on consecutive batches may happen at the same time. */
  enum Overlap {
    /** The next batch is read only after the previous one has been written. */
    NONE,
    /** The next batch is read meanwhile, but written afterwards. A key may therefore repeat. */
    READ_AHEAD,
    /** Several batches are written at once, and in any order. No key may repeat. */
    WRITES
  }

  /**
   * Entries of one space, and the position that follows them.
   *
   * @param entries have distinct keys; may be empty
   */
  record Batch<P>(int space, List<Entry> entries, P end) {}

  Overlap overlap();

  /**
   * Reads the next batch, which should not be much larger than {@link TableData#PAGE_BYTES}.
   * Blocks, but must return well within the job's lease. After a failure the range is not read
   * again.
   *
   * @param limit the most entries to return; at least 1
   * @return null at the end of the range, or if its rate allows nothing for now
   */
  @Nullable Batch<P> read(int limit);
}
