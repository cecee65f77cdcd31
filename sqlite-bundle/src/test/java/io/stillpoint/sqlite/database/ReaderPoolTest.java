package io.stillpoint.sqlite.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.storage.Deadline;
import java.nio.file.Path;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that expired reads are interrupted and leave their connection reusable. */
@Timeout(60)
@Tag("DDB-12")
class ReaderPoolTest {
  private static final String COUNT =
      "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ?)"
          + " SELECT count(*) FROM n";

  @TempDir Path folder;

  /** Counts to a number inside a transaction. */
  private static long count(Connection connection, long to) throws SQLException {
    connection.execute("BEGIN");
    PreparedStatement select = connection.prepare(COUNT);
    select.setLong(1, to);
    try (ResultSet rows = select.executeQuery()) {
      rows.next();
      long counted = rows.getLong(1);
      connection.execute("COMMIT");
      return counted;
    }
  }

  @Test
  void reusesConnectionAfterInterruptedRead() throws Exception {
    Path file = folder.resolve("t.db");
    Connection.openWriter(file).close();
    ReaderPool readers = new ReaderPool(List.of(Connection.openReader(file)));
    ScheduledExecutorService watch = Executors.newSingleThreadScheduledExecutor();
    var unused =
        watch.scheduleWithFixedDelay(readers::enforceDeadlines, 5, 5, TimeUnit.MILLISECONDS);
    try {
      for (int round = 0; round < 3; round++) {
        SQLException failure =
            assertThrows(
                SQLException.class,
                () ->
                    readers.read(
                        connection -> count(connection, Long.MAX_VALUE),
                        Deadline.after(Duration.ofMillis(50))));
        assertTrue(SqliteErrors.isInterrupt(failure), failure::toString);
        // The same SQL reuses the cached statements of the only connection.
        long counted =
            readers.read(
                connection -> count(connection, 10), Deadline.after(Duration.ofSeconds(30)));
        assertEquals(10, counted);
      }
    } finally {
      watch.shutdownNow();
      readers.close(Deadline.after(Duration.ofSeconds(10)));
    }
  }

  @Test
  void interruptsStatementStartedAfterStop() throws Exception {
    Path file = folder.resolve("t.db");
    Connection.openWriter(file).close();
    ReaderPool readers = new ReaderPool(List.of(Connection.openReader(file)));
    CountDownLatch begun = new CountDownLatch(1);
    CountDownLatch stopped = new CountDownLatch(1);
    ExecutorService caller = Executors.newSingleThreadExecutor();
    try {
      var read =
          caller.submit(() ->
              readers.read(
                  connection -> {
                    begun.countDown();
                    await(stopped);
                    return count(connection, Long.MAX_VALUE);
                  },
                  Deadline.after(Duration.ofMinutes(10))));
      await(begun);
      readers.stop("the test stops it");
      stopped.countDown();
      assertTrue(readers.close(Deadline.after(Duration.ofSeconds(5))), "every reader is closed");
      assertThrows(ExecutionException.class, () -> read.get(5, TimeUnit.SECONDS));
    } finally {
      // Stop the endless query if the test failed.
      readers.stop("the test ended");
      caller.shutdownNow();
    }
  }

  private static void await(CountDownLatch latch) {
    try {
      assertTrue(latch.await(20, TimeUnit.SECONDS));
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }
}
