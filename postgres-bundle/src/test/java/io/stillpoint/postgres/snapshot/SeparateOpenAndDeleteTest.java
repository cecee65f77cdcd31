package io.stillpoint.postgres.snapshot;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.KeyLock;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.postgres.LockWaits;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the inherited tests with a separate catalog database. */
@Tag("ci")
class SeparateOpenAndDeleteTest extends OpenAndDeleteTest {
  @Override
  TestLayout layout() {
    return TestLayout.SEPARATE;
  }

  /**
   * In this layout the delete waits, because the open holds the catalog row until it has locked the
   * relations.
   */
  @Test
  @Tag("PG-2")
  @Override
  void handlesDeleteAfterDefinitionIsRead() throws Exception {
    assertDeleteWaits(
        deleting -> steps.afterDefinition = deleting,
        "[PG-2/barrier] a delete waits for an open that has read the definition");
  }

  /** Otherwise the delete could drop an index relation that the snapshot needs. */
  @Test
  @Tag("PG-2")
  void blocksDeleteUntilRelationsAreLocked() throws Exception {
    assertDeleteWaits(
        deleting -> steps.beforeLocks = deleting,
        "[PG-2/probed] a delete waits for an open that has not locked the relations yet");
  }

  /** Starts a delete at one step of an open, and asserts that it waits for the open to finish. */
  private void assertDeleteWaits(Consumer<Runnable> installAtStep, String message)
      throws Exception {
    StoredTable table = fixture.create("Cities");
    fixture.load(table, 0, 20, 10);
    AtomicReference<CompletableFuture<Optional<StoredTable>>> deleted = new AtomicReference<>();
    installAtStep.accept(() -> {
      CompletableFuture<Optional<StoredTable>> deleting =
          CompletableFuture.supplyAsync(() -> delete(table));
      try {
        LockWaits.await(fixture.catalog, "transactionid", 1, deleting, message);
      } catch (SQLException e) {
        throw new AssertionError(e);
      }
      deleted.set(deleting);
    });
    assertEquals(
        20,
        TableFixture.drain(fixture.open("Cities").items()).size(),
        "[PG-2/whole] a snapshot opened before the delete is complete");
    Optional<StoredTable> unused = deleted.get().get(20, TimeUnit.SECONDS);
    awaitDeleted(table.id());
    assertNoOrphans();
  }

  @Test
  @Tag("SNAP-8")
  void holdsNoLockWhileWaitingForConnection() throws Exception {
    fixture.create("Cities");
    List<KeyLock> busy = new ArrayList<>();
    CompletableFuture<TableSnapshot> opening;
    try {
      for (int i = 0; i < fixture.connections(); i++) {
        busy.add(occupyConnection(fixture.create("Busy" + i)));
      }
      opening = CompletableFuture.supplyAsync(() -> fixture.open("Cities"));
      awaitWaitingCall();
      try (Connection other = TestServer.connect(fixture.catalog);
          Statement statement = other.createStatement()) {
        assertDoesNotThrow(
            () ->
                statement.execute(
                    "SELECT FROM stillpoint.tables WHERE name = 'Cities' FOR UPDATE NOWAIT"),
            "[SNAP-8/no-lock] an open holds no lock while waiting for a connection");
      }
    } finally {
      busy.forEach(KeyLock::close);
    }
    opening.get(20, TimeUnit.SECONDS).close();
  }

  /** Occupies a data connection until the returned lock is closed. */
  private KeyLock occupyConnection(StoredTable table) {
    EntryKey key = new EntryKey(Bytes.utf8("busy"), Bytes.EMPTY);
    return fixture
        .storage()
        .lock(
            List.of(table.at()),
            List.of(new ReadKey(table.id(), Spaces.ITEMS, key)),
            TableFixture.defaultDeadline())
        .orElseThrow();
  }

  private void awaitWaitingCall() {
    Deadline deadline = TableFixture.defaultDeadline();
    while (fixture.storage().diagnostics().gauges().stream()
        .noneMatch(number -> number.name().equals("waiting_calls") && number.value() > 0)) {
      assertFalse(deadline.hasPassed(), "the open waits for a connection");
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
    }
  }

  @Test
  @Tag("PG-2")
  void releasesDefinitionLockBeforeReadingItems() throws Exception {
    StoredTable table = fixture.create("Cities");
    fixture.load(table, 0, 20, 10);
    steps.beforeItems =
        () -> {
          StoredTable altered =
              fixture
                  .storage()
                  .alter(
                      table.id(),
                      table.revision(),
                      table.document(),
                      table.spaces(),
                      TableFixture.defaultDeadline());
          assertTrue(altered.revision() > table.revision());
        };
    assertEquals(20, TableFixture.drain(fixture.open("Cities").items()).size());
    assertFalse(delete(table).isPresent());
    assertNoOrphans();
  }

  @Test
  @Tag("HA-1")
  void rereadsDefinitionAfterLosingItsLock() {
    StoredTable table = fixture.create("Cities");
    steps.afterDefinition =
        () -> {
          steps.afterDefinition = () -> {};
          TestServer.execute(
              fixture.catalog,
              "SELECT pg_terminate_backend(pid, 20000) FROM pg_stat_activity WHERE datname = current_database() AND backend_xid IS NOT NULL");
          fixture
              .storage()
              .alter(
                  table.id(),
                  table.revision(),
                  table.document(),
                  table.spaces(),
                  TableFixture.defaultDeadline());
        };
    try (TableSnapshot snapshot = fixture.open("Cities")) {
      assertTrue(
          snapshot.table().revision() > table.revision(),
          "[HA-1/lost-lock] the definition matches the data");
    }
  }
}
