package io.stillpoint.tck.storage;

import io.stillpoint.api.error.TableInUseException;
import io.stillpoint.api.error.TableNotFoundException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.tck.snapshot.ContractAssertions;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A table that is DELETING: shown, kept from successors, and as it was until it is gone. A backend
 * that cannot be told to take its time is judged by what it answers of an empty table.
 */
@Tag("DROP-6")
@Tag("DROP-10")
public abstract class DeletionContract extends ContractTest {
  /** Far longer than what a test does meanwhile; no test waits for its end. */
  private static final Duration LONG = Duration.ofMinutes(10);

  /** Long enough that a delete is deferred (DROP-10), short enough to wait for. */
  private static final Duration SHORT = Duration.ofSeconds(1);

  /** A table that is DELETING for so long; where the backend has no such time, the test ends. */
  private StoredTable deleting(Duration delay) throws IOException {
    requireObservable(reopenWithDelayedDeletes(delay), "a table that stays DELETING for " + delay);
    StoredTable table = createTable("Music");
    put(table.at(), key("p", "s"), "x");
    Optional<StoredTable> left = storage().delete(table.id(), defaultDeadline());
    ContractAssertions.require(
        "DROP-10/deferred",
        "with a delay of a second or more a delete answers DELETING",
        left.filter(t -> t.state() == TableState.DELETING).isPresent(),
        () -> left);
    return left.orElseThrow();
  }

  @Test
  void itIsShownUntilItIsGone() throws IOException {
    StoredTable deleting = deleting(LONG);
    ContractAssertions.requireEqual(
        "DROP-6/described",
        "a table that is DELETING is described so",
        Optional.of(deleting),
        storage().describe(deleting.id(), defaultDeadline()));
    ContractAssertions.requireEqual(
        "DROP-6/listed",
        "a table that is DELETING is among the tables",
        List.of(deleting),
        storage().tables(defaultDeadline()));
  }

  @Test
  void deletingItAgainAnswersTheSameAndChangesNothing() throws IOException {
    StoredTable deleting = deleting(LONG);
    for (int i = 0; i < 2; i++) {
      Optional<StoredTable> again;
      try {
        again = storage().delete(deleting.id(), defaultDeadline());
      } catch (TableNotFoundException e) {
        throw ContractAssertions.broken(
            "DROP-6/again", "a table that is DELETING can be deleted once more", e, e);
      }
      ContractAssertions.requireEqual(
          "DROP-6/again",
          "its delete answers what the first one did",
          Optional.of(deleting),
          again);
      ContractAssertions.requireEqual(
          "DROP-6/changes-nothing",
          "and changes nothing",
          Optional.of(deleting),
          storage().describe(deleting.id(), defaultDeadline()));
    }
  }

  @Test
  void itsNameIsTaken() throws IOException {
    StoredTable unusedTable = deleting(LONG);
    TableInUseException unused =
        ContractAssertions.requireRefused(
            "DROP-6/name-taken",
            "the name of a table that is DELETING is 'in use'",
            TableInUseException.class,
            () -> createTable("Music"));
  }

  @Test
  void itGoesAwayWhenItsTimeHasCome() throws IOException {
    StoredTable deleting = deleting(SHORT);
    awaitGone(deleting.id());
    TableNotFoundException unused =
        ContractAssertions.requireRefused(
            "DROP-6/gone",
            "a table that is gone is 'table not found'",
            TableNotFoundException.class,
            () -> {
              Optional<StoredTable> unusedTable =
                  storage().delete(deleting.id(), defaultDeadline());
            });
    createAndDelete();
  }

  /** Whether or not a table is ever seen to be DELETING. */
  @Test
  void anEmptyTableGoesAwayAndItsNameIsFree() {
    createAndDelete();
    createAndDelete();
  }

  private void createAndDelete() {
    TableId id = TableId.random();
    storage()
        .create(new NewTable(id, ACCOUNT, "Music", Spaces.FIXED, text("v2")), defaultDeadline());
    storage().delete(id, defaultDeadline());
    awaitGone(id);
  }

  private void awaitGone(TableId table) {
    Deadline deadline = defaultDeadline();
    while (storage().describe(table, defaultDeadline()).isPresent()) {
      ContractAssertions.require(
          "DROP-6/goes-away",
          "a table that is DELETING goes away by itself",
          !deadline.hasPassed(),
          () -> "it is there after 10 s");
      Thread.onSpinWait();
    }
  }
}
