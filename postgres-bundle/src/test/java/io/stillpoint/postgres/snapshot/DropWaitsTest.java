package io.stillpoint.postgres.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.postgres.LockWaits;
import io.stillpoint.postgres.TestServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How a delete's wait for locks ends: by the second that it has, or by what PostgreSQL decides. */
@Tag("DROP-2")
class DropWaitsTest {
  private static final Duration SOON = Duration.ofSeconds(5);

  final Cities cities = new Cities(StepListener.NONE, layout());
  final Deletes deletes = new Deletes(cities);

  /** Where the instance keeps its catalog. */
  TestLayout layout() {
    return TestLayout.SHARED;
  }

  @AfterEach
  void close() {
    cities.close();
  }

  /** A setting that every session of the server's has from now on. */
  private void set(String setting) {
    cities.execute("ALTER DATABASE " + cities.database + " SET " + setting);
    TestServer.endSessions(cities.database);
  }

  private void requireDeferred(StoredTable table, String promise) {
    Optional<StoredTable> left;
    try {
      left = deletes.delete(table);
    } catch (StorageException e) {
      throw new AssertionError(promise + "; seen: " + e, e);
    }
    assertEquals(Optional.of(TableState.DELETING), left.map(StoredTable::state), () -> promise);
  }

  private void requireASecondFor(int space, String mode, String promise) throws Exception {
    StoredTable table = cities.create("Cities");
    try (Connection holder = deletes.holding(Cities.relation(table, space), mode)) {
      long began = System.nanoTime();
      requireDeferred(table, promise);
      long millis = Deletes.millisSince(began);
      assertTrue(millis >= 900, "the delete waited " + millis + " ms, not a second");
      assertTrue(millis < 3_000, "the delete waited " + millis + " ms, not a second");
      holder.rollback();
    }
    deletes.awaitGone(table.id(), SOON, "[DROP-2/goes] it goes when its holder lets go");
    deletes.requireNothingLeft();
  }

  @Test
  void whoKeepsWritersOutIsWaitedForASecond() throws Exception {
    requireASecondFor(0, "SHARE", "[DROP-2/share] a holder of SHARE defers the delete");
  }

  @Test
  void whoWritesToAnIndexIsWaitedForASecond() throws Exception {
    requireASecondFor(16, "ROW EXCLUSIVE", "[DROP-2/writer] a writer defers the delete");
  }

  /** An index was dropped while somebody read it, and its table is deleted after that. */
  @Test
  @Tag("DROP-3")
  @Tag("DROP-4")
  void aReaderOfAnIndexThatWasDroppedDefersTheDelete() throws Exception {
    StoredTable table = cities.create("Cities");
    try (Connection reader = deletes.holding(Cities.relation(table, 16), "ACCESS SHARE")) {
      StoredTable altered =
          cities
              .storage()
              .alter(table.id(), table.revision(), table.document(), Spaces.FIXED, Cities.soon());
      requireDeferred(altered, "[DROP-3/index] a table is there for as long as a relation of it");
      reader.rollback();
    }
    deletes.awaitGone(table.id(), SOON, "[DROP-4/goes] it goes when the index's reader lets go");
    deletes.requireNothingLeft();
  }

  /** Each lets go 0.8 s after the one before, which is in time for a second each. */
  @Test
  void writersOfSeveralRelationsAreWaitedForASecondInAll() throws Exception {
    StoredTable table = cities.storage().create(Cities.table("Cities", 3), Cities.soon());
    ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    List<Connection> writers = new ArrayList<>();
    try {
      for (int space : List.of(0, 16, 17, 18)) {
        writers.add(deletes.holding(Cities.relation(table, space), "ROW EXCLUSIVE"));
      }
      long began = System.nanoTime();
      List<Future<Object>> releases = new ArrayList<>();
      for (Connection writer : writers) {
        releases.add(
            timer.schedule(
                () -> {
                  writer.rollback();
                  return null;
                },
                800L * (releases.size() + 1),
                TimeUnit.MILLISECONDS));
      }
      Optional<StoredTable> left = deletes.delete(table);
      long millis = Deletes.millisSince(began);
      assertTrue(
          millis < 1500,
          () -> "[DROP-2/one-budget] the drops wait a second in all; seen: " + millis + " ms");
      assertEquals(
          Optional.of(TableState.DELETING),
          left.map(StoredTable::state),
          "[DROP-2/writers] writers defer the delete");
      for (Future<Object> release : releases) {
        release.get(10, TimeUnit.SECONDS);
      }
    } finally {
      timer.shutdownNow();
      for (Connection writer : writers) {
        writer.close();
      }
    }
    deletes.awaitGone(table.id(), SOON, "[DROP-2/goes] it goes when its writers let go");
    deletes.requireNothingLeft();
  }

  /** It holds the items first, as every writer does, so the drops wait there and not behind it. */
  @Test
  void aWriteThatGoesOnToAnIndexFinishesFirst() throws Exception {
    StoredTable table = cities.create("Cities");
    try (Connection writer = deletes.holding(Cities.relation(table, 0), "ROW EXCLUSIVE");
        Statement statement = writer.createStatement()) {
      CompletableFuture<Optional<StoredTable>> deleted =
          CompletableFuture.supplyAsync(() -> deletes.delete(table));
      LockWaits.await(
          cities.database, "relation", 1, deleted, "[DROP-2/waits] a delete waits for a writer");
      statement.execute("SET lock_timeout = 500");
      try {
        statement.execute("LOCK TABLE " + Cities.relation(table, 16) + " IN ROW EXCLUSIVE MODE");
      } catch (SQLException e) {
        throw new AssertionError(
            "[DROP-2/in-the-request] a waiting delete keeps no index relation from the writer that"
                + " it waits for; seen: "
                + e,
            e);
      }
      writer.commit();
      assertEquals(
          Optional.empty(),
          deleted.get(20, TimeUnit.SECONDS),
          "[DROP-2/in-the-request] a table whose writer finishes goes in the request");
    }
    deletes.requireNothingLeft();
  }

  @Test
  void aDeadlocksVictimIsDeferred() throws Exception {
    set("deadlock_timeout = '300ms'");
    StoredTable table = cities.create("Cities");
    try (Connection holder = deletes.holding(Cities.relation(table, 16), "ROW EXCLUSIVE");
        Statement statement = holder.createStatement()) {
      // The delete is the one that looks for a deadlock.
      statement.execute("SET deadlock_timeout = '60s'");
      CompletableFuture<Optional<StoredTable>> deleted =
          CompletableFuture.supplyAsync(() -> deletes.delete(table));
      LockWaits.await(
          cities.database, "relation", 1, deleted, "[DROP-2/waits] a delete waits for a writer");
      statement.execute("LOCK TABLE " + Cities.relation(table, 0) + " IN ROW EXCLUSIVE MODE");
      try {
        assertEquals(
            Optional.of(TableState.DELETING),
            deleted.get(20, TimeUnit.SECONDS).map(StoredTable::state),
            "[DROP-2/deadlock] a delete that is a deadlock's victim is deferred");
      } catch (java.util.concurrent.ExecutionException e) {
        throw new AssertionError(
            "[DROP-2/deadlock] a delete that is a deadlock's victim is deferred; seen: " + e, e);
      }
      Deadline deadline = Cities.soon();
      String deadlocks =
          "SELECT deadlocks FROM pg_stat_database WHERE datname = '" + cities.database + "'";
      while (deletes.count(deadlocks) == 0) {
        assertFalse(deadline.hasPassed(), "no deadlock was seen by PostgreSQL within 20 s");
      }
      holder.rollback();
    }
    deletes.awaitGone(table.id(), SOON, "[DROP-2/goes] it goes when its holder lets go");
    deletes.requireNothingLeft();
  }

  @Test
  void aStatementsTimeDefers() throws Exception {
    StoredTable table = cities.create("Cities");
    set("statement_timeout = '300ms'");
    try (Connection holder = deletes.holding(Cities.relation(table, 0), "ROW EXCLUSIVE")) {
      requireDeferred(table, "[DROP-2/statement-timeout] a statement's time-out defers the delete");
      holder.rollback();
    }
    deletes.awaitGone(table.id(), SOON, "[DROP-2/goes] it goes when its holder lets go");
    deletes.requireNothingLeft();
  }

  @Test
  void whatIsNoWaitIsLoggedAndLeftToTheNormalCadence() throws Exception {
    StoredTable table = cities.create("Cities");
    cities.execute("CREATE VIEW seen AS SELECT p FROM " + Cities.relation(table, 0));
    requireDeferred(table, "[DROP-2/view] what stands in the way for good leaves a table DELETING");
    long passes = cities.poller().passes();
    cities.wake();
    assertFalse(
        deletes
            .awaitPoller(
                state -> state.passes() > passes && state.deferred().size() == 1,
                "[DROP-2/told] a drop that failed is shown")
            .active(),
        "[DROP-2/normal-cadence] a drop that failed is not tried every second");
    cities.execute("DROP VIEW seen");
    cities.wake();
    deletes.awaitGone(table.id(), SOON, "[DROP-2/goes] it goes when the view is gone");
    deletes.requireNothingLeft();
  }

  /** Its caller is gone: nothing was promised, so nothing happened. */
  @Test
  @Tag("DROP-10")
  void aDeleteThatIsCancelledChangesNothing() throws Exception {
    StoredTable table = cities.create("Cities");
    cities.load(table, 0, 20, 10);
    try (Connection holder = deletes.holding(Cities.relation(table, 0), "ROW EXCLUSIVE")) {
      assertThrows(
          StorageException.class,
          () -> {
            Optional<StoredTable> unused =
                cities.storage().delete(table.id(), Deadline.after(Duration.ofMillis(300)));
          },
          "[DROP-10/cancelled] a delete whose deadline passes while it waits says so");
      holder.rollback();
    }
    assertEquals(
        Optional.of(table),
        cities.storage().describe(table.id(), Cities.soon()),
        "[DROP-10/unchanged] and leaves the table as it was");
    assertEquals(20, Cities.drain(cities.open("Cities").items()).size());
  }
}
