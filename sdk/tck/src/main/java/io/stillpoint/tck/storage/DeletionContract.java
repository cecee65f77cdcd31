package io.stillpoint.tck.storage;

import io.stillpoint.api.error.TableInUseException;
import io.stillpoint.api.error.TableNotFoundException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.tck.harness.ContractAssertions;
import io.stillpoint.tck.harness.ContractTest;
import io.stillpoint.tck.harness.Model;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Verifies that a DELETING table stays visible, keeps its name and eventually disappears. Most
 * tests require a backend that can delay deletes.
 */
@Tag("DROP-6")
@Tag("DROP-10")
public abstract class DeletionContract extends ContractTest {
  /** Outlasts any test. */
  private static final Duration LONG_DELAY = Duration.ofMinutes(10);

  /** Long enough that a delete is deferred (DROP-10), short enough to wait for. */
  private static final Duration SHORT_DELAY = Duration.ofSeconds(1);

  /**
   * Returns a table that stays DELETING for the delay. Skips the test if the backend cannot delay
   * deletes.
   */
  private StoredTable createDeletingTable(Duration delay) throws IOException {
    requireObservable(
        reopenWithDelayedDeletes(delay),
        "a table that stays DELETING (needs openWithDelayedDeletes)");
    StoredTable table = createTable("Music");
    put(table.at(), key("p", "s"), "x");
    Optional<StoredTable> remaining = storage().delete(table.id(), defaultDeadline());
    ContractAssertions.require(
        "DROP-10/deferred",
        "with a delay of a second or more, delete returns a DELETING table",
        remaining.filter(t -> t.state() == TableState.DELETING).isPresent(),
        () -> remaining);
    return remaining.orElseThrow();
  }

  @Test
  void describesAndListsDeletingTable() throws IOException {
    StoredTable deleting = createDeletingTable(LONG_DELAY);
    ContractAssertions.requireEqual(
        "DROP-6/described",
        "describe returns a DELETING table",
        Optional.of(deleting),
        storage().describe(deleting.id(), defaultDeadline()));
    ContractAssertions.requireEqual(
        "DROP-6/listed",
        "the table list includes a DELETING table",
        List.of(deleting),
        storage().tables(defaultDeadline()));
  }

  @Test
  void treatsRepeatedDeleteAsNoOp() throws IOException {
    StoredTable deleting = createDeletingTable(LONG_DELAY);
    for (int i = 0; i < 2; i++) {
      Optional<StoredTable> again;
      try {
        again = storage().delete(deleting.id(), defaultDeadline());
      } catch (TableNotFoundException e) {
        throw ContractAssertions.violation(
            "DROP-6/again", "a DELETING table can be deleted again", e, e);
      }
      ContractAssertions.requireEqual(
          "DROP-6/again",
          "a repeated delete returns the same result",
          Optional.of(deleting),
          again);
      ContractAssertions.requireEqual(
          "DROP-6/changes-nothing",
          "a repeated delete changes nothing",
          Optional.of(deleting),
          storage().describe(deleting.id(), defaultDeadline()));
    }
  }

  @Test
  void reservesNameOfDeletingTable() throws IOException {
    StoredTable unusedTable = createDeletingTable(LONG_DELAY);
    TableInUseException _ =
        ContractAssertions.requireThrows(
            "DROP-6/name-taken",
            "reusing the name of a DELETING table throws TableInUseException",
            TableInUseException.class,
            () -> createTable("Music"));
    // The name is taken in one account only.
    new Model(this::storage).create(TableId.random(), OTHER_ACCOUNT, "Music", 1);
  }

  @Test
  void removesTableAfterDelay() throws IOException {
    StoredTable deleting = createDeletingTable(SHORT_DELAY);
    awaitDeleted(deleting.id());
    TableNotFoundException _ =
        ContractAssertions.requireThrows(
            "DROP-6/gone",
            "deleting a removed table throws TableNotFoundException",
            TableNotFoundException.class,
            () -> {
              Optional<StoredTable> unusedTable =
                  storage().delete(deleting.id(), defaultDeadline());
            });
    createAndDelete();
  }

  /** Also runs on backends that delete synchronously. */
  @Test
  void freesNameOfDeletedTable() {
    createAndDelete();
    createAndDelete();
  }

  private void createAndDelete() {
    TableId id = TableId.random();
    storage()
        .create(new NewTable(id, ACCOUNT, "Music", Spaces.FIXED, text("v2")), defaultDeadline());
    storage().delete(id, defaultDeadline());
    awaitDeleted(id);
  }

  private void awaitDeleted(TableId table) {
    Deadline deadline = defaultDeadline();
    while (storage().describe(table, defaultDeadline()).isPresent()) {
      ContractAssertions.require(
          "DROP-6/removed",
          "a DELETING table disappears without further calls",
          !deadline.hasPassed(),
          () -> "it still exists after 10 s");
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
    }
  }
}
