package io.stillpoint.postgres.storage;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.postgres.catalog.Relation;
import io.stillpoint.postgres.database.Session;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Builds the SQL that scans a whole space for a snapshot, and decodes the resulting rows. */
public final class SpaceQuery {
  /**
   * The largest value returned with its row, which limits a fetch of 1,000 rows to 5 MB. Fetching a
   * larger value separately adds only a few microseconds.
   */
  private static final int MAX_INLINE_BYTES = 5000;

  private static final String INDEX_ORDER = " ORDER BY p, d";

  /**
   * The location and length in bytes of a value that the scan omitted.
   *
   * @param row the row's {@code ctid}, which is stable for the life of the snapshot
   */
  public record LargeValue(String row, int length) {}

  private final Relation relation;

  /** The part of the relation to scan, or null for all of it. */
  private final @Nullable KeyBounds bounds;

  private final String order;

  /**
   * Creates a query for a whole space.
   *
   * @param keyOrdered true for index order, which equals key order up to the first row that {@link
   *     #mayBeOutOfOrder}; false for physical order, which is faster
   */
  public SpaceQuery(TableId table, int space, boolean keyOrdered) {
    relation = Relation.of(table, space);
    bounds = relation.endKey() == null ? null : KeyBounds.from(relation, relation.firstKey());
    order = keyOrdered ? INDEX_ORDER : "";
  }

  private SpaceQuery(Relation relation, KeyBounds bounds, String order) {
    this.relation = relation;
    this.bounds = bounds;
    this.order = order;
  }

  /**
   * Returns whether the scan is in index order and this row's key is longer than the indexed
   * prefix.
   */
  public boolean mayBeOutOfOrder(ResultSet row) throws SQLException {
    return order.equals(INDEX_ORDER) && row.getBytes(2).length > 0;
  }

  /**
   * Returns a query that continues in exact key order from the first row that {@link
   * #mayBeOutOfOrder}. PostgreSQL then sorts the keys that share a prefix.
   */
  public SpaceQuery sortedFrom(ResultSet row) throws SQLException {
    // Resume at the smallest key that extends this row's prefix.
    byte[] p = row.getBytes(1);
    KeyBounds rest = KeyBounds.from(relation, Arrays.copyOf(p, p.length + 1));
    return new SpaceQuery(relation, rest, " ORDER BY " + rest.order());
  }

  private String from() {
    return " FROM " + relation.name() + (bounds == null ? "" : bounds.where()) + order;
  }

  /** Returns the scan whose rows {@link #entry} and {@link #largeValue} decode. */
  public String rowsSql() {
    String isLarge = "octet_length(v) > " + MAX_INLINE_BYTES;
    return "SELECT p, t, w, CASE WHEN "
        + isLarge
        + " THEN NULL ELSE v END, CASE WHEN "
        + isLarge
        + " THEN octet_length(v) END, CASE WHEN "
        + isLarge
        + " THEN ctid::text END"
        + from();
  }

  /**
   * Returns a query that takes an array of {@code ctid} strings and yields {@code (ctid, value)} in
   * any order.
   */
  public String largeValuesSql() {
    return "SELECT ctid::text, v FROM " + relation.name() + " WHERE ctid = ANY (?::tid[])";
  }

  /** Binds the parameters of {@link #rowsSql} and returns the statement. */
  public PreparedStatement bind(PreparedStatement select) throws SQLException {
    if (bounds != null) {
      bounds.bind(select, 1);
    }
    return select;
  }

  /** Decodes the current row. The value is empty if the scan omitted it. */
  public Entry entry(ResultSet row) throws SQLException {
    byte[] value = row.getBytes(4);
    return new Entry(
        relation.entryKey(row.getBytes(1), row.getBytes(2)),
        WriteId.of(row.getBytes(3)),
        value == null ? Bytes.EMPTY : Bytes.wrap(value));
  }

  /** Returns the location of the current row's omitted value, or null if the value was included. */
  public @Nullable LargeValue largeValue(ResultSet row) throws SQLException {
    int length = row.getInt(5);
    return row.wasNull() ? null : new LargeValue(row.getString(6), length);
  }

  /**
   * Returns whether an index can provide key order: the key columns must be {@code bytea}, and a
   * valid unique B-tree index must start with {@code p} (PG-9).
   */
  public boolean isKeyOrdered(Session session) throws SQLException {
    return session.isTrue(
        "SELECT (SELECT count(*) = 2 FROM pg_attribute a WHERE a.attrelid = r.oid"
            + " AND a.attname IN ('p', 't') AND a.atttypid = 'bytea'::regtype)"
            + " AND EXISTS (SELECT FROM pg_index i JOIN pg_attribute a"
            + " ON a.attrelid = i.indrelid AND a.attnum = i.indkey[0]"
            + " JOIN pg_class c ON c.oid = i.indexrelid JOIN pg_am m ON m.oid = c.relam"
            + " WHERE i.indrelid = r.oid AND i.indisunique AND i.indisvalid"
            + " AND i.indpred IS NULL AND a.attname = 'p' AND m.amname = 'btree')"
            + " FROM (SELECT to_regclass(?)::oid AS oid) r",
        relation.name());
  }
}
