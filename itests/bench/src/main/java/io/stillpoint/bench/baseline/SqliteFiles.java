package io.stillpoint.bench.baseline;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Properties;
import org.sqlite.SQLiteConfig;
import org.sqlite.jdbc4.JDBC4Connection;

/** Opens SQLite files through plain JDBC with the backend's page size and cache size. */
public final class SqliteFiles {
  private static final int PAGE_BYTES = 4096;
  private static final int CACHE_KIB = 4 << 10;

  private SqliteFiles() {}

  /** Opens a connection, which the caller must close. */
  public static JDBC4Connection open(Path file, boolean readOnly) throws SQLException {
    SQLiteConfig config = new SQLiteConfig();
    config.setReadOnly(readOnly);
    config.setPageSize(PAGE_BYTES);
    config.setCacheSize(-CACHE_KIB);
    Properties properties = config.toProperties();
    return new JDBC4Connection("jdbc:sqlite:" + file, file.toString(), properties);
  }

  /** Returns the name of the SQL table with the items of the table "bench". */
  public static String itemsTable(Connection connection) throws SQLException {
    return "i" + tableNumber(connection, "bench");
  }

  /** Returns the number that the backend uses in the names of a table's SQL tables. */
  public static long tableNumber(Connection connection, String table) throws SQLException {
    try (PreparedStatement select =
        connection.prepareStatement("SELECT number FROM tables WHERE name = ?")) {
      select.setString(1, table);
      try (ResultSet found = select.executeQuery()) {
        if (!found.next()) {
          throw new SQLException("Table '" + table + "' does not exist");
        }
        return found.getLong(1);
      }
    }
  }
}
