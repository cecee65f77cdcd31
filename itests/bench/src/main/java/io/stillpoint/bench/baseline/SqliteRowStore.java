package io.stillpoint.bench.baseline;

import io.stillpoint.bench.server.Scratch;
import io.stillpoint.support.concurrent.Threads;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.sqlite.jdbc4.JDBC4Connection;

/**
 * Stores rows in SQLite with group commit and nothing else, as a lower bound for the cost of a
 * durable put. One writer thread commits all queued rows in one transaction and then runs their
 * callbacks.
 */
public final class SqliteRowStore implements RowStore {
  private static final byte[] EMPTY_RESPONSE = "{}".getBytes(StandardCharsets.US_ASCII);
  private static final int KEY_BYTES = 12;
  private static final int ITEM_BYTES = 450;

  private record Put(int key, Consumer<byte[]> callback) {}

  private final Scratch folder = Scratch.create("loop");
  private final JDBC4Connection connection;
  private final BlockingQueue<Put> queue = new LinkedBlockingQueue<>();
  private final byte[] item = new byte[ITEM_BYTES];
  private final Thread writer = Threads.create("group-commit", this::writeBatches);
  private volatile SQLException failure;

  /** Creates a temporary database and starts the writer thread. */
  public SqliteRowStore() throws IOException, SQLException {

    String file = folder.resolve("loop.db").toString();
    connection = new JDBC4Connection("jdbc:sqlite:" + file, file, new Properties());
    try (Statement statement = connection.createStatement()) {
      statement.execute("PRAGMA page_size=8192");
      statement.execute("PRAGMA journal_mode=WAL");
      statement.execute("PRAGMA synchronous=FULL");
      statement.execute("CREATE TABLE t (k BLOB NOT NULL UNIQUE, v BLOB NOT NULL)");
    }

    writer.start();
  }

  /** Queues a put of a 450-byte row. */
  @Override
  public void submit(int key, Consumer<byte[]> callback) {
    queue.add(new Put(key, callback));
  }

  @Override
  public void throwIfFailed() throws IOException {
    if (failure != null) {
      throw new IOException(failure);
    }
  }

  private void writeBatches() {
    List<Put> batch = new ArrayList<>();
    try (PreparedStatement begin = connection.prepareStatement("BEGIN IMMEDIATE");
        PreparedStatement insert =
            connection.prepareStatement(
                "INSERT INTO t VALUES (?, ?) ON CONFLICT (k) DO UPDATE SET v = excluded.v");
        PreparedStatement commit = connection.prepareStatement("COMMIT")) {
      while (true) {
        batch.add(queue.take());
        queue.drainTo(batch);
        begin.execute();
        for (Put put : batch) {
          insert.setBytes(1, key(put.key()));
          insert.setBytes(2, item);
          insert.executeUpdate();
        }
        commit.execute();
        batch.forEach(put -> put.callback().accept(EMPTY_RESPONSE));
        batch.clear();
      }
    } catch (InterruptedException e) {
      // close() interrupts the writer to stop it.
    } catch (SQLException e) {
      failure = e;
    }
  }

  private static byte[] key(int number) {
    byte[] key = new byte[KEY_BYTES];
    for (int i = KEY_BYTES - 1, remaining = number; i >= 0; i--, remaining /= 10) {
      key[i] = (byte) ('0' + remaining % 10);
    }
    return key;
  }

  @Override
  public void close() throws IOException {
    writer.interrupt();
    try {
      writer.join();
      connection.close();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (SQLException e) {
      throw new IOException(e);
    }
    folder.close();
    throwIfFailed();
  }
}
