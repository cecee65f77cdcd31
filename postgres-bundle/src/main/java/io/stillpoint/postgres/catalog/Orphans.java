package io.stillpoint.postgres.catalog;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Orphan;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.postgres.database.Session;
import io.stillpoint.support.drop.DropAttempt;
import java.sql.Array;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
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
    String sql =
        "SELECT relname FROM pg_class WHERE relkind = 'r'"
            + " AND relnamespace = to_regnamespace(current_schema())";
    Map<String, TableId> found = new TreeMap<>();
    for (String name : session.list(sql, row -> row.getString(1))) {
      TableId table = Relation.table(name);
      if (table != null) {
        found.put(name, table);
      }
    }
    return found;
  }

  /** Returns those of the tables that have a catalog row, in any state. */
  private static Set<TableId> findCataloged(Session session, Collection<TableId> tables)
      throws SQLException {
    Array ids = session.array("uuid", tables.stream().map(TableId::value).toArray());
    return Set.copyOf(
        session.list("SELECT id FROM tables WHERE id = ANY (?::uuid[])", Catalog::id, ids));
  }

  private static List<Orphan> sizes(Session session, Set<String> relations) throws SQLException {
    List<Orphan> orphans = new ArrayList<>();
    try (PreparedStatement select =
        session.prepare(
            "SELECT relname, pg_total_relation_size(oid) FROM pg_class"
                + " WHERE relname = ANY (?::text[])"
                + " AND relnamespace = to_regnamespace(current_schema())")) {
      select.setArray(1, session.textArray(relations));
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
    tables.forEach((id, relations) ->
        dropped.addAll(
            databases
                .catalog()
                .write(
                    session -> reclaim(session, new TableId(id), relations, deadline), deadline)));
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
            : databases
                .data()
                .write(
                    session -> {
                      List<String> uncommitted = drop(session, table, relations);
                      catalog.requireLocksHeld();
                      return uncommitted;
                    },
                    deadline);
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
    String sql =
        "INSERT INTO tables (id, account, name, revision, state, spaces, document)"
            + " VALUES (?, '', ?, 0, ?, '{}', '') ON CONFLICT DO NOTHING";
    return session.update(sql, table.value(), table.toString(), RowState.CREATING.name()) == 1;
  }

  private static List<String> drop(Session session, TableId table, List<String> names)
      throws SQLException {
    List<String> existing = sizes(session, Set.copyOf(names)).stream().map(Orphan::name).toList();
    if (existing.isEmpty()
        || RelationDrops.tryDrop(session, existing) != DropAttempt.Result.DROPPED) {
      return List.of();
    }
    session.update(
        "INSERT INTO fence VALUES (?, 0, ?, '{}') ON CONFLICT (table_id)"
            + " DO UPDATE SET state = excluded.state, spaces = excluded.spaces",
        table.value(),
        RowState.GONE.name());
    return existing;
  }
}
