package io.stillpoint.postgres.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.postgres.LockWaits;
import io.stillpoint.postgres.TestTimeouts;
import java.sql.Connection;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that concurrent deletes and snapshot opens do not deadlock a pool of ten connections. */
@Tag("PG-5")
class ManyDeletesTest {
  private final TableFixture fixture = new TableFixture(StepListener.NONE, layout());
  private final DropFixture drops = new DropFixture(fixture);

  /** Returns the layout to test. A subclass overrides it. */
  TestLayout layout() {
    return TestLayout.SHARED;
  }

  @AfterEach
  void close() {
    fixture.close();
  }

  @Test
  void completesMoreDeletesThanConnections() throws Exception {
    List<StoredTable> tables = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      tables.add(fixture.create("t" + i));
    }
    ExecutorService threads = Executors.newCachedThreadPool();
    try (Connection holder = TestServer.connect(fixture.catalog);
        Statement statement = holder.createStatement()) {
      // Block the deletes until they occupy every connection, so that the pool is exhausted in
      // every run.
      holder.setAutoCommit(false);
      statement.execute("SELECT * FROM stillpoint.tables FOR UPDATE");
      List<Future<Optional<StoredTable>>> all = new ArrayList<>();
      tables.forEach(table -> all.add(threads.submit(() -> drops.delete(table))));
      LockWaits.await(
          fixture.catalog, "transactionid", 10, all.get(0), "ten deletes wait for their rows");
      holder.rollback();
      for (Future<Optional<StoredTable>> delete : all) {
        try {
          delete.get(60, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
          throw new AssertionError(
              "[PG-5/all-finish] twenty deletes on ten connections finish; seen: " + e, e);
        }
      }
    } finally {
      threads.shutdownNow();
    }
    for (StoredTable table : tables) {
      drops.awaitDeleted(
          table.id(), TestTimeouts.standard(), "[PG-5/gone] every deletion completes");
    }
    drops.assertNothingLeft();
  }

  /** The blocked deletes occupy nine of the ten connections. */
  @Test
  void opensSnapshotWhileNineDeletesWait() throws Exception {
    StoredTable table = fixture.create("Cities");
    fixture.load(table, 0, 20, 10);
    List<StoredTable> others = new ArrayList<>();
    for (int i = 0; i < 9; i++) {
      others.add(fixture.create("t" + i));
    }
    ExecutorService threads = Executors.newCachedThreadPool();
    try (Connection holder = TestServer.connect(fixture.catalog);
        Statement statement = holder.createStatement()) {
      holder.setAutoCommit(false);
      statement.execute("SELECT * FROM stillpoint.tables WHERE name LIKE 't%' FOR UPDATE");
      List<Future<Optional<StoredTable>>> all = new ArrayList<>();
      others.forEach(other -> all.add(threads.submit(() -> drops.delete(other))));
      LockWaits.await(
          fixture.catalog, "transactionid", 9, all.get(0), "nine deletes wait for their rows");
      Future<Integer> items =
          threads.submit(() -> TableFixture.drain(fixture.open("Cities").items()).size());
      try {
        assertEquals(20, items.get(3, TimeUnit.SECONDS));
      } catch (TimeoutException e) {
        throw new AssertionError(
            "[PG-5/one-connection] opening a snapshot needs one connection and does not "
                + "wait for deletes",
            e);
      }
      assertTrue(all.stream().noneMatch(Future::isDone), "the deletes are still blocked");
      holder.rollback();
      for (Future<Optional<StoredTable>> delete : all) {
        assertEquals(Optional.empty(), delete.get(20, TimeUnit.SECONDS));
      }
    } finally {
      threads.shutdownNow();
    }
  }
}
