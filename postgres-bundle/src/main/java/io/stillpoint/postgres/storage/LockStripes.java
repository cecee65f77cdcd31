package io.stillpoint.postgres.storage;

import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.postgres.catalog.Relation;
import io.stillpoint.postgres.database.Session;
import io.stillpoint.postgres.database.Sql;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;

/**
 * Locks the keys of a batch with transaction-level advisory locks. Row locks are not enough,
 * because an absent key has no row.
 *
 * <p>Each key hashes to one of its table's stripes. A change that depends on the current entry (an
 * expectation, a request for the old entry, a delete) locks its stripe exclusively. An
 * unconditional put takes a shared lock. A hash collision only causes extra waiting.
 *
 * <p>A lock's ID has 32 bits for the table and 32 for the stripe. Stripe 0 is the table-wide lock,
 * which every writer takes. All servers must compute the same IDs, so a change to them needs a new
 * schema version.
 */
final class LockStripes {
  /** How a transaction takes its locks. */
  enum Mode {
    /** Skips the locks that other sessions hold. */
    SKIP_BUSY,
    /** Waits for the table-wide lock of its only table, and skips busy stripes. */
    WAIT_FOR_TABLE,
    /** Waits for every lock. */
    WAIT,
    /**
     * Waits for the table-wide locks, exclusively, and takes no stripes. An exclusive relation lock
     * would wait for any vacuum, with all writers queued behind it.
     */
    WHOLE_TABLE;

    boolean skipsStripes() {
      return this == SKIP_BUSY || this == WAIT_FOR_TABLE;
    }

    /** Returns the mode in which to wait for the given number of stripes. */
    static Mode waitingFor(int stripes) {
      return stripes > MAX_STRIPES ? WHOLE_TABLE : WAIT;
    }
  }

  private static final String ACQUIRE =
      "SELECT s.id FROM (SELECT unnest(?::bigint[]) AS id, unnest(?::boolean[]) AS exclusive,"
          + " unnest(?::boolean[]) AS waits) s"
          + " WHERE CASE"
          + " WHEN s.waits AND s.exclusive THEN pg_advisory_xact_lock(s.id) IS NULL"
          + " WHEN s.waits THEN pg_advisory_xact_lock_shared(s.id) IS NULL"
          + " WHEN s.exclusive THEN NOT pg_try_advisory_xact_lock(s.id)"
          + " ELSE NOT pg_try_advisory_xact_lock_shared(s.id) END;";

  /**
   * A batch with more stripes locks its tables exclusively instead, because PostgreSQL's lock table
   * holds only a few thousand locks for all sessions.
   */
  static final int MAX_STRIPES = 256;

  /**
   * Maps each lock ID to whether it is exclusive. Sorted, so that all batches lock in the same
   * order.
   */
  private final Map<Long, Boolean> locks = new TreeMap<>();

  /** Returns the ID of a key's stripe. It is the same in every space, as an owner names none. */
  static long keyLock(TableId table, EntryKey key) {
    CRC32C hash = new CRC32C();
    hash.update(key.joined().array());
    return tableLock(table) | Math.max(1, hash.getValue());
  }

  /**
   * Returns the ID of the table-wide lock, which must be taken before any of the table's stripes.
   */
  static long tableLock(TableId table) {
    long tableHash =
        table.value().getMostSignificantBits() ^ table.value().getLeastSignificantBits();
    return (long) Long.hashCode(tableHash) << Integer.SIZE;
  }

  void add(long stripe, boolean exclusive) {
    locks.merge(stripe, exclusive, Boolean::logicalOr);
  }

  /**
   * Locks the items relations, which blocks definition changes, then takes the advisory locks and
   * runs a query, all in one round trip. The query takes its snapshot after the locks, so its
   * result stays valid until the transaction ends.
   *
   * @return the IDs of the locks that were not granted
   */
  Set<Long> lockAndRead(Session session, Mode mode, EntryQuery query) throws SQLException {
    Sql sql = new Sql().append(lockRelations(query.tables()));
    appendAdvisoryLocks(sql, mode, query.tables());
    try (PreparedStatement statements = session.preparePipeline(query.appendTo(sql))) {
      statements.execute();
      Set<Long> busy = new HashSet<>();
      statements.getMoreResults();
      try (ResultSet rows = statements.getResultSet()) {
        while (rows.next()) {
          busy.add(rows.getLong(1));
        }
      }
      statements.getMoreResults();
      try (ResultSet rows = statements.getResultSet()) {
        query.read(rows);
      }
      return busy;
    }
  }

  private static String lockRelations(List<TableRevision> tables) {
    return tables.stream()
        .map(table -> Relation.items(table.table()))
        .sorted()
        .collect(Collectors.joining(", ", "LOCK TABLE ", " IN ROW EXCLUSIVE MODE;"));
  }

  private void appendAdvisoryLocks(Sql sql, Mode mode, List<TableRevision> tables) {
    if (mode == Mode.WHOLE_TABLE) {
      locks.clear();
    }
    tables.forEach(table -> locks.put(tableLock(table.table()), mode == Mode.WHOLE_TABLE));
    long[] ids = new long[locks.size()];
    boolean[] exclusive = new boolean[ids.length];
    boolean[] waits = new boolean[ids.length];
    int i = 0;
    for (Map.Entry<Long, Boolean> lock : locks.entrySet()) {
      ids[i] = lock.getKey();
      exclusive[i] = lock.getValue();
      waits[i] = !mode.skipsStripes() || (i == 0 && mode == Mode.WAIT_FOR_TABLE);
      i++;
    }
    sql.append(ACQUIRE).bind(ids).bind(exclusive).bind(waits);
  }
}
