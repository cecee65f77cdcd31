package io.stillpoint.tck.matrix;

import io.stillpoint.tck.process.WorkerProcess;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Base64;
import java.util.StringJoiner;
import org.sqlite.SQLiteConfig;

/**
 * Runs SQL through plain JDBC in a separate process, for machines without {@code psql} or {@code
 * sqlite3}. Takes the same arguments as a worker. Runs each input line on a new connection and
 * prints {@link #SUCCESS} or {@code !}, followed by the result in Base64.
 */
final class JdbcReader {
  static final char SUCCESS = '=';

  private JdbcReader() {}

  public static void main(String[] arguments) throws Exception {
    System.out.println("ready");
    BufferedReader lines =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      System.out.println(execute(arguments, line));
    }
  }

  private static String execute(String[] arguments, String sql) {
    try (Connection connection = open(arguments);
        Statement statement = connection.createStatement()) {
      return SUCCESS + encode(statement.execute(sql) ? text(statement.getResultSet()) : "");
    } catch (SQLException e) {
      return "!" + encode(String.valueOf(e.getMessage()));
    }
  }

  private static Connection open(String[] arguments) throws SQLException {
    if (arguments[0].equals("sqlite")) {
      SQLiteConfig config = new SQLiteConfig();
      config.setBusyTimeout(10_000);
      return config.createConnection("jdbc:sqlite:" + Path.of(arguments[1]));
    }
    Connection connection = ScratchServer.connect(WorkerProcess.address(arguments));
    try (Statement statement = connection.createStatement()) {
      statement.execute("SET search_path = stillpoint, public");
    }
    return connection;
  }

  /** Formats rows as psql and sqlite3 do. */
  private static String text(ResultSet rows) throws SQLException {
    StringJoiner lines = new StringJoiner("\n");
    while (rows.next()) {
      StringJoiner line = new StringJoiner("|");
      for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
        String value = rows.getString(i);
        line.add(value == null ? "" : value);
      }
      lines.add(line.toString());
    }
    return lines.toString();
  }

  private static String encode(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }
}
