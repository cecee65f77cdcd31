package io.stillpoint.postgres.storage;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.postgres.catalog.StoredKey;
import io.stillpoint.postgres.database.Sql;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds statements that write any number of rows in one relation, using array parameters. The
 * parameter rows have the alias {@code k} and the relation has the alias {@code e}.
 */
final class RowStatements {
  /**
   * Writes an empty WAL record. A transaction that writes no WAL does not wait for synchronous
   * standbys.
   */
  static final String EMIT_WAL_RECORD =
      "SELECT pg_logical_emit_message(true, 'stillpoint', ''::text)";

  static final String INSERT_COLUMNS = " (p, t, d, w, v) SELECT k.p, k.t, k.d, k.w, k.v FROM ";
  static final String OR_REPLACE =
      " ON CONFLICT (p, d) DO UPDATE SET w = excluded.w, v = excluded.v";

  /**
   * Joins the parameter rows to the stored rows that have the expected write ID, if any. With a
   * plain equality on {@code p}, the planner could cache a scan of the whole index while the
   * relation is small.
   */
  static final String MATCHES = "e.p = ANY (ARRAY[k.p]) AND e.d = k.d AND (k.x = '' OR e.w = k.x)";

  /**
   * An entry in its stored form.
   *
   * @param value null to delete the row
   * @param expected the write ID that an update or delete requires, or null for any
   */
  record Row(StoredKey key, WriteId writeId, @Nullable Bytes value, @Nullable WriteId expected) {
    Bytes requireValue() {
      if (value == null) {
        throw new IllegalStateException("a deletion has no value");
      }
      return value;
    }
  }

  private RowStatements() {}

  /** Appends an upsert that writes rows in the given order. */
  static Sql put(Sql sql, String relation, List<Row> rows) {
    sql.append("INSERT INTO ").append(relation).append(INSERT_COLUMNS);
    return select(sql, rows, "ptdwv").append(") k" + OR_REPLACE);
  }

  /** Appends a statement that deletes rows. */
  static Sql delete(Sql sql, String relation, List<Row> rows) {
    sql.append("DELETE FROM ").append(relation).append(" e USING ");
    return select(sql, rows, "pdx").append(") k WHERE " + MATCHES);
  }

  /**
   * Appends a subquery that yields the rows, without its closing parenthesis. In a select list,
   * unlike in FROM, {@code unnest} does not copy its result.
   *
   * @param columns one letter per column: those of a {@link Relation}, or {@code x} for the
   *     expected write ID
   */
  static Sql select(Sql sql, List<Row> rows, String columns) {
    for (int i = 0; i < columns.length(); i++) {
      char name = columns.charAt(i);
      sql.append(i == 0 ? "(SELECT " : ", ")
          .append("unnest(?::bytea[]) AS " + name)
          .bindColumn(rows, row -> column(row, name));
    }
    return sql;
  }

  private static byte[] column(Row row, char name) {
    return switch (name) {
      case 'p' -> row.key().prefix();
      case 't' -> row.key().tail();
      case 'd' -> row.key().digest();
      case 'w' -> encode(row.writeId());
      case 'v' -> row.requireValue().array();
      case 'x' -> encode(row.expected());
      default -> throw new IllegalArgumentException("no column " + name);
    };
  }

  /** Encodes a write ID, or null as no bytes. */
  static byte[] encode(@Nullable WriteId writeId) {
    return (writeId == null ? Bytes.EMPTY : writeId.bytes()).array();
  }
}
