package io.stillpoint.bench;

import io.stillpoint.api.snapshot.EntryCursor;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.bench.load.Items;
import io.stillpoint.bench.measure.Goal;
import io.stillpoint.bench.measure.Pairs;
import io.stillpoint.bench.postgres.PostgresServer;
import io.stillpoint.bench.server.Folders;
import io.stillpoint.bench.server.ServerProcess;
import io.stillpoint.bench.snapshot.Bulk;
import io.stillpoint.bench.snapshot.Cursor;
import io.stillpoint.postgres.PostgresInstance;
import io.stillpoint.postgres.snapshot.StepListener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/** A snapshot's stream from PostgreSQL against a bare binary cursor and psql's COPY. */
final class PostgresStream {
  private static final int COUNT = 300_000;
  private static final int FETCH = 1000;

  private PostgresStream() {}

  static void run(Report report)
      throws IOException, InterruptedException, NotRunException, SQLException {
    report.heading(
        "postgres-snapshot: all of "
            + COUNT
            + " items of 450 bytes by key; "
            + Pairs.COUNT
            + " pairs after two warm-ups each");
    Path folder = Files.createTempDirectory(Scratch.folder(), "stream-");
    try (PostgresServer postgres = new PostgresServer(Scratch.folder())) {
      postgres.configure(folder);
      try (ServerProcess server = ServerProcess.startOn(folder, "")) {
        Items.createTable(server.client());
      }
      try (PostgresInstance instance = postgres.open(StepListener.NONE);
          Connection connection = postgres.connect()) {
        StoredTable table = Bulk.table(instance.storage(), "bench");
        Bulk.load(instance.storage(), table, Bulk::item, Bulk.inOrder(COUNT));
        String relation = Bulk.postgresRelation(table);
        execute(connection, "VACUUM ANALYZE " + relation);
        Cursor ours = new Cursor("snapshot", () -> drain(instance, table));
        report.judge(
            Goal.atLeast("Snapshot stream by key", "bare binary cursor", 0.85),
            Pairs.run(
                ours, new Cursor("cursor", () -> cursor(connection, relation)), report.out()));
        report.judge(
            Goal.atLeast("Snapshot stream by key", "psql COPY TO STDOUT", 1.2),
            Pairs.run(ours, new Cursor("psql", () -> psql(postgres, relation)), report.out()));
      }
    } finally {
      Folders.delete(folder);
    }
  }

  private static void execute(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private static long drain(PostgresInstance instance, StoredTable table) throws IOException {
    long items = 0;
    try (TableSnapshot snapshot =
            instance.snapshots().openTableSnapshot(table.account(), table.name());
        EntryCursor cursor = snapshot.items()) {
      while (cursor.next() != null) {
        items++;
      }
    }
    return whole(items);
  }

  private static long cursor(Connection connection, String relation)
      throws SQLException, IOException {
    long items = 0;
    long bytes = 0;
    connection.setAutoCommit(false);
    try (PreparedStatement select =
        connection.prepareStatement("SELECT p, t, w, v FROM " + relation + " ORDER BY p, t")) {
      select.setFetchSize(FETCH);
      try (ResultSet rows = select.executeQuery()) {
        while (rows.next()) {
          bytes += rows.getBytes(1).length + rows.getBytes(2).length;
          bytes += rows.getBytes(3).length + rows.getBytes(4).length;
          items++;
        }
      }
    } finally {
      connection.rollback();
      connection.setAutoCommit(true);
    }
    if (bytes < items * 450) {
      throw new IOException(items + " items of " + bytes + " bytes");
    }
    return whole(items);
  }

  private static long psql(PostgresServer postgres, String relation)
      throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(
                "psql",
                "-h",
                "localhost",
                "-p",
                Integer.toString(postgres.port()),
                "-U",
                "postgres",
                "-d",
                postgres.database(),
                "-c",
                "COPY " + relation + " TO STDOUT")
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    long lines = 0;
    byte[] buffer = new byte[1 << 16];
    for (int n = process.getInputStream().read(buffer);
        n >= 0;
        n = process.getInputStream().read(buffer)) {
      for (int i = 0; i < n; i++) {
        lines += buffer[i] == '\n' ? 1 : 0;
      }
    }
    if (process.waitFor() != 0) {
      throw new IOException("psql ended with " + process.exitValue());
    }
    return whole(lines);
  }

  private static long whole(long items) throws IOException {
    if (items != COUNT) {
      throw new IOException("read " + items + " items of " + COUNT);
    }
    return items;
  }
}
