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
import io.stillpoint.fixtures.postgres.TestServer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the interleavings of opening a snapshot and deleting the same table. */
@Tag("ci")
class OpenAndDeleteTest {
  private static final int PAIRS = Integer.getInteger("stillpoint.rounds", 1) > 1 ? 80 : 20;

  /** Runs a test's actions at the steps of an open or delete, on the calling thread. */
  static final class StepActions implements StepListener {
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

  final StepActions steps = new StepActions();
  final TableFixture fixture = new TableFixture(steps, layout());

  /** Returns the layout to test. A subclass overrides it. */
  TestLayout layout() {
    return TestLayout.SHARED;
  }

  @AfterEach
  void close() {
    fixture.close();
  }

  final Optional<StoredTable> delete(StoredTable table) {
    return fixture.storage().delete(table.id(), TableFixture.defaultDeadline());
  }

  final void awaitDeleted(TableId table) {
    Deadline deadline = TableFixture.defaultDeadline();
    while (fixture.storage().describe(table, TableFixture.defaultDeadline()).isPresent()) {
      assertFalse(deadline.hasPassed(), "[DROP-6/removed] a DELETING table is removed within 20 s");
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
    }
  }

  final void assertNoOrphans() throws SQLException {
    new DropFixture(fixture).assertNothingLeft();
  }

  @Test
  @Tag("PG-6")
  void handlesDeleteAfterDefinitionIsRead() throws Exception {
    StoredTable table = fixture.create("Cities");
    fixture.load(table, 0, 20, 10);
    int free = fixture.freePermits();
    steps.afterDefinition = () -> assertEquals(Optional.empty(), delete(table));
    assertThrows(
        TableNotFoundException.class,
        () -> fixture.open("Cities"),
        "[PG-6/not-found] a table dropped before the snapshot locks it is not found");
    assertEquals(free, fixture.freePermits());
    assertNoOrphans();
  }

  @Test
  @Tag("PG-6")
  void defersDeleteAfterRelationsAreLocked() throws Exception {
    StoredTable table = fixture.create("Cities");
    fixture.load(table, 0, 20, 10);
    steps.beforeItems =
        () ->
            assertTrue(
                delete(table).isPresent(),
                "[PG-6/deferred] a table that is locked is DELETING until its reader is done");
    EntryCursor items = fixture.open("Cities").items();
    assertEquals(20, TableFixture.drain(items).size());
    awaitDeleted(table.id());
    assertNoOrphans();
  }

  @Test
  @Tag("DROP-1")
  @Tag("DROP-6")
  @Tag("speed")
  void staysDeletingUntilSnapshotEnds() throws Exception {
    StoredTable table = fixture.create("Cities");
    fixture.load(table, 0, 100, 10);
    TableSnapshot snapshot = fixture.open("Cities");
    EntryCursor items = snapshot.items();
    items.next();
    long startNanos = System.nanoTime();
    StoredTable deleting = delete(table).orElseThrow();
    DropFixture.assertFasterThan(
        900, startNanos, "[DROP-1/at-once] a delete does not wait for a reader");
    assertEquals(TableState.DELETING, deleting.state());
    assertEquals(Optional.of(deleting), delete(table), "deleting it again changes nothing");
    assertThrows(TableInUseException.class, () -> fixture.open("Cities"));
    assertThrows(TableInUseException.class, () -> fixture.create("Cities"));
    assertEquals(99, TableFixture.drain(items).size());
    awaitDeleted(table.id());
    assertNoOrphans();
    fixture.create("Cities");
  }

  /** The check for readers must find it, so that the delete does not wait for the lock timeout. */
  @Test
  @Tag("DROP-1")
  @Tag("speed")
  void defersImmediatelyForIndexReader() throws Exception {
    StoredTable table = fixture.create("Cities");
    try (Connection reader = TestServer.connect(fixture.database);
        Statement statement = reader.createStatement()) {
      reader.setAutoCommit(false);
      statement.execute("LOCK TABLE " + TableFixture.relation(table, 16) + " IN ACCESS SHARE MODE");
      long startNanos = System.nanoTime();
      assertEquals(TableState.DELETING, delete(table).orElseThrow().state());
      DropFixture.assertFasterThan(
          900, startNanos, "[DROP-1/index-reader] a delete does not wait for an index reader");
      reader.rollback();
    }
    awaitDeleted(table.id());
    assertNoOrphans();
  }

  /** The reader arrives after the check, so a drop times out and the earlier drops roll back. */
  @Test
  @Tag("PG-6")
  void defersForReaderThatArrivesAfterCheck() throws Exception {
    StoredTable table = fixture.create("Cities");
    fixture.load(table, 0, 20, 10);
    try (Connection reader = TestServer.connect(fixture.database);
        Statement statement = reader.createStatement()) {
      reader.setAutoCommit(false);
      steps.beforeDrops =
          () -> {
            steps.beforeDrops = () -> {};
            try {
              statement.execute(
                  "LOCK TABLE " + TableFixture.relation(table, 16) + " IN ACCESS SHARE MODE");
            } catch (SQLException e) {
              throw new AssertionError(e);
            }
          };
      assertEquals(
          Optional.of(TableState.DELETING),
          delete(table).map(StoredTable::state),
          "[PG-6/late-reader] a reader that arrives after the check also defers the delete");
      assertEquals(
          2,
          new DropFixture(fixture)
              .count(
                  "SELECT count(*) FROM pg_tables WHERE schemaname = 'stillpoint'"
                      + " AND tablename ~ '_(items|x16)$'"),
          "[PG-6/all-or-none] no relation is dropped while another is locked");
      reader.rollback();
    }
    awaitDeleted(table.id());
    assertNoOrphans();
  }

  /** An external reader does not wake the poller, which must find out by polling. */
  @Test
  @Tag("DROP-8")
  void dropsTableAfterExternalReaderFinishes() throws Exception {
    StoredTable table = fixture.create("Cities");
    try (Connection reader = TestServer.connect(fixture.database);
        Statement statement = reader.createStatement()) {
      reader.setAutoCommit(false);
      statement.execute("LOCK TABLE " + TableFixture.relation(table, 0) + " IN ACCESS SHARE MODE");
      assertEquals(TableState.DELETING, delete(table).orElseThrow().state());
      reader.commit();
      awaitDeleted(table.id());
      assertNoOrphans();
    }
  }

  @Test
  @Tag("DDB-5")
  void dropsRelationOfDeletedIndex() throws Exception {
    StoredTable table = fixture.create("Cities");
    // Wait for the startup pass, so that only a wake-up can cause the drop.
    new DropFixture(fixture)
        .awaitPoller(state -> state.passes() > 0, "the poller has run its startup pass");
    StoredTable altered =
        fixture
            .storage()
            .alter(
                table.id(),
                table.revision(),
                table.document(),
                Spaces.FIXED,
                TableFixture.defaultDeadline());
    assertEquals(Spaces.FIXED, altered.spaces());
    Deadline deadline = Deadline.after(Duration.ofSeconds(5));
    try (Connection connection = TestServer.connect(fixture.database);
        Statement statement = connection.createStatement()) {
      boolean exists = true;
      while (exists) {
        try (ResultSet rows =
            statement.executeQuery(
                "SELECT to_regclass('" + TableFixture.relation(table, 16) + "') IS NOT NULL")) {
          rows.next();
          exists = rows.getBoolean(1);
        }
        assertFalse(
            exists && deadline.hasPassed(),
            "[DDB-5/index-gone] a dropped index's relation is dropped within 5 s");
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
      }
    }
  }

  /**
   * Alternately starts a delete during an open and an open during a delete. Either may win, even
   * every time; the tests above force each outcome.
   */
  @Test
  @Tag("PG-6")
  @Tag("properties")
  void racingOpensAndDeletesLeaveNoOrphans() throws Exception {
    for (int i = 0; i < PAIRS; i++) {
      StoredTable table = fixture.create("Cities");
      fixture.load(table, 0, 20, 10);
      Supplier<Optional<TableState>> delete = () -> delete(table).map(StoredTable::state);
      CompletableFuture<Optional<TableState>> deleted = new CompletableFuture<>();
      if (i % 2 == 0) {
        steps.afterDefinition = once(() -> deleted.completeAsync(delete));
        readAllOrNothing(deleted);
      } else {
        AtomicReference<CompletableFuture<Void>> read = new AtomicReference<>();
        steps.beforeDrops =
            once(() -> read.set(CompletableFuture.runAsync(() -> readAllOrNothing(deleted))));
        deleted.complete(delete.get());
        read.get().get(30, TimeUnit.SECONDS);
      }
      deleted
          .get(30, TimeUnit.SECONDS)
          .ifPresent(state -> assertEquals(TableState.DELETING, state));
      awaitDeleted(table.id());
      assertNoOrphans();
    }
  }

  private static Runnable once(Runnable action) {
    AtomicBoolean done = new AtomicBoolean();
    return () -> {
      if (done.compareAndSet(false, true)) {
        action.run();
      }
    };
  }

  /**
   * Reads a table that is being deleted, keeping the snapshot open until the delete call returns.
   */
  private void readAllOrNothing(CompletableFuture<?> deleted) {
    try (TableSnapshot snapshot = fixture.open("Cities")) {
      EntryCursor items = snapshot.items();
      items.next();
      Object unused = deleted.get(30, TimeUnit.SECONDS);
      assertEquals(
          19,
          TableFixture.drain(items).size(),
          "[PG-6/whole] a snapshot that ends without an error is complete");
    } catch (TableNotFoundException | TableInUseException e) {
      // The delete came first.
    } catch (InterruptedException | ExecutionException | TimeoutException e) {
      throw new AssertionError("the delete did not complete", e);
    }
  }
}
