package io.stillpoint.bench.baseline;

import io.stillpoint.bench.server.PostgresServer;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Locale;

/**
 * Puts or gets single rows with one prepared statement on a dedicated connection. Not thread-safe.
 */
final class PostgresRowStatement implements AutoCloseable {
  private static final int ITEM_BYTES = 450;
  private static final byte[] EMPTY_RESPONSE = "{}".getBytes(StandardCharsets.US_ASCII);

  private final boolean puts;
  private final byte[] item = new byte[ITEM_BYTES];
  private final Connection connection;
  private final PreparedStatement statement;

  PostgresRowStatement(PostgresServer server, boolean puts) throws SQLException {
    this.puts = puts;
    connection = server.connect();
    statement =
        connection.prepareStatement(
            puts
                ? "INSERT INTO bare VALUES (?, ?) ON CONFLICT (k) DO UPDATE SET v = excluded.v"
                : "SELECT v FROM bare WHERE k = ?");
  }

  /** Creates the baseline table if necessary and inserts the given number of rows. */
  static void createTable(PostgresServer server, int rowCount) throws SQLException {
    try (Connection connection = server.connect();
        Statement statement = connection.createStatement()) {
      statement.execute("CREATE TABLE IF NOT EXISTS bare (k bytea PRIMARY KEY, v bytea NOT NULL)");
      statement.execute(
          "INSERT INTO bare SELECT convert_to(lpad(n::text, 12, '0'), 'UTF8'),"
              + " convert_to(repeat('x', "
              + ITEM_BYTES
              + "), 'UTF8') FROM generate_series(0, "
              + (rowCount - 1)
              + ") n ON CONFLICT DO NOTHING");
      statement.execute("ANALYZE bare");
    }
  }

  /** Puts or gets the row with the given number and returns a response body. */
  byte[] execute(int number) throws SQLException {
    String key = String.format(Locale.ROOT, "%012d", number);
    statement.setBytes(1, key.getBytes(StandardCharsets.UTF_8));
    if (puts) {
      statement.setBytes(2, item);
      statement.executeUpdate();
      return EMPTY_RESPONSE;
    }
    try (ResultSet rows = statement.executeQuery()) {
      byte[] value = rows.next() ? rows.getBytes(1) : EMPTY_RESPONSE;
      if (value.length != ITEM_BYTES) {
        throw new SQLException("The baseline table has no complete row for key " + key);
      }
      return value;
    }
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }
}
