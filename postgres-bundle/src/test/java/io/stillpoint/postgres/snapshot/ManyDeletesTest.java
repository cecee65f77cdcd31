package io.stillpoint.postgres.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.postgres.LockWaits;
import io.stillpoint.postgres.Patience;
import io.stillpoint.postgres.TestServer;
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

/** Many deletes at once, and opens beside them, on the ten connections of a pool. */
@Tag("PG-5")
class ManyDeletesTest {
  private final Cities cities = new Cities(StepListener.NONE, layout());
  private final Deletes deletes = new Deletes(cities);

  /** Where the instance keeps its catalog. */
  TestLayout layout() {
    return TestLayout.SHARED;
  }

  @AfterEach
  void close() {
    cities.close();
  }

  @Test
  void manyDeletesAtOnceAllFinish() throws Exception {
    List<StoredTable> tables = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      tables.add(cities.create("t" + i));
    }
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      List<Future<Optional<StoredTable>>> all = new ArrayList<>();
      tables.forEach(table -> all.add(threads.submit(() -> deletes.delete(table))));
      for (Future<Optional<StoredTable>> one : all) {
        try {
          one.get(60, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
          throw new AssertionError(
              "[PG-5/all-finish] twenty deletes on ten connections finish; seen: " + e, e);
        }
      }
    } finally {
      threads.shutdownNow();
    }
    for (StoredTable table : tables) {
      deletes.awaitGone(table.id(), Patience.usual(), "[PG-5/gone] every deleted table goes");
    }
    deletes.requireNothingLeft();
  }

  /** They have nine of ten connections, for as long as the test wants. */
  @Test
  void anOpenCompletesWhileNineDeletesWait() throws Exception {
    StoredTable table = cities.create("Cities");
    cities.load(table, 0, 20, 10);
    List<StoredTable> others = new ArrayList<>();
    for (int i = 0; i < 9; i++) {
      others.add(cities.create("t" + i));
    }
    ExecutorService threads = Executors.newCachedThreadPool();
    try (Connection holder = TestServer.connect(cities.catalog);
        Statement statement = holder.createStatement()) {
      holder.setAutoCommit(false);
      statement.execute("SELECT * FROM stillpoint.tables WHERE name LIKE 't%' FOR UPDATE");
      List<Future<Optional<StoredTable>>> all = new ArrayList<>();
      others.forEach(other -> all.add(threads.submit(() -> deletes.delete(other))));
      LockWaits.await(
          cities.catalog, "transactionid", 9, all.get(0), "nine deletes wait for their rows");
      Future<Integer> items =
          threads.submit(() -> Cities.drain(cities.open("Cities").items()).size());
      try {
        assertEquals(20, items.get(3, TimeUnit.SECONDS));
      } catch (TimeoutException e) {
        throw new AssertionError(
            "[PG-5/one-connection] an open needs one connection and waits for no delete", e);
      }
      assertTrue(all.stream().noneMatch(Future::isDone), "the deletes waited meanwhile");
      holder.rollback();
      for (Future<Optional<StoredTable>> one : all) {
        assertEquals(Optional.empty(), one.get(20, TimeUnit.SECONDS));
      }
    } finally {
      threads.shutdownNow();
    }
  }
}
