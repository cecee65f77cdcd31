package io.stillpoint.bench.baseline;

import io.stillpoint.bench.server.PostgresServer;
import io.stillpoint.support.concurrent.Threads;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;

/** Executes queued single-row statements on PostgreSQL, with one thread per connection. */
public final class PostgresRowStore implements RowStore {
  private record Request(int key, Consumer<byte[]> callback) {}

  private final BlockingQueue<Request> queue = new LinkedBlockingQueue<>();
  private final List<Thread> threads = new ArrayList<>();
  private volatile SQLException failure;

  /**
   * Creates the baseline table and starts the threads.
   *
   * @param puts true to write rows, false to read them
   * @param keys the number of rows to insert first when reading
   */
  public PostgresRowStore(PostgresServer server, boolean puts, int keys) throws SQLException {
    PostgresRowStatement.createTable(server, puts ? 0 : keys);
    for (int i = 0; i < JdbcLoops.POSTGRES_CONNECTIONS; i++) {
      threads.add(Threads.start("row-store-" + i, () -> serve(server, puts)));
    }
  }

  private void serve(PostgresServer server, boolean puts) {
    try (PostgresRowStatement row = new PostgresRowStatement(server, puts)) {
      while (true) {
        Request call = queue.take();
        call.callback().accept(row.execute(call.key()));
      }
    } catch (InterruptedException e) {
      // close() interrupts the thread to stop it.
    } catch (SQLException e) {
      failure = e;
    }
  }

  @Override
  public void submit(int key, Consumer<byte[]> callback) {
    queue.add(new Request(key, callback));
  }

  @Override
  public void throwIfFailed() throws IOException {
    if (failure != null) {
      throw new IOException(failure);
    }
  }

  @Override
  public void close() {
    threads.forEach(Thread::interrupt);
    try {
      for (Thread thread : threads) {
        thread.join();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
