package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Set;
import java.util.TreeSet;
import org.sqlite.SQLiteDataSource;

/**
 * The metadata in a server's SQLite file, read without any server code.
 *
 * @param catalog the ID and name of each client table in the backend's catalog
 * @param deleting the names of tables in state DELETING
 * @param registry the ID and name of each table in the name registry
 * @param relations the existing data relations, each named by a letter and a table number
 * @param required the relations that the cataloged tables need
 * @param reclaiming the relations waiting to be emptied and dropped
 * @param intents the number of unfinished table creations and deletions
 * @param building the indexes in state CREATING, as table/index
 */
record DatabaseFile(
    Set<String> catalog,
    Set<String> deleting,
    Set<String> registry,
    Set<String> relations,
    Set<String> required,
    Set<String> reclaiming,
    int intents,
    Set<String> building) {

  /** The document of a hidden table need not be JSON. */
  private static final String FROM_INDEXES =
      " FROM tables, json_each(iif(account = 'stillpoint', '{}', CAST(document AS TEXT)), '$.indexes.L') x";

  /** Reads the database of a data folder. The server may be running, stopped or killed. */
  static DatabaseFile of(Path data) throws SQLException {
    SQLiteDataSource source = new SQLiteDataSource();
    source.setUrl("jdbc:sqlite:" + data.resolve("data").resolve("local.db"));
    try (Connection connection = source.getConnection()) {
      return new DatabaseFile(
          queryStrings(
              connection, "SELECT id || ' ' || name FROM tables WHERE account <> 'stillpoint'"),
          queryStrings(connection, "SELECT name FROM tables WHERE state = 'DELETING'"),
          queryStrings(
              connection,
              "SELECT json_extract(CAST(value AS TEXT), '$.table') || ' '"
                  + " || json_extract(CAST(value AS TEXT), '$.name')"
                  + " FROM revisions WHERE collection = 'table'"),
          queryStrings(
              connection,
              "SELECT name FROM sqlite_master WHERE type = 'table' AND name GLOB '[iox][0-9]*'"),
          queryStrings(
              connection,
              "SELECT 'i' || number FROM tables UNION SELECT 'o' || number FROM tables UNION"
                  + " SELECT 'x' || number || '_16' FROM tables WHERE name IN ('probe-1', 'probe-scratch') UNION"
                  + " SELECT 'x' || number || '_' || json_extract(x.value, '$.M.space.N')"
                  + FROM_INDEXES
                  + " WHERE state = 'LIVE'"
                  + " AND json_extract(x.value, '$.M.status.S') <> 'DELETING'"),
          queryStrings(connection, "SELECT relation FROM reclaim"),
          queryStrings(connection, "SELECT key FROM intents WHERE active = 1").size(),
          queryStrings(
              connection,
              "SELECT name || '/' || json_extract(x.value, '$.M.name.S')"
                  + FROM_INDEXES
                  + " WHERE json_extract(x.value, '$.M.status.S') = 'CREATING'"));
    }
  }

  private static Set<String> queryStrings(Connection connection, String query) throws SQLException {
    Set<String> texts = new TreeSet<>();
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(query)) {
      while (rows.next()) {
        texts.add(rows.getString(1));
      }
    }
    return texts;
  }

  /** Returns whether no creation, deletion or reclamation is in progress. */
  boolean isSettled() {
    return intents == 0 && deleting.isEmpty() && reclaiming.isEmpty();
  }

  /**
   * Asserts that nothing is in progress, that the registry and the catalog agree (RT-11), and that
   * no relation is missing or orphaned.
   */
  void assertSettled() {
    assertEquals(0, intents, () -> "unfinished creations or deletions: " + this);
    assertEquals(registry, catalog, "the catalog matches the registry");
    assertEquals(Set.of(), deleting, "tables still being deleted");
    assertEquals(Set.of(), reclaiming, "relations not yet reclaimed");
    assertEquals(required, relations, "the data relations match the catalog");
  }
}
