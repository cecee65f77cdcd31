package io.stillpoint.tck.matrix;

import io.stillpoint.tck.process.WorkerProcess;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.sqlite.SQLiteConfig;

/**
 * Claims jobs in a plain JDBC loop, as a baseline for the claim rate. Takes the same arguments as a
 * worker. Reads {@code QUEUE COUNT} lines and prints the elapsed microseconds for each.
 */
final class BareClaims {
  private static final String SQLITE =
      "UPDATE jobs SET state = 'CLAIMED', due = CAST(unixepoch('subsec') * 1000 AS INTEGER) + ?,"
          + " owner = ?, epoch = (SELECT number FROM recovery_epoch), generation = generation + 1,"
          + " token = ? WHERE id = (SELECT id FROM jobs WHERE queue = ? AND state <> 'DONE' AND"
          + " (due <= CAST(unixepoch('subsec') * 1000 AS INTEGER) OR (state = 'CLAIMED' AND epoch <"
          + " (SELECT number FROM recovery_epoch))) ORDER BY sequence LIMIT 1) RETURNING id";

  private BareClaims() {}

  public static void main(String[] arguments) throws Exception {
    boolean sqlite = arguments[0].equals("sqlite");
    try (Connection connection = sqlite ? openSqlite(arguments[1]) : openPostgres(arguments);
        PreparedStatement claim =
            connection.prepareStatement(sqlite ? SQLITE : postgresClaimSql())) {
      System.out.println("ready");
      BufferedReader lines =
          new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        String[] words = line.split(" ", -1);
        System.out.println(claim(claim, words[0], Integer.parseInt(words[1])));
      }
    }
  }

  /** Opens the file with the backend's settings: WAL mode and a sync on each commit. */
  private static Connection openSqlite(String path) throws SQLException {
    SQLiteConfig config = new SQLiteConfig();
    config.setJournalMode(SQLiteConfig.JournalMode.WAL);
    config.setSynchronous(SQLiteConfig.SynchronousMode.FULL);
    return config.createConnection("jdbc:sqlite:" + path);
  }

  private static Connection openPostgres(String[] arguments) throws SQLException {
    Connection connection = ScratchServer.connect(WorkerProcess.address(arguments));
    try (Statement statement = connection.createStatement()) {
      statement.execute("SET search_path = stillpoint");
      // Use the backend's planner settings.
      statement.execute("SET enable_seqscan = off");
      statement.execute("SET enable_sort = off");
      statement.execute("SET enable_bitmapscan = off");
      statement.execute("SET plan_cache_mode = force_generic_plan");
    }
    return connection;
  }

  /** Returns the claim statement that the PostgreSQL backend uses. */
  private static String postgresClaimSql() throws ReflectiveOperationException {
    Field claim =
        Class.forName("io.stillpoint.postgres.coordination.PostgresJobs").getDeclaredField("CLAIM");
    claim.setAccessible(true);
    return (String) claim.get(null);
  }

  private static long claim(PreparedStatement claim, String queue, int count) throws SQLException {
    long began = System.nanoTime();
    for (int i = 0; i < count; i++) {
      claim.setLong(1, 3_600_000);
      claim.setString(2, "bare");
      claim.setString(3, "token " + queue + i);
      claim.setString(4, queue);
      try (ResultSet row = claim.executeQuery()) {
        if (!row.next()) {
          throw new IllegalStateException(i + " jobs in " + queue);
        }
      }
    }
    return (System.nanoTime() - began) / 1_000;
  }
}
