package io.stillpoint.postgres.snapshot;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.KeyLock;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.postgres.LockWaits;
import io.stillpoint.postgres.TestServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The same with the catalog in a database of its own. */
class SeparateOpenAndDeleteTest extends OpenAndDeleteTest {
  @Override
  TestLayout layout() {
    return TestLayout.SEPARATE;
  }

  /** The open has the table's row, and its relations before it lets go of that. */
  @Test
  @Tag("PG-2")
  @Override
  void aDeleteBetweenTheInstantAndTheLockMakesTheTableNotFound() throws Exception {
    deleteWaits(
        deleting -> steps.afterDefinition = deleting,
        "[PG-2/barrier] a delete waits for an open that knows the definition");
  }

  /** Until then the relations of its indexes could go. */
  @Test
  @Tag("PG-2")
  void aDeleteWaitsUntilTheRelationsAreLocked() throws Exception {
    deleteWaits(
        deleting -> steps.beforeLocks = deleting,
        "[PG-2/probed] a delete waits for an open that has not locked the relations yet");
  }

  /** Has a delete begin where an open passes by, which must come to its end first. */
  private void deleteWaits(Consumer<Runnable> passing, String promise) throws Exception {
    StoredTable table = cities.create("Cities");
    cities.load(table, 0, 20, 10);
    AtomicReference<CompletableFuture<Optional<StoredTable>>> deleted = new AtomicReference<>();
    passing.accept(
        () -> {
          CompletableFuture<Optional<StoredTable>> deleting =
              CompletableFuture.supplyAsync(() -> delete(table));
          try {
            LockWaits.await(cities.catalog, "transactionid", 1, deleting, promise);
          } catch (SQLException e) {
            throw new AssertionError(e);
          }
          deleted.set(deleting);
        });
    assertEquals(
        20,
        Cities.drain(cities.open("Cities").items()).size(),
        "[PG-2/whole] what was opened before the delete is whole");
    Optional<StoredTable> unused = deleted.get().get(20, TimeUnit.SECONDS);
    awaitGone(table.id());
    requireNoOrphan();
  }

  @Test
  @Tag("SNAP-8")
  void anOpenThatWaitsForAConnectionHoldsNobodyUp() throws Exception {
    cities.create("Cities");
    List<KeyLock> busy = new ArrayList<>();
    CompletableFuture<TableSnapshot> opening;
    try {
      for (int i = 0; i < cities.connections(); i++) {
        busy.add(lockSomething(cities.create("Busy" + i)));
      }
      opening = CompletableFuture.supplyAsync(() -> cities.open("Cities"));
      awaitWaitingCall();
      try (Connection other = TestServer.connect(cities.catalog);
          Statement statement = other.createStatement()) {
        assertDoesNotThrow(
            () ->
                statement.execute(
                    "SELECT FROM stillpoint.tables WHERE name = 'Cities' FOR UPDATE NOWAIT"),
            "[SNAP-8/no-lock] no lock is held while a connection is waited for");
      }
    } finally {
      busy.forEach(KeyLock::close);
    }
    opening.get(20, TimeUnit.SECONDS).close();
  }

  /** Takes a connection of the data's for as long as the keys are held. */
  private KeyLock lockSomething(StoredTable table) {
    EntryKey key = new EntryKey(Bytes.utf8("busy"), Bytes.EMPTY);
    return cities
        .storage()
        .lock(
            List.of(table.at()), List.of(new ReadKey(table.id(), Spaces.ITEMS, key)), Cities.soon())
        .orElseThrow();
  }

  private void awaitWaitingCall() {
    Deadline deadline = Cities.soon();
    while (cities.storage().diagnostics().gauges().stream()
        .noneMatch(number -> number.name().equals("waiting_calls") && number.value() > 0)) {
      assertFalse(deadline.hasPassed(), "the open waits for a connection");
      Thread.onSpinWait();
    }
  }

  /** For as long as the items are read, nobody waits. */
  @Test
  @Tag("PG-2")
  void theBarrierEndsWithTheOpen() throws Exception {
    StoredTable table = cities.create("Cities");
    cities.load(table, 0, 20, 10);
    steps.beforeItems =
        () -> {
          StoredTable altered =
              cities
                  .storage()
                  .alter(
                      table.id(),
                      table.revision(),
                      table.document(),
                      table.spaces(),
                      Cities.soon());
          assertEquals(table.revision() + 1, altered.revision());
        };
    assertEquals(20, Cities.drain(cities.open("Cities").items()).size());
    assertFalse(delete(table).isPresent());
    requireNoOrphan();
  }
}
