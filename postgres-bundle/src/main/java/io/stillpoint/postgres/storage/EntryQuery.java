package io.stillpoint.postgres.storage;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.postgres.catalog.Fence;
import io.stillpoint.postgres.catalog.Relation;
import io.stillpoint.postgres.catalog.StoredKey;
import io.stillpoint.postgres.database.Session;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Builds and runs one statement that reads fences and entries of several tables from a single
 * snapshot.
 */
final class EntryQuery {
  /** One requested entry. */
  private record Lookup(int index, EntryKey key, StoredKey stored, boolean withValue) {}

  /**
   * The result of the query.
   *
   * @param fences the fence of every requested table
   * @param spaces whether each table has all the requested spaces
   * @param entries the entries found, by index; a value that was not requested is empty
   * @param transactionId the transaction ID, or null if it was not requested or no fence was found
   */
  record Result(
      Map<TableId, Fence> fences,
      Map<TableId, Boolean> spaces,
      Map<Integer, Entry> entries,
      String transactionId) {
    /** Throws unless every table is at the expected revision and has the requested spaces. */
    void require(List<TableRevision> tables) {
      tables.forEach(table -> fences.get(table.table()).require(table, spaces.get(table.table())));
    }
  }

  private final List<TableRevision> tables;
  private final boolean withTransactionId;
  private final Map<TableId, Set<Integer>> spaces = new HashMap<>();
  private final SortedMap<Relation, List<Lookup>> lookups = new TreeMap<>();
  private final Map<Integer, EntryKey> keys = new HashMap<>();

  EntryQuery(List<TableRevision> tables) {
    this(tables, false);
  }

  /**
   * Creates a query.
   *
   * @param withTransactionId whether to return the transaction ID, which makes PostgreSQL assign
   *     one
   */
  EntryQuery(List<TableRevision> tables, boolean withTransactionId) {
    this.tables = tables;
    this.withTransactionId = withTransactionId;
    tables.forEach(table -> spaces.put(table.table(), new LinkedHashSet<>()));
  }

  /** Adds a check that the table has the space. */
  void checkSpace(TableId table, int space) {
    spaces.get(table).add(space);
  }

  /**
   * Adds an entry to read.
   *
   * @param index the entry's index in the result
   * @param withValue false to read only the write ID
   */
  void add(int index, TableId table, int space, EntryKey key, boolean withValue) {
    checkSpace(table, space);
    Relation relation = Relation.of(table, space);
    keys.put(index, key);
    lookups
        .computeIfAbsent(relation, r -> new ArrayList<>())
        .add(new Lookup(index, key, relation.key(key), withValue));
  }

  private String sql() {
    StringBuilder sql =
        new StringBuilder(
            "SELECT NULL::integer, f.table_id, "
                + Fence.COLUMNS
                + ", f.spaces @> a.spaces, "
                + (withTransactionId
                    ? "convert_to(pg_current_xact_id()::text, 'UTF8')"
                    : "NULL::bytea")
                + ", NULL::bytea"
                + " FROM unnest(?::uuid[]) AS n(id) JOIN fence f ON f.table_id = n.id"
                + " CROSS JOIN LATERAL (SELECT coalesce(array_agg(s.space), '{}') AS spaces"
                + " FROM unnest(?::uuid[], ?::integer[]) AS s(id, space) WHERE s.id = n.id) a");
    for (Relation relation : lookups.keySet()) {
      sql.append(
              " UNION ALL SELECT k.i, NULL, NULL, NULL, NULL, e.w, CASE WHEN k.whole THEN e.v END"
                  + " FROM unnest(?::integer[], ?::bytea[], ?::bytea[], ?::boolean[])"
                  + " AS k(i, p, d, whole) JOIN ")
          .append(relation.name())
          .append(" e ON e.p = k.p AND e.d = k.d");
    }
    return sql.toString();
  }

  private void bind(Session session, PreparedStatement select) throws SQLException {
    int index = 1;
    List<UUID> tableIds = new ArrayList<>();
    List<Integer> numbers = new ArrayList<>();
    spaces.forEach(
        (table, used) ->
            used.forEach(
                space -> {
                  tableIds.add(table.value());
                  numbers.add(space);
                }));
    select.setArray(
        index++,
        session.array("uuid", tables.stream().map(table -> table.table().value()).toArray()));
    select.setArray(index++, session.array("uuid", tableIds.toArray()));
    select.setArray(index++, session.array("int4", numbers.toArray()));
    for (List<Lookup> group : lookups.values()) {
      select.setArray(index++, session.array("int4", group.stream().map(Lookup::index).toArray()));
      select.setArray(
          index++,
          session.array(
              "bytea", group.stream().map(w -> w.stored().prefix()).toArray(byte[][]::new)));
      select.setArray(
          index++,
          session.array(
              "bytea", group.stream().map(w -> w.stored().digest()).toArray(byte[][]::new)));
      select.setArray(
          index++, session.array("bool", group.stream().map(Lookup::withValue).toArray()));
    }
  }

  private Result read(ResultSet rows) throws SQLException {
    Map<TableId, Fence> fences = new HashMap<>();
    Map<TableId, Boolean> hasSpaces = new HashMap<>();
    for (TableRevision table : tables) {
      fences.put(table.table(), Fence.none(table.table()));
      hasSpaces.put(table.table(), false);
    }
    Map<Integer, Entry> entries = new HashMap<>();
    String transactionId = null;
    while (rows.next()) {
      int index = rows.getInt(1);
      if (rows.wasNull()) {
        TableId table = new TableId(rows.getObject(2, UUID.class));
        fences.put(table, Fence.of(table, rows, 3));
        hasSpaces.put(table, rows.getBoolean(5));
        transactionId = withTransactionId ? Bytes.wrap(rows.getBytes(6)).utf8() : null;
      } else {
        byte[] value = rows.getBytes(7);
        entries.put(
            index,
            new Entry(
                keys.get(index),
                WriteId.of(rows.getBytes(6)),
                value == null ? Bytes.EMPTY : Bytes.wrap(value)));
      }
    }
    return new Result(fences, hasSpaces, entries, transactionId);
  }

  Result run(Session session) throws SQLException {
    try (PreparedStatement select = session.prepare(sql())) {
      bind(session, select);
      try (ResultSet rows = select.executeQuery()) {
        return read(rows);
      }
    }
  }
}
