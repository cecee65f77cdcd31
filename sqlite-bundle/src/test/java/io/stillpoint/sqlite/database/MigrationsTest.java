package io.stillpoint.sqlite.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.sqlite.database.Migrations.Migration;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("COORD-6")
class MigrationsTest {
  private static final Migration ONE = new Migration(1, List.of("CREATE TABLE a (x)"));
  private static final Migration TWO =
      new Migration(2, List.of("CREATE TABLE b (x)", "INSERT INTO a VALUES (1)"));
  private static final Migration THREE = new Migration(3, List.of("CREATE TABLE c (x)"));
  private static final Migration PARENT_AND_CHILD =
      new Migration(
          1,
          List.of(
              "CREATE TABLE parent (id INTEGER PRIMARY KEY, size INTEGER)",
              "CREATE INDEX by_size ON parent (size)",
              "CREATE TABLE child (parent_id REFERENCES parent ON DELETE CASCADE)",
              "INSERT INTO parent VALUES (1, 10), (2, 20)",
              "INSERT INTO child VALUES (2)"));

  @TempDir Path folder;
  private final List<Connection> connections = new ArrayList<>();

  @AfterEach
  void close() {
    connections.forEach(Connection::close);
  }

  private Connection open() throws SQLException {
    Connection connection = Connection.openWriter(folder.resolve("t.db"));
    connections.add(connection);
    connection.enableWal();
    return connection;
  }

  @Test
  void concurrentRunnersApplyEachVersionOnce() throws Exception {
    CyclicBarrier barrier = new CyclicBarrier(4);
    List<Callable<Void>> runners = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      Connection connection = open();
      runners.add(() -> {
        barrier.await(20, TimeUnit.SECONDS);
        Migrations.apply(connection, "t", List.of(ONE, TWO, THREE));
        return null;
      });
    }
    for (Future<Void> runner : run(runners)) {
      runner.get();
    }
    Connection connection = open();
    assertEquals(List.of(1, 2, 3), applied(connection));
    assertEquals(1, connection.queryLong("SELECT count(*) FROM a"));
  }

  /** Control: the same race fails if the version is read before the write lock is taken. */
  @Test
  void concurrentRunnersFailWithoutEarlyLock() throws Exception {
    Migrations.apply(open(), "t", List.of(ONE));
    CyclicBarrier barrier = new CyclicBarrier(4);
    List<Callable<Void>> runners = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      Connection connection = open();
      runners.add(() -> {
        connection.execute("BEGIN");
        long version = connection.queryLong("SELECT max(version) FROM migrations");
        barrier.await(20, TimeUnit.SECONDS);
        if (version < 2) {
          connection.executeOnce("CREATE TABLE b (x)");
          connection.executeOnce("INSERT INTO migrations VALUES (2, '')");
        }
        connection.execute("COMMIT");
        return null;
      });
    }
    int failed = 0;
    for (Future<Void> runner : run(runners)) {
      try {
        runner.get();
      } catch (ExecutionException e) {
        assertInstanceOf(SQLException.class, e.getCause());
        failed++;
      }
    }
    assertEquals(3, failed);
  }

  private static List<Future<Void>> run(List<Callable<Void>> tasks) throws InterruptedException {
    ExecutorService threads = Executors.newFixedThreadPool(tasks.size());
    try {
      return threads.invokeAll(tasks, 30, TimeUnit.SECONDS);
    } finally {
      threads.shutdownNow();
    }
  }

  @Test
  void rollsBackFailedMigrationAndAllowsRetry() throws Exception {
    Connection connection = open();
    Migration broken =
        new Migration(2, List.of("CREATE TABLE b (x)", "INSERT INTO none VALUES (1)"));
    assertThrows(SQLException.class, () -> Migrations.apply(connection, "t", List.of(ONE, broken)));
    assertEquals(List.of(1), applied(connection));
    assertEquals(0, connection.queryLong("SELECT count(*) FROM sqlite_schema WHERE name = 'b'"));
    Migrations.apply(connection, "t", List.of(ONE, TWO));
    assertEquals(List.of(1, 2), applied(connection));
  }

  /** SQLite cannot add a constraint to a table, so this creates, copies, drops and renames. */
  private static Migration rebuildParent(String rowsToKeep) {
    return new Migration(
        2,
        List.of(
            "CREATE TABLE rebuilt (id INTEGER PRIMARY KEY, size INTEGER CHECK (size > 0))",
            "INSERT INTO rebuilt SELECT * FROM parent WHERE " + rowsToKeep,
            "DROP TABLE parent",
            "ALTER TABLE rebuilt RENAME TO parent",
            "CREATE INDEX by_size ON parent (size)"));
  }

  @Test
  void addsConstraintByRebuildingReferencedTable() throws Exception {
    Connection connection = open();
    Migrations.apply(connection, "t", List.of(PARENT_AND_CHILD, rebuildParent("true")));
    assertEquals(List.of(1, 2), applied(connection));
    // With foreign keys enforced, dropping the old table would have deleted the child.
    assertEquals(20, connection.queryLong("SELECT size FROM child JOIN parent ON id = parent_id"));
    assertEquals(1, connection.queryLong("SELECT count(*) FROM pragma_index_list('parent')"));
    assertThrows(
        SQLException.class, () -> connection.executeOnce("INSERT INTO parent VALUES (3, 0)"));
  }

  @Test
  void rollsBackRebuildThatBreaksForeignKey() throws Exception {
    Connection connection = open();
    List<Migration> migrations = List.of(PARENT_AND_CHILD, rebuildParent("id = 1"));
    SQLException failure =
        assertThrows(SQLException.class, () -> Migrations.apply(connection, "t", migrations));
    assertEquals("Migration 2 would break a foreign key of table child.", failure.getMessage());
    assertEquals(List.of(1), applied(connection));
    assertEquals(2, connection.queryLong("SELECT count(*) FROM parent"));
  }

  @Test
  void upgradesOlderFormat() throws Exception {
    Connection connection = open();
    Migrations.apply(connection, "t", List.of(ONE));
    Migrations.apply(connection, "t", List.of(ONE, TWO));
    assertEquals(List.of(1, 2), applied(connection));
  }

  @Test
  void rejectsNewerFormatWithoutChangingIt() throws Exception {
    Connection connection = open();
    Migrations.apply(connection, "t", List.of(ONE, TWO, THREE));
    DatabaseException refused =
        assertThrows(
            DatabaseException.class, () -> Migrations.apply(connection, "t.db", List.of(ONE, TWO)));
    assertTrue(refused.isPermanent());
    assertEquals(
        "t.db has format 3; this version of Stillpoint reads up to format 2:"
            + " start the newer version that wrote it. If that was an updated backend, add --pin with its jar.",
        refused.getMessage());
    assertEquals(List.of(1, 2, 3), applied(connection));
  }

  private static List<Integer> applied(Connection connection) throws SQLException {
    return connection.list("SELECT version FROM migrations ORDER BY version", row -> row.getInt(1));
  }
}
