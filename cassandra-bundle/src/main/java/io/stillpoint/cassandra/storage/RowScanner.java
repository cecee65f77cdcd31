package io.stillpoint.cassandra.storage;

import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.Row;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.cassandra.cql.CqlErrors;
import io.stillpoint.cassandra.cql.Database;
import io.stillpoint.cassandra.layout.RowRange;
import io.stillpoint.cassandra.layout.Space;
import io.stillpoint.cassandra.layout.StoredRow;
import io.stillpoint.support.concurrent.LargeReads.TurnNeededException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Reads the rows of a range in order. Cassandra limits a reply by rows, so the scanner adapts that
 * limit to the sizes that it sees. Not thread-safe.
 */
final class RowScanner implements RowSource {
  static final int FIRST_FETCH_ROWS = 32;
  private static final int MAX_FETCH_ROWS = 256;
  private static final int FETCH_BYTES = 1 << 20;

  /**
   * Rows beyond this size are discarded and fetched again, because several scanners may be open.
   */
  private static final int MAX_BUFFER_BYTES = 2 * FETCH_BYTES;

  private record Pending(int limit, CompletableFuture<AsyncResultSet> reply) {}

  private final Database database;
  private final Space space;
  private final boolean consistent;
  private final Deadline deadline;
  private final List<RowRange> remaining;
  private final Deque<StoredRow> fetched = new ArrayDeque<>();

  /** The number of scanners that share {@link #FETCH_BYTES}, including this one. */
  private final int scanners;

  private int fetchRows;

  /** The request for the first remaining range, or null if it has not been sent. */
  private @Nullable Pending pending;

  /** The last failure that split a range, which explains a timeout better than the timeout does. */
  private @Nullable TransientException rejection;

  private RowScanner(
      Database database,
      Space space,
      List<RowRange> ranges,
      int scanners,
      boolean consistent,
      Deadline deadline) {
    this.database = database;
    this.space = space;
    this.scanners = scanners;
    this.consistent = consistent;
    this.deadline = deadline;
    remaining = new ArrayList<>(ranges);
    fetchRows = Math.max(1, FIRST_FETCH_ROWS / scanners);
  }

  /** Opens a key range. */
  static RowScanner open(
      Database database, Space space, KeyRange range, boolean consistent, Deadline deadline) {
    return new RowScanner(database, space, RowRange.of(space, range), 1, consistent, deadline);
  }

  /** Opens slices whose keys interleave. Their scanners share the memory limit of one. */
  static RowSource merging(
      Database database,
      Space space,
      List<RowRange> slices,
      boolean backwards,
      boolean consistent,
      Deadline deadline) {
    List<RowScanner> all =
        slices.stream()
            .map(slice ->
                new RowScanner(
                    database, space, List.of(slice), slices.size(), consistent, deadline))
            .toList();
    return new MergedRows(all, backwards);
  }

  /** Returns the most rows that the next request asks for. */
  int fetchRows() {
    return fetchRows;
  }

  void fetchRows(int rows) {
    fetchRows = rows;
  }

  @Override
  public @Nullable StoredRow next(int wanted) {
    return peek(wanted) == null ? null : fetched.remove();
  }

  /** Returns what {@link #next} will return. */
  StoredRow peek(int wanted) {
    while (fetched.isEmpty() && !remaining.isEmpty()) {
      Pending request = pending == null ? request(wanted) : pending;
      remaining.addAll(0, receive(remaining.remove(0), request));
    }
    return fetched.peek();
  }

  /** Requests more rows if none are buffered. Does not block. */
  void prefetch(int wanted) {
    if (pending == null && fetched.isEmpty() && !remaining.isEmpty()) {
      pending = request(wanted);
    }
  }

  private Pending request(int wanted) {
    int limit = Math.min(wanted, fetchRows);
    return new Pending(
        limit, database.read(remaining.get(0).select(limit).consistent(consistent), deadline));
  }

  @Override
  public boolean mayHaveMore() {
    return !fetched.isEmpty() || !remaining.isEmpty();
  }

  /** Waits for the first rows of a range and returns what remains of it. */
  private List<? extends RowRange> receive(RowRange range, Pending request) {
    int limit = request.limit();
    try {
      AsyncResultSet reply = Database.await(request.reply(), deadline);
      int received = reply.remaining();
      buffer(reply);
      boolean reachedEnd = received < limit;
      // The buffer was empty before, and buffer() discards the rows that do not fit.
      boolean keptAll = fetched.size() == received;
      return reachedEnd && keptAll ? List.of() : range.after(fetched.getLast().key());
    } catch (TurnNeededException e) {
      fetchRows = Math.max(1, limit / 8);
      throw e;
    } catch (TransientException e) {
      if (CqlErrors.isResponseTooLarge(e) && limit > 1) {
        fetchRows = Math.max(1, limit / 8);
        return List.of(range);
      }
      if (CqlErrors.isRangeTooWide(e) && !range.halves().isEmpty()) {
        // Cassandra rejects a read that meets too many deleted rows. Each half has fewer.
        rejection = e;
        return range.halves();
      }
      throw rejection != null && deadline.hasPassed() ? rejection : e;
    } finally {
      pending = null;
    }
  }

  private void buffer(AsyncResultSet reply) {
    int largest = 0;
    long bytes = 0;
    for (Row row : reply.currentPage()) {
      StoredRow stored = RowRange.decode(space, row);
      fetched.add(stored);
      int size = stored.cell() == null ? 0 : stored.cell().length();
      largest = Math.max(largest, size);
      bytes += size;
      if (bytes > MAX_BUFFER_BYTES) {
        break;
      }
    }
    if (largest > 0) {
      fetchRows = Math.min(MAX_FETCH_ROWS, 1 + FETCH_BYTES / scanners / largest);
    } else if (!fetched.isEmpty()) {
      // A run of deleted rows must not be read in the small steps that suit large rows.
      fetchRows = Math.max(fetchRows, Math.min(2 * fetchRows, FIRST_FETCH_ROWS / scanners));
    }
  }
}
