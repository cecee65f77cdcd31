package io.stillpoint.postgres.storage;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.postgres.catalog.Relation;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;

/**
 * Decodes a page from a capped query, the fast way to read a range. Not thread-safe.
 *
 * <p>A capped query limits the number of rows and the size of each value. That bounds its result,
 * so it needs neither the sort nor the running total of {@link RangeReader}. In return it can fail
 * to produce the page, and the caller must then use {@link RangeReader}.
 *
 * <p>Its rows are in index order and begin with three columns: the key's prefix, the write ID and
 * the value. The value is null if it exceeds the cap, or if the key is longer than the indexed
 * prefix, in which case the index order may not be the key order. A row without a prefix stands for
 * an empty range. The query yields no row at all unless {@link #FENCE_ADMITS}.
 */
final class CappedPage {
  /** A condition whose parameters are the table's ID, its revision and the space. */
  static final String FENCE_ADMITS =
      "EXISTS (SELECT FROM fence f WHERE f.table_id = ?"
          + " AND f.revision = ? AND f.state = 'LIVE' AND ? = ANY (f.spaces))";

  private enum State {
    /** Without a row, it is unknown whether the fence has admitted the query. */
    NO_ROWS,
    OPEN,
    /** The page is complete, and another row follows it. */
    FULL,
    /** The page needs an entry that the query has left out. */
    TOO_LARGE
  }

  private final Relation relation;
  private final int entryCap;
  private final PageBuilder page;
  private State state = State.NO_ROWS;

  /** Starts a page for a query that returns at most one row more than {@code entryCap}. */
  CappedPage(RangeRequest request, Relation relation, int entryCap) {
    this.relation = relation;
    this.entryCap = entryCap;
    page = new PageBuilder(request);
  }

  /** Takes the current row. Ignores it if the page has already ended. */
  void add(ResultSet row) throws SQLException {
    if (state == State.FULL || state == State.TOO_LARGE) {
      return;
    }
    state = State.OPEN;
    byte[] prefix = row.getBytes(1);
    if (prefix == null) {
      return;
    }
    byte[] value = row.getBytes(3);
    if (page.isFull()) {
      state = State.FULL;
    } else if (value == null || page.count() == entryCap) {
      state = State.TOO_LARGE;
    } else {
      EntryKey key = relation.entryKey(prefix, Bytes.EMPTY.array());
      page.add(new Entry(key, WriteId.of(row.getBytes(2)), Bytes.wrap(value)));
    }
  }

  /** Returns the page after the last row, or empty if the query could not produce it. */
  Optional<Page> result() {
    return switch (state) {
      case OPEN -> Optional.of(page.build(false));
      case FULL -> Optional.of(page.build(true));
      case NO_ROWS, TOO_LARGE -> Optional.empty();
    };
  }
}
