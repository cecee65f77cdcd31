package io.stillpoint.postgres.storage;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.postgres.catalog.Fence;
import io.stillpoint.postgres.catalog.Relation;
import io.stillpoint.postgres.catalog.StoredKey;
import io.stillpoint.postgres.database.Database;
import io.stillpoint.postgres.database.Session;
import io.stillpoint.postgres.database.UndefinedRelationException;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Reads entries by key. One statement reads the entries and the fences, so both come from the same
 * snapshot.
 */
final class EntryReader {
  private final Database database;

  EntryReader(Database database) {
    this.database = database;
  }

  List<Entry> read(List<TableRevision> tables, List<ReadKey> keys, Deadline deadline) {
    return readFenced(
        tables,
        session ->
            tables.size() == 1 && keys.stream().mapToInt(ReadKey::space).distinct().count() == 1
                ? readOneSpace(session, tables.get(0), keys)
                : readManySpaces(session, tables, keys),
        deadline);
  }

  /**
   * Runs a read whose statement joins the fence.
   *
   * @throws io.stillpoint.api.error.StaleRevisionException if a table's revision has changed,
   *     including when the relation to read has been dropped
   */
  <T> T readFenced(List<TableRevision> tables, Database.Work<T> read, Deadline deadline) {
    try {
      return database.read(read, deadline);
    } catch (UndefinedRelationException e) {
      for (TableRevision table : tables) {
        database.read(session -> Fence.find(session, table.table()), deadline).require(table, true);
      }
      throw new InternalException("a table has no such space: " + e.getMessage(), e);
    }
  }

  /** Handles the common case with a simpler statement than {@link EntryQuery}. */
  private static List<Entry> readOneSpace(Session session, TableRevision table, List<ReadKey> keys)
      throws SQLException {
    int space = keys.get(0).space();
    Relation relation = Relation.of(table.table(), space);
    byte[][] p = new byte[keys.size()][];
    byte[][] d = new byte[keys.size()][];
    for (int i = 0; i < keys.size(); i++) {
      StoredKey key = relation.key(keys.get(i).key());
      p[i] = key.prefix();
      d[i] = key.digest();
    }
    try (PreparedStatement select =
        session.prepare(
            "SELECT "
                + Fence.COLUMNS
                + ", ? = ANY (f.spaces), k.i, e.w, e.v FROM fence f"
                + " CROSS JOIN unnest(?::bytea[], ?::bytea[]) WITH ORDINALITY AS k(p, d, i)"
                + " LEFT JOIN "
                + relation.name()
                + " e ON e.p = k.p AND e.d = k.d WHERE f.table_id = ?")) {
      select.setInt(1, space);
      select.setArray(2, session.array("bytea", p));
      select.setArray(3, session.array("bytea", d));
      select.setObject(4, table.table().value());
      try (ResultSet rows = select.executeQuery()) {
        if (!rows.next()) {
          throw Fence.none(table.table()).stale(table);
        }
        Fence.of(table.table(), rows, 1).require(table, rows.getBoolean(3));
        Entry[] entries = new Entry[keys.size()];
        do {
          int index = rows.getInt(4) - 1;
          byte[] writeId = rows.getBytes(5);
          if (writeId != null) {
            entries[index] =
                new Entry(keys.get(index).key(), WriteId.of(writeId), Bytes.wrap(rows.getBytes(6)));
          }
        } while (rows.next());
        return Arrays.asList(entries);
      }
    }
  }

  private static List<Entry> readManySpaces(
      Session session, List<TableRevision> tables, List<ReadKey> keys) throws SQLException {
    EntryQuery query = new EntryQuery(tables);
    for (int i = 0; i < keys.size(); i++) {
      query.add(i, keys.get(i).table(), keys.get(i).space(), keys.get(i).key(), true);
    }
    EntryQuery.Result found = query.run(session);
    found.require(tables);
    List<Entry> entries = new ArrayList<>(keys.size());
    for (int i = 0; i < keys.size(); i++) {
      entries.add(found.entries().get(i));
    }
    return entries;
  }
}
