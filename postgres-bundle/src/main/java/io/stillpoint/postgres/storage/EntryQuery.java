package io.stillpoint.postgres.storage;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.postgres.catalog.Fence;
import io.stillpoint.postgres.catalog.Relation;
import io.stillpoint.postgres.catalog.StoredKey;
import io.stillpoint.postgres.database.Session;
import io.stillpoint.postgres.database.Sql;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Reads fences and entries of several tables in one statement, and therefore from one snapshot.
 * Holds the result after it has run.
 */
final class EntryQuery {
  private static final String NO_FENCE = "NULL::bigint, NULL::text, NULL::boolean";

  private record Lookup(int index, StoredKey key, WriteId known) {}

  private final List<TableRevision> tables;
  private final boolean withTransactionId;
  private final Map<TableId, Set<Integer>> spaces = new HashMap<>();
  private final SortedMap<String, List<Lookup>> lookups = new TreeMap<>();
  private final List<EntryKey> keys = new ArrayList<>();
  private final List<Entry> entries = new ArrayList<>();
  private final Map<TableId, Fence> fences = new HashMap<>();
  private final Set<TableId> withAllSpaces = new HashSet<>();
  private String transactionId;

  /**
   * Creates a query.
   *
   * @param withTransactionId whether to read the transaction ID, which makes PostgreSQL assign one
   */
  EntryQuery(List<TableRevision> tables, boolean withTransactionId) {
    this.tables = tables;
    this.withTransactionId = withTransactionId;
    tables.forEach(table -> spaces.put(table.table(), new HashSet<>()));
  }

  /** Creates a query for whole entries. */
  static EntryQuery of(List<TableRevision> tables, List<ReadKey> keys) {
    EntryQuery query = new EntryQuery(tables, false);
    ReadKey previous = null;
    Relation relation = null;
    for (ReadKey key : keys) {
      if (previous == null
          || previous.space() != key.space()
          || !previous.table().equals(key.table())) {
        query.checkSpace(key.table(), key.space());
        relation = Relation.of(key.table(), key.space());
      }
      query.add(relation, key.key(), null);
      previous = key;
    }
    return query;
  }

  /** Adds a check that the table has the space. */
  void checkSpace(TableId table, int space) {
    spaces.get(table).add(space);
  }

  /**
   * Adds an entry to read.
   *
   * @param known a write ID for which the value is not needed and is returned empty; may be null
   */
  void add(Relation relation, EntryKey key, WriteId known) {
    lookups
        .computeIfAbsent(relation.name(), name -> new ArrayList<>())
        .add(new Lookup(keys.size(), relation.key(key), known));
    keys.add(key);
    entries.add(null);
  }

  /** Runs the query in its own round trip. */
  EntryQuery run(Session session) throws SQLException {
    try (PreparedStatement select = session.prepare(appendTo(new Sql()));
        ResultSet rows = select.executeQuery()) {
      read(rows);
      return this;
    }
  }

  /**
   * Appends the statement. Its first column is an entry's index, or the complement of a table's
   * index.
   */
  Sql appendTo(Sql sql) {
    for (int i = 0; i < tables.size(); i++) {
      TableId table = tables.get(i).table();
      sql.append(i == 0 ? "" : " UNION ALL ")
          .append("SELECT " + ~i + ", " + Fence.COLUMNS + ", f.spaces @> ?::integer[], ")
          .append(withTransactionId ? "textsend(pg_current_xact_id()::text)" : "NULL::bytea")
          .append(", NULL::bytea FROM fence f WHERE f.table_id = ?")
          .bind(spaces.get(table).stream().mapToInt(Integer::intValue).toArray())
          .bind(table.value());
    }
    return keys.size() == 1 ? appendOnlyLookup(sql) : appendLookups(sql);
  }

  /** Avoids the arrays, whose setup is a large part of the latency of a lone read. */
  private Sql appendOnlyLookup(Sql sql) {
    Lookup lookup = lookups.get(lookups.firstKey()).get(0);
    return sql.append(" UNION ALL SELECT 0, " + NO_FENCE + ", w, CASE WHEN w <> ? THEN v END FROM ")
        .append(lookups.firstKey())
        .append(" WHERE p = ? AND d = ?")
        .bind(RowStatements.encode(lookup.known()))
        .bind(lookup.key().prefix())
        .bind(lookup.key().digest());
  }

  private Sql appendLookups(Sql sql) {
    // OFFSET 0 forces one index lookup per key, whatever the relation's statistics.
    lookups.forEach(
        (relation, group) ->
            sql.append(
                    " UNION ALL SELECT k.i, "
                        + NO_FENCE
                        + ", e.w,"
                        + " CASE WHEN e.w <> k.x THEN e.v END FROM (SELECT unnest(?::integer[]) AS i,"
                        + " unnest(?::bytea[]) AS p, unnest(?::bytea[]) AS d,"
                        + " unnest(?::bytea[]) AS x) k, LATERAL (SELECT w, v FROM ")
                .append(relation)
                .append(" WHERE p = k.p AND d = k.d OFFSET 0) e")
                .bind(group.stream().mapToInt(Lookup::index).toArray())
                .bindColumn(group, lookup -> lookup.key().prefix())
                .bindColumn(group, lookup -> lookup.key().digest())
                .bindColumn(group, lookup -> RowStatements.encode(lookup.known())));
    return sql;
  }

  /** Reads the result of the statement from {@link #appendTo}. */
  void read(ResultSet rows) throws SQLException {
    while (rows.next()) {
      int index = rows.getInt(1);
      if (index < 0) {
        TableId table = tables.get(~index).table();
        fences.put(table, Fence.of(table, rows, 2));
        if (rows.getBoolean(4)) {
          withAllSpaces.add(table);
        }
        transactionId = withTransactionId ? Bytes.wrap(rows.getBytes(5)).utf8() : null;
      } else {
        byte[] value = rows.getBytes(6);
        entries.set(
            index,
            new Entry(
                keys.get(index),
                WriteId.of(rows.getBytes(5)),
                value == null ? Bytes.EMPTY : Bytes.wrap(value)));
      }
    }
  }

  List<TableRevision> tables() {
    return tables;
  }

  Fence fence(TableId table) {
    return fences.getOrDefault(table, Fence.none(table));
  }

  /** Throws unless every table is at the expected revision and has the requested spaces. */
  EntryQuery requireFences() {
    tables.forEach(
        table -> fence(table.table()).require(table, withAllSpaces.contains(table.table())));
    return this;
  }

  /** Returns the entries in the order in which they were added, with null for absent ones. */
  List<Entry> entries() {
    return entries;
  }

  /** Returns the transaction ID, or null if it was not requested or no fence was found. */
  String transactionId() {
    return transactionId;
  }
}
