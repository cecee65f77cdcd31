package io.stillpoint.sqlite.database;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests shutting down an in-memory database, where a read blocks the writer. */
@Timeout(60)
@Tag("DDB-12")
class InMemoryShutdownTest {
  private final Database database = open();

  private static Database open() {
    try {
      return Database.open("t", null, 1, reason -> {});
    } catch (DatabaseException e) {
      throw new AssertionError(e);
    }
  }

  private static Deadline defaultDeadline() {
    return Deadline.after(Duration.ofSeconds(20));
  }

  /** Misses the first interrupt by waiting between statements, then starts a long query. */
  private long readAfterAbort(Connection connection, CountDownLatch reading) throws SQLException {
    reading.countDown();
    while (!database.submit(writing -> true, defaultDeadline()).toCompletableFuture().isDone()) {
      LockSupport.parkNanos(1_000_000);
    }
    return connection.queryLong(
        "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 1000000000)"
            + " SELECT count(*) FROM n");
  }

  @Test
  void interruptsReadThatWasBetweenStatements() throws Exception {
    database.start(new NoOpListener());
    ExecutorService thread = Executors.newSingleThreadExecutor();
    try {
      CountDownLatch reading = new CountDownLatch(1);
      Future<Long> read =
          thread.submit(() ->
              database.read(connection -> readAfterAbort(connection, reading), defaultDeadline()));
      assertTrue(reading.await(10, TimeUnit.SECONDS));
      assertTrue(database.shutDown("shutting down"), "all calls must return");
      database.close(saving -> {});
      ExecutionException failure = assertThrows(ExecutionException.class, read::get);
      assertTrue(failure.getCause() instanceof TransientException, failure::toString);
    } finally {
      thread.shutdownNow();
    }
  }

  private static final class NoOpListener implements Database.TransactionListener {
    @Override
    public void operationUndone(Connection connection) {}

    @Override
    public void transactionCommitted() {}

    @Override
    public void transactionRolledBack() {}
  }
}
