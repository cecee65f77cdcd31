package io.stillpoint.bench.baseline;

import io.stillpoint.bench.measure.Contender;
import io.stillpoint.bench.server.PostgresServer;
import java.util.concurrent.Semaphore;

/** Measures database throughput without HTTP: threads put or get random rows, one at a time. */
public final class JdbcLoops {
  /** The default pool size of a PostgreSQL instance. */
  static final int POSTGRES_CONNECTIONS = 10;

  private static final int SQLITE_CALLERS = 32;

  private JdbcLoops() {}

  /** Returns a workload of 32 threads that each submit a row and wait for its group commit. */
  public static Contender.TimedWorkload sqlite(SqliteRowStore rows, int keys) {
    return ParallelLoops.of(
        SQLITE_CALLERS,
        (random, end) -> {
          Semaphore committed = new Semaphore(0);
          long count = 0;
          for (; System.nanoTime() - end < 0; count++) {
            rows.submit(random.nextInt(keys), body -> committed.release());
            committed.acquireUninterruptibly();
          }
          return count;
        });
  }

  /**
   * Returns a workload with one thread per connection, on the table of {@link PostgresRowStore}.
   */
  public static Contender.TimedWorkload postgres(PostgresServer server, boolean puts, int keys) {
    return ParallelLoops.of(
        POSTGRES_CONNECTIONS,
        (random, end) -> {
          long count = 0;
          try (PostgresRowStatement statement = new PostgresRowStatement(server, puts)) {
            for (; System.nanoTime() - end < 0; count++) {
              statement.execute(random.nextInt(keys));
            }
          }
          return count;
        });
  }
}
