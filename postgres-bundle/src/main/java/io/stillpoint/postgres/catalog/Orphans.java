package io.stillpoint.postgres.catalog;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Orphan;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.postgres.database.Session;
import io.stillpoint.support.drop.DropAttempt;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Finds and drops orphans: relations whose table has no catalog row (DROP-11). They result from
 * manual changes, or from restoring the catalog to an earlier time than the data. Normal operation
 * creates none, because in both layouts a table's row exists for as long as its relations do.
 */
public final class Orphans {
  private final Databases databases;

  public Orphans(Databases databases) {
    this.databases = databases;
  }

  /** Returns the orphans, sorted by name. */
  public List<Orphan> find(Deadline deadline) {
    // List the relations before reading the catalog, so that a table being created is not mistaken
    // for an orphan.
    Map<String, TableId> found = databases.data().read(Orphans::relations, deadline);
    if (found.isEmpty()) {
      return List.of();
    }
    Set<TableId> known =
        databases.catalog().read(session -> findCataloged(session, found.values()), deadline);
    found.values().removeIf(known::contains);
    // This read also filters out tables that were deleted between the first two reads.
    return databases.data().read(session -> sizes(session, found.keySet()), deadline);
  }

  private static Map<String, TableId> relations(Session session) throws SQLException {
    Map<String, TableId> found = new TreeMap<>();
    try (PreparedStatement select =
            session.prepare(
                "SELECT relname FROM pg_class WHERE relkind = 'r'"
                    + " AND relnamespace = to_regnamespace(current_schema())");
        ResultSet rows = select.executeQuery()) {
      while (rows.next()) {
        TableId table = Relation.table(rows.getString(1));
        if (table != null) {
          found.put(rows.getString(1), table);
        }
      }
    }
    return found;
  }

  /** Returns those of the tables that have a catalog row, in any state. */
  private static Set<TableId> findCataloged(Session session, Iterable<TableId> tables)
      throws SQLException {
    List<UUID> ids = new ArrayList<>();
    tables.forEach(table -> ids.add(table.value()));
    Set<TableId> known = new HashSet<>();
    try (PreparedStatement select =
        session.prepare("SELECT id FROM tables WHERE id = ANY (?::uuid[])")) {
      select.setArray(1, session.array("uuid", ids.toArray()));
      try (ResultSet rows = select.executeQuery()) {
        while (rows.next()) {
          known.add(new TableId(rows.getObject(1, UUID.class)));
        }
      }
    }
    return known;
  }

  private static List<Orphan> sizes(Session session, Set<String> relations) throws SQLException {
    List<Orphan> orphans = new ArrayList<>();
    try (PreparedStatement select =
        session.prepare(
            "SELECT relname, pg_total_relation_size(oid) FROM pg_class"
                + " WHERE relname = ANY (?::text[])"
                + " AND relnamespace = to_regnamespace(current_schema())")) {
      select.setArray(1, session.array("text", relations.toArray()));
      try (ResultSet rows = select.executeQuery()) {
        while (rows.next()) {
          long bytes = rows.getLong(2);
          // The size is null if the relation has just been dropped.
          if (!rows.wasNull()) {
            orphans.add(new Orphan(rows.getString(1), bytes));
          }
        }
      }
    }
    orphans.sort(Comparator.comparing(Orphan::name));
    return orphans;
  }

  /** Drops the named relations that are still orphans and not in use, and returns their names. */
  public List<String> reclaim(List<String> names, Deadline deadline) {
    Map<UUID, List<String>> tables = new TreeMap<>();
    for (String name : names) {
      TableId table = Relation.table(name);
      if (table != null) {
        tables.computeIfAbsent(table.value(), id -> new ArrayList<>()).add(name);
      }
    }
    List<String> dropped = new ArrayList<>();
    tables.forEach(
        (id, relations) ->
            dropped.addAll(
                databases
                    .catalog()
                    .write(
                        session -> reclaim(session, new TableId(id), relations, deadline),
                        deadline)));
    return dropped;
  }

  /** Drops one table's orphans while blocking any creation with that table's ID. */
  private List<String> reclaim(
      Session catalog, TableId table, List<String> relations, Deadline deadline)
      throws SQLException {
    if (!reserveId(catalog, table)) {
      return List.of();
    }
    List<String> dropped =
        databases.isShared()
            ? drop(catalog, table, relations)
            : databases.data().write(session -> drop(session, table, relations), deadline);
    Catalog.removeRow(catalog, table);
    return dropped;
  }

  /**
   * Reserves the ID with a placeholder row that is never committed. Returns false if the table has
   * a row. A retried creation waits for this transaction and then finds the deleted-table record.
   */
  private static boolean reserveId(Session session, TableId table) throws SQLException {
    // Read first, because the insert would wait for any transaction that is updating the row.
    if (!findCataloged(session, List.of(table)).isEmpty()) {
      return false;
    }
    try (PreparedStatement insert =
        session.prepare(
            "INSERT INTO tables (id, account, name, revision, state, spaces, document)"
                + " VALUES (?, '', ?, 0, '"
                + Catalog.CREATING
                + "', '{}', '') ON CONFLICT DO NOTHING")) {
      insert.setObject(1, table.value());
      insert.setString(2, table.toString());
      return insert.executeUpdate() == 1;
    }
  }

  private static List<String> drop(Session session, TableId table, List<String> names)
      throws SQLException {
    List<String> existing = sizes(session, Set.copyOf(names)).stream().map(Orphan::name).toList();
    if (existing.isEmpty()
        || RelationDrops.tryDrop(session, existing) != DropAttempt.Result.DROPPED) {
      return List.of();
    }
    try (PreparedStatement fence =
        session.prepare(
            "INSERT INTO fence VALUES (?, 0, ?, '{}') ON CONFLICT (table_id)"
                + " DO UPDATE SET state = excluded.state, spaces = excluded.spaces")) {
      fence.setObject(1, table.value());
      fence.setString(2, Fence.GONE);
      fence.executeUpdate();
    }
    return existing;
  }
}
