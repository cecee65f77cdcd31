package io.stillpoint.bench.baseline;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyIn;
import org.sqlite.jdbc4.JDBC4Connection;

/**
 * Copies a table between databases with single-threaded bulk JDBC, as the baseline for a swap.
 * There is no change capture, verification or concurrent load.
 */
public final class JdbcCopy {
  private static final int FLUSH_BYTES = 1 << 20;
  private static final byte[] COPY_HEADER =
      "PGCOPY\n\377\r\n\0\0\0\0\0\0\0\0\0".getBytes(StandardCharsets.ISO_8859_1);
  private static final int COLUMNS = 3;
  private static final int ROWS_PER_COMMIT = 2_000;

  private JdbcCopy() {}

  /**
   * Copies the items in a SQLite file to a new PostgreSQL table with binary COPY.
   *
   * @return rows per second
   */
  public static double toPostgres(Path file, Connection postgres) throws SQLException, IOException {
    try (JDBC4Connection sqlite = SqliteFiles.open(file, true);
        Statement create = postgres.createStatement();
        Statement read = sqlite.createStatement()) {
      create.execute("DROP TABLE IF EXISTS bare");
      create.execute("CREATE TABLE bare (k bytea PRIMARY KEY, w bytea NOT NULL, v bytea NOT NULL)");
      long start = System.nanoTime();
      CopyIn copy =
          postgres
              .unwrap(PGConnection.class)
              .getCopyAPI()
              .copyIn("COPY bare FROM STDIN (FORMAT binary)");
      ByteArrayOutputStream buffer = new ByteArrayOutputStream(2 * FLUSH_BYTES);
      DataOutputStream out = new DataOutputStream(buffer);
      out.write(COPY_HEADER);
      long rows = 0;
      try (ResultSet items =
          read.executeQuery("SELECT k, w, v FROM " + SqliteFiles.itemsTable(sqlite))) {
        while (items.next()) {
          out.writeShort(COLUMNS);
          for (int column = 1; column <= COLUMNS; column++) {
            byte[] value = items.getBytes(column);
            out.writeInt(value.length);
            out.write(value);
          }
          rows++;
          if (buffer.size() > FLUSH_BYTES) {
            copy.writeToCopy(buffer.toByteArray(), 0, buffer.size());
            buffer.reset();
          }
        }
      }
      out.writeShort(-1);
      copy.writeToCopy(buffer.toByteArray(), 0, buffer.size());
      copy.endCopy();
      return perSecond(rows, start);
    }
  }

  /**
   * Copies the table created by {@link #toPostgres} to a new SQLite file.
   *
   * @return rows per second
   */
  public static double toSqlite(Connection postgres, Path file) throws SQLException {
    try (JDBC4Connection sqlite = SqliteFiles.open(file, false);
        Statement write = sqlite.createStatement();
        Statement read = postgres.createStatement()) {
      write.execute("PRAGMA journal_mode=WAL");
      write.execute("CREATE TABLE bare (k BLOB PRIMARY KEY, w BLOB, v BLOB)");
      long start = System.nanoTime();
      postgres.setAutoCommit(false);
      read.setFetchSize(ROWS_PER_COMMIT);
      long rows = 0;
      write.execute("BEGIN");
      try (ResultSet items = read.executeQuery("SELECT k, w, v FROM bare");
          PreparedStatement insert = sqlite.prepareStatement("INSERT INTO bare VALUES (?, ?, ?)")) {
        while (items.next()) {
          for (int column = 1; column <= COLUMNS; column++) {
            insert.setBytes(column, items.getBytes(column));
          }
          insert.executeUpdate();
          if (++rows % ROWS_PER_COMMIT == 0) {
            write.execute("COMMIT");
            write.execute("BEGIN");
          }
        }
      }
      write.execute("COMMIT");
      postgres.rollback();
      postgres.setAutoCommit(true);
      return perSecond(rows, start);
    }
  }

  private static double perSecond(long rows, long start) {
    return rows * 1e9 / (System.nanoTime() - start);
  }
}
