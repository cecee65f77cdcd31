package io.stillpoint.cassandra.storage;

import io.stillpoint.cassandra.layout.StoredRow;
import org.jspecify.annotations.Nullable;

/** Supplies the rows of a range in order. Not thread-safe. */
interface RowSource {
  /**
   * Returns the next row, which may be locked or have no entry, or null at the end. Blocks.
   *
   * @param wanted the number of rows that the caller may still need
   */
  @Nullable StoredRow next(int wanted);

  /** Returns false if the range is known to be exhausted. */
  boolean mayHaveMore();
}
