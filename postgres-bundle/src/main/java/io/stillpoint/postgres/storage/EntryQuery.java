package io.stillpoint.postgres.storage;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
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
 * One statement that reads the fences of some tables and any entries of theirs, all of one instant.
 */
final class EntryQuery {
  /** An entry to read. */
  private record Wanted(int index, EntryKey key, StoredKey stored, boolean whole) {}

  /**
   * What it found.
   *
   * @param fences of every table asked for
   * @param spaces whether each table has the spaces asked for
   * @param entries by index; those asked for without their value have an empty one
   * @param transaction the id of the transaction, if that was asked for and there is a table
   */
  record Found(
      Map<TableId, Fence> fences,
      Map<TableId, Boolean> spaces,
      Map<Integer, Entry> entries,
      String transaction) {
    /** Lets a read through that was planned under these revisions. */
    void require(List<TableRevision> tables) {
      tables.forEach(table -> fences.get(table.table()).require(table, spaces.get(table.table())));
    }
  }

  private final List<TableRevision> tables;
  private final boolean ofWriter;
  private final Map<TableId, Set<Integer>> spaces = new HashMap<>();
  private final SortedMap<Relation, List<Wanted>> wanted = new TreeMap<>();
  private final Map<Integer, EntryKey> keys = new HashMap<>();

  EntryQuery(List<TableRevision> tables) {
    this(tables, false);
  }

  /**
   * @param ofWriter whether the transaction's id is wanted, which it has from then on
   */
  EntryQuery(List<TableRevision> tables, boolean ofWriter) {
    this.tables = tables;
    this.ofWriter = ofWriter;
    tables.forEach(table -> spaces.put(table.table(), new LinkedHashSet<>()));
  }

  /** Asks whether a table has a space. */
  void use(TableId table, int space) {
    spaces.get(table).add(space);
  }

  /**
   * Asks for an entry.
   *
   * @param index what the answer calls it
   * @param whole false if its write id is enough
   */
  void add(int index, TableId table, int space, EntryKey key, boolean whole) {
    use(table, space);
    Relation relation = Relation.of(table, space);
    keys.put(index, key);
    wanted
        .computeIfAbsent(relation, r -> new ArrayList<>())
        .add(new Wanted(index, key, relation.key(key), whole));
  }

  private String sql() {
    StringBuilder sql =
        new StringBuilder(
            "SELECT NULL::integer, f.table_id, "
                + Fence.COLUMNS
                + ", f.spaces @> a.spaces, "
                + (ofWriter ? "convert_to(pg_current_xact_id()::text, 'UTF8')" : "NULL::bytea")
                + ", NULL::bytea"
                + " FROM unnest(?::uuid[]) AS n(id) JOIN fence f ON f.table_id = n.id"
                + " CROSS JOIN LATERAL (SELECT coalesce(array_agg(s.space), '{}') AS spaces"
                + " FROM unnest(?::uuid[], ?::integer[]) AS s(id, space) WHERE s.id = n.id) a");
    for (Relation relation : wanted.keySet()) {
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
    List<UUID> owners = new ArrayList<>();
    List<Integer> numbers = new ArrayList<>();
    spaces.forEach(
        (table, used) ->
            used.forEach(
                space -> {
                  owners.add(table.value());
                  numbers.add(space);
                }));
    select.setArray(
        index++,
        session.array("uuid", tables.stream().map(table -> table.table().value()).toArray()));
    select.setArray(index++, session.array("uuid", owners.toArray()));
    select.setArray(index++, session.array("int4", numbers.toArray()));
    for (List<Wanted> group : wanted.values()) {
      select.setArray(index++, session.array("int4", group.stream().map(Wanted::index).toArray()));
      select.setArray(
          index++,
          session.array("bytea", group.stream().map(w -> w.stored().p()).toArray(byte[][]::new)));
      select.setArray(
          index++,
          session.array("bytea", group.stream().map(w -> w.stored().d()).toArray(byte[][]::new)));
      select.setArray(index++, session.array("bool", group.stream().map(Wanted::whole).toArray()));
    }
  }

  private Found read(ResultSet rows) throws SQLException {
    Map<TableId, Fence> fences = new HashMap<>();
    Map<TableId, Boolean> has = new HashMap<>();
    for (TableRevision table : tables) {
      fences.put(table.table(), Fence.none(table.table()));
      has.put(table.table(), false);
    }
    Map<Integer, Entry> entries = new HashMap<>();
    String transaction = null;
    while (rows.next()) {
      int index = rows.getInt(1);
      if (rows.wasNull()) {
        TableId table = new TableId(rows.getObject(2, UUID.class));
        fences.put(table, Fence.of(table, rows, 3));
        has.put(table, rows.getBoolean(5));
        transaction = ofWriter ? Bytes.wrap(rows.getBytes(6)).utf8() : null;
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
    return new Found(fences, has, entries, transaction);
  }

  Found run(Session session) throws SQLException {
    try (PreparedStatement select = session.prepare(sql())) {
      bind(session, select);
      try (ResultSet rows = select.executeQuery()) {
        return read(rows);
      }
    }
  }
}
