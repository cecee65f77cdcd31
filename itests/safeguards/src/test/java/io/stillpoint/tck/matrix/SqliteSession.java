package io.stillpoint.tck.matrix;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteException;

/**
 * Runs plain SQL on one connection to a SQLite file shared with other processes. For each input
 * line, prints the first result value, the update count or SQLite's error code.
 */
final class SqliteSession {
  private SqliteSession() {}

  public static void main(String[] arguments) throws Exception {
    SQLiteConfig config = new SQLiteConfig();
    config.setBusyTimeout(2_000);
    try (Connection connection = config.createConnection("jdbc:sqlite:" + arguments[0]);
        Statement statement = connection.createStatement()) {
      System.out.println("ready");
      BufferedReader lines =
          new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        System.out.println(execute(statement, line));
      }
    }
  }

  private static String execute(Statement statement, String sql) throws SQLException {
    try {
      if (!statement.execute(sql)) {
        return Integer.toString(statement.getUpdateCount());
      }
      try (ResultSet row = statement.getResultSet()) {
        return row.next() ? row.getString(1) : "none";
      }
    } catch (SQLiteException e) {
      return e.getResultCode().name();
    }
  }
}
