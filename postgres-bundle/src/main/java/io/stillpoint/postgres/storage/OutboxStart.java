package io.stillpoint.postgres.storage;

import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.postgres.catalog.Relation;
import io.stillpoint.postgres.catalog.StoredKey;
import io.stillpoint.postgres.database.Sql;
import java.util.HexFormat;

/**
 * Builds the statements that maintain the start of a table's outbox: a key below which it has no
 * live row. Reads begin there, because PostgreSQL keeps deleted rows while any older snapshot is
 * open, and a read would step over all of them.
 *
 * <p>A writer that puts a row below the start lowers the start in the same transaction. An advisory
 * lock keeps the start from advancing between that check and the writer's commit.
 *
 * <p>A row that was updated would pile up versions too. The start is therefore in the key of the
 * first <em>start row</em>: the byte {@code ff}, which follows all spaces, a generation of eight
 * bytes that counts down, and the start. Each new start row sorts before all earlier ones.
 */
record OutboxStart(TableId table) {
  private static final String ADVANCE =
      """
      DO $$ DECLARE
        old_row bytea;
        generation bigint;
        first_live bytea;
        consumed bytea := decode('%3$s', 'hex');
      BEGIN
        SET LOCAL synchronous_commit = off;
        SET LOCAL lock_timeout = %5$s;
        LOCK TABLE %1$s IN ROW EXCLUSIVE MODE;
        PERFORM pg_advisory_xact_lock(%4$s);
        old_row := coalesce(%2$s, decode('ff' || '7ffffffffffffffe' || '%6$02x', 'hex'));
        generation := ('x' || encode(substr(old_row, 2, 8), 'hex'))::bit(64)::bigint;
        SELECT p INTO first_live FROM %1$s
          WHERE p >= substr(old_row, 10) AND p < consumed ORDER BY p LIMIT 1;
        DELETE FROM %1$s WHERE p >= old_row AND p < decode('ff', 'hex') || int8send(generation + 1);
        INSERT INTO %1$s VALUES (
          decode('ff', 'hex') || int8send(generation - 1) || coalesce(first_live, consumed),
          '', '', '', '');
      END $$\
      """;

  /** Returns an expression for the start, which is null until the first advance. */
  static String expression(Relation outbox) {
    return "substr(" + firstStartRow(outbox.name()) + ", 10)";
  }

  private static String firstStartRow(String relation) {
    return "(SELECT p FROM " + relation + " WHERE p >= decode('ff', 'hex') ORDER BY p LIMIT 1)";
  }

  /**
   * Appends the statements that keep the start at or below a new row. They should come last in the
   * transaction, so that it holds the lock only while it commits.
   */
  Sql appendLowering(Sql sql, StoredKey put) {
    String relation = relation();
    // The insert is a statement of its own, so that it takes its snapshot after the lock.
    return sql.append("SELECT pg_advisory_xact_lock_shared(?) IS NULL;")
        .bind(lock())
        .append("INSERT INTO " + relation + " SELECT substr(p, 1, 9) || ?, '', '', '', '' FROM ")
        .bind(put.prefix())
        .append(firstStartRow(relation) + " s WHERE ? < substr(p, 10) ON CONFLICT DO NOTHING;")
        .bind(put.prefix());
  }

  /**
   * Returns a statement that moves the start to the first live row, but not beyond a consumed one.
   * In auto-commit mode it holds the lock neither for a round trip nor for a flush. A crash that
   * loses it also loses every commit that relied on it.
   */
  String advanceSql(StoredKey consumed, long lockTimeoutMillis) {
    return ADVANCE.formatted(
        relation(),
        firstStartRow(relation()),
        HexFormat.of().formatHex(consumed.prefix()),
        lock(),
        lockTimeoutMillis,
        Spaces.PENDING);
  }

  /** Returns the ID of the advisory lock, which is outside the table's stripes. */
  private long lock() {
    return ~LockStripes.tableLock(table);
  }

  private String relation() {
    return Relation.of(table, Spaces.PENDING).name();
  }
}
