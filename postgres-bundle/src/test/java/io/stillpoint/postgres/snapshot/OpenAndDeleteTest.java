package io.stillpoint.postgres.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.error.TableInUseException;
import io.stillpoint.api.error.TableNotFoundException;
import io.stillpoint.api.snapshot.EntryCursor;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.postgres.TestServer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Opens of snapshots and deletions of the same table, in every order. */
class OpenAndDeleteTest {
  private static final int PAIRS = Integer.getInteger("stillpoint.rounds", 1) > 1 ? 80 : 20;

  /** Deletes a table where an open passes by, on the opening thread itself. */
  static final class Deleting implements StepListener {
    volatile Runnable afterDefinition = () -> {};
    volatile Runnable beforeLocks = () -> {};
    volatile Runnable beforeItems = () -> {};
    volatile Runnable beforeDrops = () -> {};

    @Override
    public int pageEntries() {
      return 10;
    }

    @Override
    public void afterDefinitionRead() {
      afterDefinition.run();
    }

    @Override
    public void beforeRelationLocks() {
      beforeLocks.run();
    }

    @Override
    public void beforeItems() {
      beforeItems.run();
    }

    @Override
    public void beforeDrop() {
      beforeDrops.run();
    }
  }

  final Deleting steps = new Deleting();
  final Cities cities = new Cities(steps, layout());

  /** Where the instance keeps its catalog. */
  TestLayout layout() {
    return TestLayout.SHARED;
  }

  @AfterEach
  void close() {
    cities.close();
  }

  final Optional<StoredTable> delete(StoredTable table) {
    return cities.storage().delete(table.id(), Cities.soon());
  }

  final void awaitGone(TableId table) {
    Deadline deadline = Cities.soon();
    while (cities.storage().describe(table, Cities.soon()).isPresent()) {
      assertFalse(
          deadline.hasPassed(), "[DROP-6/goes-away] a DELETING table goes by itself within 20 s");
      Thread.onSpinWait();
    }
  }

  /** Relations of tables, and tables: what is left over is an orphan. */
  final void requireNoOrphan() throws SQLException {
    new Deletes(cities).requireNothingLeft();
  }

  @Test
  @Tag("PG-6")
  void aDeleteBetweenTheInstantAndTheLockMakesTheTableNotFound() throws Exception {
    StoredTable table = cities.create("Cities");
    cities.load(table, 0, 20, 10);
    int free = cities.freePermits();
    steps.afterDefinition = () -> assertEquals(Optional.empty(), delete(table));
    assertThrows(
        TableNotFoundException.class,
        () -> cities.open("Cities"),
        "[PG-6/not-found] a table that went before it was locked is not found");
    assertEquals(free, cities.freePermits());
    requireNoOrphan();
  }

  @Test
  @Tag("PG-6")
  void aDeleteAfterTheLockIsDeferred() throws Exception {
    StoredTable table = cities.create("Cities");
    cities.load(table, 0, 20, 10);
    steps.beforeItems =
        () ->
            assertTrue(
                delete(table).isPresent(),
                "[PG-6/deferred] a table that is locked is DELETING until its reader is done");
    EntryCursor items = cities.open("Cities").items();
    assertEquals(20, Cities.drain(items).size());
    awaitGone(table.id());
    requireNoOrphan();
  }

  @Test
  @Tag("DROP-1")
  @Tag("DROP-6")
  void aTableThatIsReadIsDeletingUntilItsReaderIsDone() throws Exception {
    StoredTable table = cities.create("Cities");
    cities.load(table, 0, 100, 10);
    TableSnapshot snapshot = cities.open("Cities");
    EntryCursor items = snapshot.items();
    items.next();
    long began = System.nanoTime();
    StoredTable deleting = delete(table).orElseThrow();
    long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
    assertTrue(
        millis < 900,
        () -> "[DROP-1/at-once] a delete does not wait for a reader; seen: " + millis + " ms");
    assertEquals(TableState.DELETING, deleting.state());
    assertEquals(Optional.of(deleting), delete(table), "deleting it again changes nothing");
    assertThrows(TableInUseException.class, () -> cities.open("Cities"));
    assertThrows(TableInUseException.class, () -> cities.create("Cities"));
    assertEquals(99, Cities.drain(items).size());
    awaitGone(table.id());
    requireNoOrphan();
    cities.create("Cities");
  }

  /** It is met by the probe, not by a second's wait. */
  @Test
  @Tag("DROP-1")
  void aReaderOfAnIndexAloneDefersTheDelete() throws Exception {
    StoredTable table = cities.create("Cities");
    try (Connection reader = TestServer.connect(cities.database);
        Statement statement = reader.createStatement()) {
      reader.setAutoCommit(false);
      statement.execute("LOCK TABLE " + Cities.relation(table, 16) + " IN ACCESS SHARE MODE");
      long began = System.nanoTime();
      assertEquals(TableState.DELETING, delete(table).orElseThrow().state());
      long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
      assertTrue(
          millis < 900,
          () ->
              "[DROP-1/index-reader] an index's reader is not waited for; seen: " + millis + " ms");
      reader.rollback();
    }
    awaitGone(table.id());
    requireNoOrphan();
  }

  /** The probe did not see it; the drops do, and take back what they have done. */
  @Test
  @Tag("PG-6")
  void aReaderOfAnIndexThatComesAfterTheProbeDefersTheDelete() throws Exception {
    StoredTable table = cities.create("Cities");
    cities.load(table, 0, 20, 10);
    try (Connection reader = TestServer.connect(cities.database);
        Statement statement = reader.createStatement()) {
      reader.setAutoCommit(false);
      steps.beforeDrops =
          () -> {
            steps.beforeDrops = () -> {};
            try {
              statement.execute(
                  "LOCK TABLE " + Cities.relation(table, 16) + " IN ACCESS SHARE MODE");
            } catch (SQLException e) {
              throw new AssertionError(e);
            }
          };
      assertEquals(
          Optional.of(TableState.DELETING),
          delete(table).map(StoredTable::state),
          "[PG-6/late-reader] a table that somebody reads is DELETING, whenever they came");
      assertEquals(
          2,
          new Deletes(cities)
              .count(
                  "SELECT count(*) FROM pg_tables WHERE schemaname = 'stillpoint'"
                      + " AND tablename ~ '_(items|x16)$'"),
          "[PG-6/all-or-none] no relation goes while another is held");
      reader.rollback();
    }
    awaitGone(table.id());
    requireNoOrphan();
  }

  /** A plain reader's end is not told to anybody: the server looks. */
  @Test
  @Tag("DROP-8")
  void aTableThatAnotherSessionReadsGoesWhenThatEnds() throws Exception {
    StoredTable table = cities.create("Cities");
    try (Connection reader = TestServer.connect(cities.database);
        Statement statement = reader.createStatement()) {
      reader.setAutoCommit(false);
      statement.execute("LOCK TABLE " + Cities.relation(table, 0) + " IN ACCESS SHARE MODE");
      assertEquals(TableState.DELETING, delete(table).orElseThrow().state());
      reader.commit();
      awaitGone(table.id());
      requireNoOrphan();
    }
  }

  @Test
  @Tag("DDB-5")
  void anIndexThatIsDroppedLeavesNoRelation() throws Exception {
    StoredTable table = cities.create("Cities");
    // Its first look must not be what finds the relation.
    new Deletes(cities)
        .awaitPoller(state -> state.passes() > 0, "the poller has looked at its start");
    StoredTable altered =
        cities
            .storage()
            .alter(table.id(), table.revision(), table.document(), Spaces.FIXED, Cities.soon());
    assertEquals(Spaces.FIXED, altered.spaces());
    Deadline deadline = Deadline.after(Duration.ofSeconds(5));
    try (Connection connection = TestServer.connect(cities.database);
        Statement statement = connection.createStatement()) {
      boolean there = true;
      while (there) {
        try (ResultSet rows =
            statement.executeQuery(
                "SELECT to_regclass('" + Cities.relation(table, 16) + "') IS NOT NULL")) {
          rows.next();
          there = rows.getBoolean(1);
        }
        assertFalse(
            there && deadline.hasPassed(),
            "[DDB-5/index-gone] a dropped index's relation is dropped within 5 s");
      }
    }
  }

  /**
   * Each begins by turns when the other is half way; who wins is left to chance, what is left over
   * is not.
   */
  @Test
  @Tag("PG-6")
  @Tag("properties")
  void pairsOfOpensAndDeletesLeaveNoOrphan() throws Exception {
    Set<Optional<TableState>> left = new HashSet<>();
    for (int i = 0; i < PAIRS; i++) {
      StoredTable table = cities.create("Cities");
      cities.load(table, 0, 20, 10);
      Supplier<Optional<TableState>> delete = () -> delete(table).map(StoredTable::state);
      CompletableFuture<Optional<TableState>> deleted = new CompletableFuture<>();
      if (i % 2 == 0) {
        steps.afterDefinition = once(() -> deleted.completeAsync(delete));
        readWholeOrNothing(deleted);
      } else {
        AtomicReference<CompletableFuture<Void>> read = new AtomicReference<>();
        steps.beforeDrops =
            once(() -> read.set(CompletableFuture.runAsync(() -> readWholeOrNothing(deleted))));
        deleted.complete(delete.get());
        read.get().get(30, TimeUnit.SECONDS);
      }
      left.add(deleted.get(30, TimeUnit.SECONDS));
      awaitGone(table.id());
      requireNoOrphan();
    }
    assertEquals(
        Set.of(Optional.empty(), Optional.of(TableState.DELETING)),
        left,
        "[PG-6/both] some deletes end in the request, others wait for the reader");
  }

  private static Runnable once(Runnable action) {
    AtomicBoolean done = new AtomicBoolean();
    return () -> {
      if (done.compareAndSet(false, true)) {
        action.run();
      }
    };
  }

  /** Reads a table that is being deleted, and is not done with it before the delete is. */
  private void readWholeOrNothing(CompletableFuture<?> deleted) {
    try (TableSnapshot snapshot = cities.open("Cities")) {
      EntryCursor items = snapshot.items();
      items.next();
      Object unused = deleted.get(30, TimeUnit.SECONDS);
      assertEquals(19, Cities.drain(items).size(), "[PG-6/whole] never short and clean");
    } catch (TableNotFoundException | TableInUseException e) {
      // The delete came first.
    } catch (InterruptedException | ExecutionException | TimeoutException e) {
      throw new AssertionError("the delete does not end", e);
    }
  }
}
