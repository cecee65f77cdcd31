package io.stillpoint.cassandra.storage;

import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.Row;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.cassandra.cql.Cql;
import io.stillpoint.cassandra.cql.CqlErrors;
import io.stillpoint.cassandra.cql.Database;
import io.stillpoint.cassandra.layout.RowKey;
import io.stillpoint.cassandra.layout.RowRange;
import io.stillpoint.cassandra.layout.Space;
import io.stillpoint.cassandra.layout.StoredRow;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Reads the rows of a range in order. Cassandra limits a reply by rows, so the scanner adapts that
 * limit to the sizes that it sees. Not thread-safe.
 */
final class RowScanner {
  private static final int FIRST_FETCH_ROWS = 32;
  private static final int MAX_FETCH_ROWS = 256;
  private static final int FETCH_BYTES = 1 << 20;

  private final Database database;
  private final Space space;
  private final boolean consistent;
  private final Deadline deadline;
  private final List<RowRange> remaining;
  private final Deque<StoredRow> fetched = new ArrayDeque<>();
  private int fetchRows = FIRST_FETCH_ROWS;

  /** The last failure that split a range, which explains a timeout better than the timeout does. */
  private TransientException rejection;

  RowScanner(
      Database database, Space space, KeyRange range, boolean consistent, Deadline deadline) {
    this.database = database;
    this.space = space;
    this.consistent = consistent;
    this.deadline = deadline;
    remaining = new ArrayList<>(RowRange.of(space, range));
  }

  /**
   * Returns the next row, which may be locked or have no entry, or null at the end.
   *
   * @param wanted the number of rows that the caller may still need
   */
  StoredRow next(int wanted) {
    while (fetched.isEmpty() && !remaining.isEmpty()) {
      remaining.addAll(0, fetch(remaining.remove(0), Math.min(wanted, fetchRows)));
    }
    return fetched.poll();
  }

  /** Returns false if the range is known to be exhausted. */
  boolean mayHaveMore() {
    return !fetched.isEmpty() || !remaining.isEmpty();
  }

  /** Fetches the first rows of a range and returns what remains of it. */
  private List<? extends RowRange> fetch(RowRange range, int limit) {
    try {
      buffer(database.execute(range.select(limit).consistent(consistent), deadline));
      return fetched.size() < limit ? List.of() : range.after(fetched.getLast().key());
    } catch (TransientException e) {
      if (CqlErrors.isResponseTooLarge(e) && limit > 1) {
        fetchRows = Math.max(1, limit / 8);
        return List.of(range);
      }
      if (CqlErrors.isRangeTooWide(e) && !range.halves().isEmpty()) {
        rejection = e;
        return range.halves();
      }
      throw rejection != null && deadline.hasPassed() ? rejection : e;
    }
  }

  private void buffer(AsyncResultSet reply) {
    int largest = 0;
    for (Row row : reply.currentPage()) {
      RowKey key =
          new RowKey(
              space.partition(row.getLong(StoredRow.NEXT_COLUMN)),
              Cql.blob(row, StoredRow.NEXT_COLUMN + 1));
      StoredRow stored = StoredRow.of(key, row);
      fetched.add(stored);
      largest = Math.max(largest, stored.cell() == null ? 0 : stored.cell().length());
    }
    if (largest > 0) {
      fetchRows = Math.min(MAX_FETCH_ROWS, 1 + FETCH_BYTES / largest);
    }
  }
}
