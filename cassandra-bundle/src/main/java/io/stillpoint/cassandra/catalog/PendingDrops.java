package io.stillpoint.cassandra.catalog;

import com.datastax.oss.driver.api.core.cql.Row;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.cassandra.cql.Cql;
import io.stillpoint.cassandra.cql.CqlErrors;
import io.stillpoint.cassandra.cql.Database;
import io.stillpoint.cassandra.layout.DeletionMarkers;
import io.stillpoint.cassandra.layout.RowRange;
import io.stillpoint.cassandra.layout.Space;
import io.stillpoint.support.drop.DropAttempt;
import io.stillpoint.support.drop.DropQueue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Removes the data of deleted tables and indexes. The catalog keeps a space until its data is gone,
 * so any server can resume. Space IDs are not reused, so a late delete cannot reach another table's
 * rows. Thread-safe.
 */
public final class PendingDrops implements DropQueue {
  private static final int PAGE_PARTITIONS = 500;

  /**
   * Above this estimated number of partitions, dropping the CQL table is cheaper than emptying it.
   */
  private static final int LARGE_SPACE = 10_000;

  private static final Cql LIST =
      Cql.plain(
          "list partitions",
          "SELECT token(k), TTL(entry) FROM %s"
              + RowRange.Tokens.WHERE
              + " PER PARTITION LIMIT 1 LIMIT "
              + PAGE_PARTITIONS
              + " ALLOW FILTERING");

  /** Spares the static cells, which keep a revoked write from being applied and acknowledged. */
  private static final Cql DELETE =
      Cql.plain("delete partition", "DELETE FROM %s WHERE k = ? AND space = ?");

  private final Database database;
  private final CatalogRows rows;
  private final Catalog catalog;
  private final TablePool pool;

  /** The ranges that failed attempts have left, so that the next one need not start over. */
  private final Map<Space, Deque<RowRange.Tokens>> unfinished = new ConcurrentHashMap<>();

  public PendingDrops(Database database, CatalogRows rows, Catalog catalog, TablePool pool) {
    this.database = database;
    this.rows = rows;
    this.catalog = catalog;
    this.pool = pool;
  }

  @Override
  public List<PendingDrop> pendingDrops(Deadline deadline) {
    return rows.tables(deadline).stream()
        .filter(record -> !record.removedSpaces().isEmpty())
        .map(record ->
            new PendingDrop(record.table().id(), record.dropAt() - System.currentTimeMillis()))
        .toList();
  }

  @Override
  public DropAttempt tryDrop(TableId table, Deadline deadline) {
    while (true) {
      TableRecord record = catalog.find(table, deadline);
      if (record == null || record.removedSpaces().isEmpty()) {
        return DropAttempt.COMPLETE;
      }
      if (record.dropAt() > System.currentTimeMillis()) {
        return DropAttempt.INCOMPLETE;
      }
      record.removedSpaces().forEach(space -> drop(space, deadline));
      catalog.completeDrop(record, deadline);
    }
  }

  private void drop(Space space, Deadline deadline) {
    Deque<RowRange.Tokens> remaining = unfinished.remove(space);
    if (remaining == null) {
      remaining = new ArrayDeque<>(List.of(RowRange.Tokens.of(space, null)));
    }
    try {
      drop(space, remaining, deadline);
    } catch (TransientException e) {
      unfinished.put(space, remaining);
      throw e;
    }
  }

  private void drop(Space space, Deque<RowRange.Tokens> remaining, Deadline deadline) {
    while (!pool.isRetired(space.cqlTable(), deadline)) {
      if (remaining.isEmpty()) {
        return;
      }
      RowRange.Tokens range = remaining.pop();
      try {
        deletePage(range, deadline).forEach(remaining::push);
      } catch (TransientException e) {
        if (range.first() == range.last()) {
          remaining.push(range);
          throw e;
        }
        // A narrower range also helps after a timeout, in the next attempt.
        range.splitTokens().forEach(remaining::push);
        if (!CqlErrors.isRangeTooWide(e)) {
          throw e;
        }
      }
    }
    database.changeSchema("DROP TABLE IF EXISTS " + database.qualified(space.cqlTable()), deadline);
  }

  /** Deletes the first partitions of a range and returns what remains of it. */
  private List<RowRange.Tokens> deletePage(RowRange.Tokens range, Deadline deadline) {
    Space space = range.space();
    List<Long> tokens = new ArrayList<>();
    // Includes deleted partitions, which would slow the scans of the CQL table's next space.
    long partitions = 0;
    if (range.first() == range.last()) {
      tokens.add(range.first());
    } else {
      for (Row row :
          database
              .execute(LIST.on(space.cqlTable(), range.first(), range.last(), space.id()), deadline)
              .currentPage()) {
        tokens.add(row.getLong(0));
        partitions += row.isNull(1) ? 1 : DeletionMarkers.INTERVAL;
      }
    }
    database.executeAll(
        tokens.stream()
            .map(token -> DELETE.on(space.cqlTable(), space.partition(token).key(), space.id()))
            .toList(),
        deadline);
    long reached = tokens.size() < PAGE_PARTITIONS ? range.last() : tokens.get(PAGE_PARTITIONS - 1);
    if (partitions >= PAGE_PARTITIONS
        && (double) partitions
            > LARGE_SPACE
                * (RowRange.Tokens.shareBefore(reached)
                    - RowRange.Tokens.shareBefore(tokens.get(0)))) {
      pool.tryRetire(space, deadline);
    }
    return reached == range.last()
        ? List.of()
        : List.of(new RowRange.Tokens(space, reached + 1, range.last()));
  }
}
