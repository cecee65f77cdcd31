package io.stillpoint.postgres.storage;

import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.postgres.catalog.Relation;
import io.stillpoint.postgres.catalog.StoredKey;
import io.stillpoint.postgres.database.Session;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Locks the keys of a batch with transaction-level advisory locks. Row locks are not enough,
 * because an absent key has no row.
 *
 * <p>Each key hashes to one of its table's stripes. A change that depends on the current entry (an
 * expectation, a request for the old entry, a delete) locks its stripe exclusively. An
 * unconditional put takes a shared lock. So does a {@link SingleWrite}, whose statement evaluates
 * its own condition. A hash collision only causes extra waiting.
 */
final class LockStripes {
  /** The number of stripes per table. Stripe 0 is the table-wide lock, which every writer takes. */
  private static final int COUNT = 1 << 12;

  /**
   * A batch with more keys locks its tables exclusively instead, because PostgreSQL's lock table
   * holds only a few thousand locks for all sessions.
   */
  static final int MAX_KEYS = 256;

  /**
   * Maps each lock ID to whether it is exclusive. Sorted, so that all batches lock in the same
   * order.
   */
  private final Map<Long, Boolean> locks = new TreeMap<>();

  static long keyLock(TableId table, Relation relation, StoredKey key) {
    // All servers must compute the same stripe, so use only hash codes that the Java specification
    // defines.
    int hash = 31 * (31 * key.hashCode() + relation.name().hashCode()) + relation.prefix();
    hash ^= hash >>> 16;
    return tableLock(table) | Math.max(1, hash & (COUNT - 1));
  }

  /**
   * Returns the ID of the table-wide lock, which must be taken before any of the table's stripes.
   */
  static long tableLock(TableId table) {
    long tableHash =
        table.value().getMostSignificantBits() ^ table.value().getLeastSignificantBits();
    return tableHash & -COUNT;
  }

  void add(TableId table, Relation relation, StoredKey key, boolean exclusive) {
    locks.merge(keyLock(table, relation, key), exclusive, Boolean::logicalOr);
  }

  /**
   * Locks the items relations, which blocks definition changes, and then the stripes.
   *
   * @param keys the number of keys; above {@value #MAX_KEYS} the table-wide advisory locks are
   *     taken exclusively. An exclusive relation lock would wait for any vacuum, with all writers
   *     queued behind it.
   */
  void lock(Session session, List<TableRevision> tables, int keys) throws SQLException {
    boolean exclusive = keys > MAX_KEYS;
    if (exclusive) {
      locks.clear();
    }
    tables.forEach(table -> locks.put(tableLock(table.table()), exclusive));
    String lock =
        tables.stream()
            .map(table -> Relation.items(table.table()))
            .sorted()
            .collect(Collectors.joining(", ", "LOCK TABLE ", ""));
    session.execute(lock + " IN ROW EXCLUSIVE MODE; " + sql());
  }

  /**
   * Returns a statement that takes the advisory locks. It contains their IDs as literals, so do not
   * prepare it.
   */
  private String sql() {
    StringJoiner keys = new StringJoiner(",", "'{", "}'");
    StringJoiner exclusive = new StringJoiner(",", "'{", "}'");
    locks.forEach(
        (key, isExclusive) -> {
          keys.add(Long.toString(key));
          exclusive.add(Boolean.toString(isExclusive));
        });
    return "SELECT count(CASE WHEN s.alone THEN pg_advisory_xact_lock(s.key) IS NULL"
        + " ELSE pg_advisory_xact_lock_shared(s.key) IS NULL END) FROM unnest("
        + keys
        + "::bigint[], "
        + exclusive
        + "::boolean[]) AS s(key, alone)";
  }
}
