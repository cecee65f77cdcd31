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
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.postgres.LockWaits;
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
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests each way in which a delete's lock wait can end: success, timeout, deadlock or cancellation.
 */
@Tag("DROP-2")
@Tag("ci")
class DropWaitsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  final TableFixture fixture = new TableFixture(StepListener.NONE, layout());
  final DropFixture drops = new DropFixture(fixture);

  /** Returns the layout to test. A subclass overrides it. */
  TestLayout layout() {
    return TestLayout.SHARED;
  }

  @AfterEach
  void close() {
    fixture.close();
  }

  /** Sets a database default and terminates all sessions, so that it takes effect. */
  private void set(String setting) {
    fixture.execute("ALTER DATABASE " + fixture.database + " SET " + setting);
    TestServer.endSessions(fixture.database);
  }

  private void assertDeferred(StoredTable table, String message) {
    Optional<StoredTable> remaining;
    try {
      remaining = drops.delete(table);
    } catch (StorageException e) {
      throw new AssertionError(message + "; seen: " + e, e);
    }
    assertEquals(
        Optional.of(TableState.DELETING), remaining.map(StoredTable::state), () -> message);
  }

  private void assertDeferredAfterOneSecond(int space, String mode, String message)
      throws Exception {
    StoredTable table = fixture.create("Cities");
    try (Connection holder = drops.lockRelation(TableFixture.relation(table, space), mode)) {
      long startNanos = System.nanoTime();
      assertDeferred(table, message);
      long millis = DropFixture.millisSince(startNanos);
      assertTrue(millis >= 900, "the delete waited " + millis + " ms; expected about one second");

      holder.rollback();
    }
    drops.awaitDeleted(
        table.id(), TIMEOUT, "[DROP-2/dropped] the table is dropped once the lock is released");
    drops.assertNothingLeft();
  }

  @Test
  void defersAfterWaitingForShareLock() throws Exception {
    assertDeferredAfterOneSecond(0, "SHARE", "[DROP-2/share] a holder of SHARE defers the delete");
  }

  @Test
  void defersAfterWaitingForIndexWriter() throws Exception {
    assertDeferredAfterOneSecond(16, "ROW EXCLUSIVE", "[DROP-2/writer] a writer defers the delete");
  }

  /** The index is deleted while it has a reader, and then the table is deleted. */
  @Test
  @Tag("DROP-3")
  @Tag("DROP-4")
  void defersWhileDeletedIndexHasReader() throws Exception {
    StoredTable table = fixture.create("Cities");
    try (Connection reader = drops.lockRelation(TableFixture.relation(table, 16), "ACCESS SHARE")) {
      StoredTable altered =
          fixture
              .storage()
              .alter(
                  table.id(),
                  table.revision(),
                  table.document(),
                  Spaces.FIXED,
                  TableFixture.defaultDeadline());
      assertDeferred(altered, "[DROP-3/index] a table exists as long as any of its relations does");
      reader.rollback();
    }
    drops.awaitDeleted(
        table.id(),
        TIMEOUT,
        "[DROP-4/dropped] the table is dropped once the index reader finishes");
    drops.assertNothingLeft();
  }

  /** The writers finish 0.8 s apart, so a one-second limit per relation would never expire. */
  @Test
  @Tag("speed")
  void sharesOneLockBudgetAcrossRelations() throws Exception {
    StoredTable table =
        fixture.storage().create(TableFixture.table("Cities", 3), TableFixture.defaultDeadline());
    ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    List<Connection> writers = new ArrayList<>();
    try {
      for (int space : List.of(0, 16, 17, 18)) {
        writers.add(drops.lockRelation(TableFixture.relation(table, space), "ROW EXCLUSIVE"));
      }
      long startNanos = System.nanoTime();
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
      Optional<StoredTable> remaining = drops.delete(table);
      DropFixture.assertFasterThan(
          1500, startNanos, "[DROP-2/one-budget] the drops wait one second in total");
      assertEquals(
          Optional.of(TableState.DELETING),
          remaining.map(StoredTable::state),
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
    drops.awaitDeleted(
        table.id(), TIMEOUT, "[DROP-2/dropped] the table is dropped once its writers finish");
    drops.assertNothingLeft();
  }

  /** Writers and drops both lock the items first, so they cannot deadlock over an index. */
  @Test
  void letsInFlightWriterReachItsIndex() throws Exception {
    StoredTable table = fixture.create("Cities");
    try (Connection writer = drops.lockRelation(TableFixture.relation(table, 0), "ROW EXCLUSIVE");
        Statement statement = writer.createStatement()) {
      CompletableFuture<Optional<StoredTable>> deleted =
          CompletableFuture.supplyAsync(() -> drops.delete(table));
      LockWaits.await(
          fixture.database, "relation", 1, deleted, "[DROP-2/waits] a delete waits for a writer");
      statement.execute("SET lock_timeout = 500");
      try {
        statement.execute(
            "LOCK TABLE " + TableFixture.relation(table, 16) + " IN ROW EXCLUSIVE MODE");
      } catch (SQLException e) {
        throw new AssertionError(
            "[DROP-2/in-the-request] a waiting delete does not lock an index that the "
                + "writer needs; seen: "
                + e,
            e);
      }
      writer.commit();
      assertEquals(
          Optional.empty(),
          deleted.get(20, TimeUnit.SECONDS),
          "[DROP-2/in-the-request] the delete completes within the request if the writer "
              + "finishes");
    }
    drops.assertNothingLeft();
  }

  @Test
  void defersDropAfterDeadlock() throws Exception {
    set("deadlock_timeout = '300ms'");
    StoredTable table = fixture.create("Cities");
    try (Connection holder = drops.lockRelation(TableFixture.relation(table, 16), "ROW EXCLUSIVE");
        Statement statement = holder.createStatement()) {
      // Make the delete detect the deadlock, so that it becomes the victim.
      statement.execute("SET deadlock_timeout = '60s'");
      CompletableFuture<Optional<StoredTable>> deleted =
          CompletableFuture.supplyAsync(() -> drops.delete(table));
      LockWaits.await(
          fixture.database, "relation", 1, deleted, "[DROP-2/waits] a delete waits for a writer");
      statement.execute("LOCK TABLE " + TableFixture.relation(table, 0) + " IN ROW EXCLUSIVE MODE");
      try {
        assertEquals(
            Optional.of(TableState.DELETING),
            deleted.get(20, TimeUnit.SECONDS).map(StoredTable::state),
            "[DROP-2/deadlock] a deadlock defers the delete");
      } catch (java.util.concurrent.ExecutionException e) {
        throw new AssertionError("[DROP-2/deadlock] a deadlock defers the delete; seen: " + e, e);
      }
      Deadline deadline = TableFixture.defaultDeadline();
      String deadlocks =
          "SELECT deadlocks FROM pg_stat_database WHERE datname = '" + fixture.database + "'";
      while (drops.count(deadlocks) == 0) {
        assertFalse(deadline.hasPassed(), "PostgreSQL recorded no deadlock within 20 s");
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
      }
      holder.rollback();
    }
    drops.awaitDeleted(
        table.id(), TIMEOUT, "[DROP-2/dropped] the table is dropped once the lock is released");
    drops.assertNothingLeft();
  }

  @Test
  void defersDropAfterCancellation() throws Exception {
    StoredTable table = fixture.create("Cities");
    // The trigger raises the error that pg_cancel_backend causes.
    fixture.execute(
        "CREATE FUNCTION cancel() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN RAISE query_canceled; END'");
    fixture.execute("CREATE EVENT TRIGGER cancel ON sql_drop EXECUTE FUNCTION cancel()");
    assertDeferred(table, "[DROP-2/canceled-drop] a canceled DROP defers the delete");
    fixture.execute("DROP EVENT TRIGGER cancel");
    drops.awaitDeleted(
        table.id(), TIMEOUT, "[DROP-2/dropped] the table is dropped once the lock is released");
    drops.assertNothingLeft();
  }

  @Test
  void retriesFailedDropAtIdleInterval() throws Exception {
    StoredTable table = fixture.create("Cities");
    fixture.execute("CREATE VIEW seen AS SELECT p FROM " + TableFixture.relation(table, 0));
    assertDeferred(table, "[DROP-2/view] a dependent view leaves the table DELETING");
    long passes = fixture.pollerState().passes();
    fixture.wakePoller();
    assertFalse(
        drops
            .awaitPoller(
                state -> state.passes() > passes && state.deferred().size() == 1,
                "[DROP-2/reported] a failed drop is listed as deferred")
            .active(),
        "[DROP-2/normal-cadence] a failed drop is not retried every second");
    fixture.execute("DROP VIEW seen");
    fixture.wakePoller();
    drops.awaitDeleted(
        table.id(), TIMEOUT, "[DROP-2/dropped] the table is dropped once the view is removed");
    drops.assertNothingLeft();
  }

  /** The delete is one transaction, so canceling it leaves the table unchanged. */
  @Test
  @Tag("DROP-10")
  void canceledDeleteIsAllOrNothing() throws Exception {
    StoredTable table = fixture.create("Cities");
    fixture.load(table, 0, 20, 10);
    try (Connection holder = drops.lockRelation(TableFixture.relation(table, 0), "ROW EXCLUSIVE")) {
      assertThrows(
          StorageException.class,
          () -> {
            Optional<StoredTable> unused =
                fixture.storage().delete(table.id(), Deadline.after(Duration.ofMillis(300)));
          },
          "[DROP-10/cancelled] a delete fails if its deadline expires during a lock wait");
      holder.rollback();
    }
    assertEquals(
        Optional.of(table),
        fixture.storage().describe(table.id(), TableFixture.defaultDeadline()),
        "[DROP-10/unchanged] a canceled delete leaves the table unchanged");
    assertEquals(20, TableFixture.drain(fixture.open("Cities").items()).size());
  }
}
