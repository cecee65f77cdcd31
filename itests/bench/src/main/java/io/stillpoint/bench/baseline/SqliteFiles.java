package io.stillpoint.bench.baseline;

import java.nio.file.Path;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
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

  /**
   * Returns the name of the SQL table with the items, in a Stillpoint database that has one table.
   */
  public static String itemsTable(JDBC4Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet found =
            statement.executeQuery(
                "SELECT name FROM sqlite_master WHERE type = 'table' AND name GLOB 'i[0-9]*'")) {
      String name = found.next() ? found.getString(1) : null;
      if (name == null || found.next()) {
        throw new SQLException("Expected exactly one items table in the SQLite file");
      }
      return name;
    }
  }
}
