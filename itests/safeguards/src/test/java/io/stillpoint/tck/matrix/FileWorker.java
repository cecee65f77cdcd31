package io.stillpoint.tck.matrix;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteErrorCode;

/**
 * Claims jobs from a SQLite file shared with other processes, which the server itself never does.
 *
 * <p>The arguments are the file and SQLite's busy timeout in milliseconds. With a timeout of 0 the
 * worker retries after a random delay. It starts after one input line and prints its job count (or
 * {@code failed}) and the number of SQLITE_BUSY errors.
 */
final class FileWorker {
  private FileWorker() {}

  public static void main(String[] arguments) throws Exception {
    int busyTimeout = Integer.parseInt(arguments[1]);
    SQLiteConfig config = new SQLiteConfig();
    config.setJournalMode(SQLiteConfig.JournalMode.WAL);
    config.setBusyTimeout(busyTimeout);
    try (Connection connection = config.createConnection("jdbc:sqlite:" + arguments[0])) {
      System.out.println("ready");
      new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).readLine();
      System.out.println(drain(connection, busyTimeout == 0));
    }
    System.exit(0);
  }

  private static String drain(Connection connection, boolean retries) throws SQLException {
    int jobs = 0;
    int busy = 0;
    while (true) {
      try {
        if (!claimOne(connection)) {
          return jobs + " " + busy;
        }
        jobs++;
      } catch (SQLException e) {
        if ((e.getErrorCode() & 0xFF) != SQLiteErrorCode.SQLITE_BUSY.code) {
          throw e;
        }
        busy++;
        if (!retries) {
          return "failed " + busy;
        }
        LockSupport.parkNanos(
            TimeUnit.MICROSECONDS.toNanos(ThreadLocalRandom.current().nextInt(200, 5_000)));
      }
    }
  }

  /** Claims and completes one job. Returns false if none is left. */
  private static boolean claimOne(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute("BEGIN IMMEDIATE");
      try {
        long id;
        try (ResultSet row =
            statement.executeQuery("SELECT coalesce(min(id), 0) FROM job WHERE claims = 0")) {
          row.next();
          id = row.getLong(1);
        }
        if (id != 0) {
          try (PreparedStatement update =
              connection.prepareStatement("UPDATE job SET claims = claims + 1 WHERE id = ?")) {
            update.setLong(1, id);
            update.executeUpdate();
          }
        }
        statement.execute("COMMIT");
        return id != 0;
      } catch (SQLException e) {
        statement.execute("ROLLBACK");
        throw e;
      }
    }
  }
}
