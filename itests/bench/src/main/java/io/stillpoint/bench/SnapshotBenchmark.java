package io.stillpoint.bench;

import io.stillpoint.api.snapshot.EntryCursor;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.bench.baseline.MongoLoops;
import io.stillpoint.bench.baseline.SqliteFiles;
import io.stillpoint.bench.load.BulkLoader;
import io.stillpoint.bench.measure.Contender;
import io.stillpoint.bench.measure.Goal;
import io.stillpoint.bench.server.Instances;
import io.stillpoint.bench.server.MongoServer;
import io.stillpoint.bench.server.PostgresServer;
import io.stillpoint.bench.server.Scratch;
import io.stillpoint.postgres.PostgresInstance;
import io.stillpoint.postgres.snapshot.StepListener;
import io.stillpoint.sqlite.SqliteInstance;
import io.stillpoint.support.lifecycle.BackendInstance;
import java.io.IOException;
import java.io.InputStream;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Objects;
import org.sqlite.jdbc4.JDBC4Connection;

/** Compares the read rate of a snapshot with direct scans of the same data. */
final class SnapshotBenchmark {
  private static final int SQLITE_ITEMS = 200_000;
  private static final int POSTGRES_ITEMS = 300_000;
  private static final int MONGO_ITEMS = 300_000;
  private static final int FETCH_SIZE = 1000;
  private static final String BY_KEY = "Snapshot in key order";
  private static final String ANY_ORDER = "Snapshot in any order";
  private static final String SELECT = "SELECT k, w, v FROM ";

  private SnapshotBenchmark() {}

  /** Compares with JDBC cursors on the same file and on an unindexed copy of the table. */
  static void runOnSqlite(Report report) throws Exception {
    report.heading("snapshot: %,d items of 450 bytes, inserted in random order", SQLITE_ITEMS);
    try (Scratch folder = Scratch.create("snapshot")) {
      BulkLoader.createTable(folder);
      try (SqliteInstance instance = Instances.openSqlite(folder)) {
        StoredTable table = BulkLoader.table(instance.storage());
        BulkLoader.load(
            instance.storage(), table, BulkLoader::item, BulkLoader.shuffled(SQLITE_ITEMS));
        compareOnSqlite(
            Contender.scan(BY_KEY, SQLITE_ITEMS, () -> readSnapshot(instance, table, true)),
            Contender.scan(ANY_ORDER, SQLITE_ITEMS, () -> readSnapshot(instance, table, false)),
            folder,
            report);
      }
    }
  }

  private static void compareOnSqlite(
      Contender byKey, Contender anyOrder, Scratch folder, Report report) throws Exception {
    try (JDBC4Connection original = SqliteFiles.open(folder.sqliteFile(), true);
        JDBC4Connection copy = SqliteFiles.open(folder.resolve("rowid.db"), false)) {
      String items = SqliteFiles.itemsTable(original);
      copyInInsertionOrder(original, items, copy);
      compare(report, byKey, sqliteCursor("JDBC by key", original, items + " ORDER BY k"), 0.8);
      compare(
          report,
          anyOrder,
          sqliteCursor("JDBC by rowid", original, items + " ORDER BY rowid"),
          0.8);
      Contender sequential = sqliteCursor("sequential scan", copy, "t");
      compare(report, anyOrder, sequential, 0.6);
      compare(report, byKey, sequential, 0.6);
    }
  }

  /** Compares with a binary JDBC cursor and with COPY in psql. */
  static void runOnPostgres(Report report) throws Exception {
    report.heading("postgres-snapshot: %,d items of 450 bytes", POSTGRES_ITEMS);
    try (Scratch folder = Scratch.create("snapshot");
        PostgresServer postgres = new PostgresServer()) {
      postgres.configureAsHome(folder);
      BulkLoader.createTable(folder);
      try (PostgresInstance instance = postgres.open(StepListener.NONE);
          Connection connection = postgres.connect();
          Statement statement = connection.createStatement()) {
        StoredTable table = BulkLoader.table(instance.storage());
        BulkLoader.load(
            instance.storage(), table, BulkLoader::item, BulkLoader.inOrder(POSTGRES_ITEMS));
        String relation = BulkLoader.postgresRelation(table);
        statement.execute("VACUUM ANALYZE " + relation);
        Contender snapshot =
            Contender.scan(BY_KEY, POSTGRES_ITEMS, () -> readSnapshot(instance, table, true));
        Contender cursor =
            Contender.scan("JDBC cursor", POSTGRES_ITEMS, () -> readCursor(connection, relation));
        Contender psql =
            Contender.scan("psql COPY", POSTGRES_ITEMS, () -> readWithPsql(postgres, relation));
        compare(report, snapshot, cursor, 0.85);
        compare(report, snapshot, psql, 1.2);
      }
    }
  }

  /** Compares with a driver cursor over the same collection. */
  static void runOnMongo(Report report) throws Exception {
    report.heading("mongodb-snapshot: %,d items of 450 bytes", MONGO_ITEMS);
    try (Scratch folder = Scratch.create("snapshot");
        MongoServer mongo = new MongoServer()) {
      mongo.configureAsDefault(folder);
      BulkLoader.createTable(folder);
      try (BackendInstance instance = mongo.open()) {
        StoredTable table = BulkLoader.table(instance.storage());
        BulkLoader.load(
            instance.storage(), table, BulkLoader::item, BulkLoader.inOrder(MONGO_ITEMS));
        compare(
            report,
            Contender.scan(BY_KEY, MONGO_ITEMS, () -> readSnapshot(instance, table, true)),
            Contender.scan(
                "driver cursor",
                MONGO_ITEMS,
                () -> MongoLoops.readCursor(mongo.database(), table.id())),
            0.8);
      }
    }
  }

  private static void compare(Report report, Contender snapshot, Contender baseline, double goal)
      throws Exception {
    report.evaluate(Goal.atLeast(snapshot.name(), baseline.name(), goal), snapshot, baseline);
  }

  static long readSnapshot(BackendInstance instance, StoredTable table, boolean byKey) {
    long items = 0;
    try (TableSnapshot snapshot =
            Objects.requireNonNull(instance.snapshots(), "the backend has no snapshots")
                .openTableSnapshot(
                    table.account(), table.name(), Deadline.after(Duration.ofSeconds(30)));
        EntryCursor cursor = byKey ? snapshot.items() : snapshot.itemsInAnyOrder()) {
      while (cursor.next() != null) {
        items++;
      }
    }
    return items;
  }

  private static Contender sqliteCursor(String name, Connection connection, String from) {
    return Contender.scan(name, SQLITE_ITEMS, () -> readRows(connection, SELECT + from, 0));
  }

  private static long readCursor(Connection postgres, String relation) throws SQLException {
    // The PostgreSQL driver honors the fetch size only inside a transaction.
    postgres.setAutoCommit(false);
    try {
      return readRows(
          postgres, "SELECT p, t, w, v FROM " + relation + " ORDER BY p, t", FETCH_SIZE);
    } finally {
      postgres.rollback();
    }
  }

  /** Reads every column of every row and returns the row count. */
  static long readRows(Connection connection, String sql, int fetchSize) throws SQLException {
    long items = 0;
    long bytes = 0;
    try (PreparedStatement select = connection.prepareStatement(sql)) {
      select.setFetchSize(fetchSize);
      try (ResultSet rows = select.executeQuery()) {
        int columns = rows.getMetaData().getColumnCount();
        for (; rows.next(); items++) {
          for (int column = 1; column <= columns; column++) {
            bytes += rows.getBytes(column).length;
          }
        }
      }
    }
    if (bytes < items * 450) {
      throw new SQLException("The scan returned only " + bytes + " bytes for " + items + " items");
    }
    return items;
  }

  private static long readWithPsql(PostgresServer postgres, String relation) throws Exception {
    String uri = "postgresql://postgres@localhost:" + postgres.port() + "/" + postgres.database();
    Process process =
        new ProcessBuilder("psql", "-d", uri, "-c", "COPY " + relation + " TO STDOUT")
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    InputStream in = process.getInputStream();
    long lines = 0;
    byte[] buffer = new byte[1 << 16];
    for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
      for (int i = 0; i < n; i++) {
        lines += buffer[i] == '\n' ? 1 : 0;
      }
    }
    if (process.waitFor() != 0) {
      throw new IOException("psql exited with status " + process.exitValue());
    }
    return lines;
  }

  private static void copyInInsertionOrder(Connection from, String items, Connection to)
      throws SQLException {
    try (Statement write = to.createStatement()) {
      write.execute("CREATE TABLE t (k BLOB, w BLOB, v BLOB)");
      write.execute("BEGIN");
      try (Statement read = from.createStatement();
          ResultSet rows = read.executeQuery(SELECT + items + " ORDER BY rowid");
          PreparedStatement insert = to.prepareStatement("INSERT INTO t VALUES (?, ?, ?)")) {
        while (rows.next()) {
          for (int column = 1; column <= 3; column++) {
            insert.setBytes(column, rows.getBytes(column));
          }
          insert.executeUpdate();
        }
      }
      write.execute("COMMIT");
    }
  }
}
