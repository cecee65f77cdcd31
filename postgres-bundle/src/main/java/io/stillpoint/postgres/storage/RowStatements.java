package io.stillpoint.postgres.storage;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.postgres.catalog.StoredKey;
import io.stillpoint.postgres.database.Session;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;

/**
 * Builds statements that write or delete any number of rows in one relation, using array
 * parameters.
 */
final class RowStatements {
  /** An entry in its stored form. */
  record Row(StoredKey key, WriteId writeId, Bytes value) {}

  private RowStatements() {}

  /** Returns an upsert that writes rows in the given order. Bind it with {@link #bindPut}. */
  static String put(String relation) {
    return put(relation, "", "", "");
  }

  /**
   * Returns an upsert of the rows that pass a filter.
   *
   * @param array an additional array parameter with a leading comma, such as {@code , ?::bigint[]}
   * @param name the column name for that array's elements, with a leading comma
   * @param filter a WHERE clause, in which the row has the alias {@code k}
   */
  static String put(String relation, String array, String name, String filter) {
    return "INSERT INTO "
        + relation
        + " (p, t, d, w, v) SELECT k.p, k.t, k.d, k.w, k.v"
        + " FROM unnest(?::bytea[], ?::bytea[], ?::bytea[], ?::bytea[], ?::bytea[]"
        + array
        + ") AS k(p, t, d, w, v"
        + name
        + ")"
        + filter
        + " ON CONFLICT (p, d) DO UPDATE SET w = excluded.w, v = excluded.v";
  }

  static int bindPut(Session session, PreparedStatement put, int first, List<Row> rows)
      throws SQLException {
    int index = first;
    index = bindBytes(session, put, index, rows.stream().map(row -> row.key().prefix()).toList());
    index = bindBytes(session, put, index, rows.stream().map(row -> row.key().tail()).toList());
    index = bindBytes(session, put, index, rows.stream().map(row -> row.key().digest()).toList());
    index =
        bindBytes(
            session, put, index, rows.stream().map(row -> row.writeId().bytes().array()).toList());
    return bindBytes(session, put, index, rows.stream().map(row -> row.value().array()).toList());
  }

  /** Returns a statement that deletes rows by key. Bind it with {@link #bindDelete}. */
  static String delete(String relation) {
    return "DELETE FROM "
        + relation
        + " e USING unnest(?::bytea[], ?::bytea[]) AS k(p, d) WHERE e.p = k.p AND e.d = k.d";
  }

  static int bindDelete(Session session, PreparedStatement delete, int first, List<StoredKey> keys)
      throws SQLException {
    int index = bindBytes(session, delete, first, keys.stream().map(StoredKey::prefix).toList());
    return bindBytes(session, delete, index, keys.stream().map(StoredKey::digest).toList());
  }

  private static int bindBytes(
      Session session, PreparedStatement statement, int index, List<byte[]> elements)
      throws SQLException {
    statement.setArray(index, session.array("bytea", elements.toArray(byte[][]::new)));
    return index + 1;
  }
}
