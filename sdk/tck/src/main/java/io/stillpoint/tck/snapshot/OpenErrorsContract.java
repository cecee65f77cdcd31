package io.stillpoint.tck.snapshot;

import io.stillpoint.api.error.LimitExceededException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TableInUseException;
import io.stillpoint.api.error.TableNotFoundException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.support.concurrent.Failures;
import io.stillpoint.tck.harness.ContractAssertions;
import io.stillpoint.tck.harness.Contracts;
import io.stillpoint.tck.harness.Drain;
import io.stillpoint.tck.harness.Model;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Verifies the errors of opening a snapshot, and that the permit limit is enforced without waiting.
 */
@Tag("CONF-4")
@Tag("SNAP-6")
@Tag("SNAP-8")
public abstract class OpenErrorsContract extends SnapshotContractTest {
  private static final Duration MAX_REJECTION_TIME = Duration.ofSeconds(1);

  private <T extends Exception> T requireOpenFails(
      String id, String rule, Class<T> error, String table) {
    return ContractAssertions.requireThrows(id, rule, error, () -> open(table).close());
  }

  @Test
  void rejectsSnapshotOfMissingTable() {
    indexedTable("Cities");
    new Model(this::storage).create(TableId.random(), OTHER_ACCOUNT, "Towns", 1);
    int free = freePermits();
    TableNotFoundException thrown =
        requireOpenFails(
            "SNAP-6/missing",
            "a table that only another account has throws TableNotFoundException",
            TableNotFoundException.class,
            "Towns");
    ContractAssertions.require(
        "SNAP-6/names-table",
        "the error names the table",
        Failures.message(thrown).contains("Towns"),
        thrown::getMessage);
    ContractAssertions.requireEqual(
        "SNAP-8/refused-open-keeps-nothing",
        "a failed open releases its permit",
        free,
        freePermits());
  }

  @Test
  void rejectsSnapshotOfCreatingTable() {
    TableWriter writer =
        TableWriter.create(storage(), definition("New", TableStatus.CREATING, KEY, List.of()));
    int free = freePermits();
    TableInUseException unused =
        requireOpenFails(
            "SNAP-6/in-use",
            "a CREATING table throws TableInUseException",
            TableInUseException.class,
            "New");
    ContractAssertions.requireEqual(
        "SNAP-8/refused-open-keeps-nothing",
        "a failed open releases its permit",
        free,
        freePermits());
    writer.alter(d -> d.withStatus(TableStatus.UPDATING, null));
    try (TableSnapshot snapshot = open("New")) {
      ContractAssertions.requireEqual(
          "SNAP-6/updating",
          "a table that is UPDATING can be read (" + unused.getMessage() + ")",
          List.of(),
          Drain.all(snapshot.items(), "an empty table"));
    }
  }

  @Test
  void rejectsSnapshotOfDeletedTable() {
    TableWriter writer = indexedTable("Going");
    writer.put(items(0, 1500, 0));
    boolean deleting =
        storage().delete(writer.table().id(), defaultDeadline()).stream()
            .anyMatch(left -> left.state() == TableState.DELETING);
    StorageException thrown =
        requireOpenFails(
            "SNAP-6/deleted",
            "a deleted table throws TableInUseException while DELETING, then "
                + "TableNotFoundException",
            StorageException.class,
            "Going");
    ContractAssertions.require(
        "SNAP-6/deleted",
        "a deleted table throws TableInUseException while DELETING, then "
            + "TableNotFoundException",
        thrown instanceof TableNotFoundException
            || (deleting && thrown instanceof TableInUseException),
        () -> thrown);
  }

  @Test
  void rejectsOpenAfterDeadline() {
    indexedTable("Cities");
    int free = freePermits();
    ContractAssertions.requireThrows(
        "SNAP-6/deadline",
        "opening after the deadline throws TransientException",
        TransientException.class,
        () -> open("Cities", Deadline.after(Duration.ZERO)).close());
    ContractAssertions.requireEqual(
        "SNAP-8/refused-open-keeps-nothing",
        "a failed open releases its permit",
        free,
        freePermits());
  }

  @Test
  void keepsSnapshotOpenPastDeadline() throws InterruptedException {
    indexedTable("Cities").put(items(0, 400, 0));
    Deadline deadline = Deadline.after(Duration.ofSeconds(2));
    try (TableSnapshot snapshot = open("Cities", deadline)) {
      // Elapsed time is the condition under test. The margin lets a forgotten timer fire.
      TimeUnit.NANOSECONDS.sleep(deadline.remainingNanos() + TimeUnit.MILLISECONDS.toNanos(700));
      String rule = "the deadline bounds only the open call";
      try {
        ContractAssertions.requireEqual(
            "SNAP-6/outlives-deadline",
            rule,
            400,
            Drain.all(snapshot.items(), "after the deadline").size());
      } catch (StorageException e) {
        throw ContractAssertions.violation("SNAP-6/outlives-deadline", rule, e, e);
      }
    }
  }

  @Test
  void failsFastWithoutFreePermit() {
    indexedTable("Cities").put(items(0, 10, 0));
    int permits = storage().limits().permits();
    ContractAssertions.require(
        "SNAP-8/at-least-one", "there is at least one permit", permits >= 1, () -> permits);
    ContractAssertions.requireEqual(
        "SNAP-8/free", "with no snapshot open all permits are free", permits, freePermits());
    List<TableSnapshot> open = new ArrayList<>();
    try {
      for (int i = 1; i <= permits; i++) {
        open.add(open("Cities"));
        ContractAssertions.requireEqual(
            "SNAP-8/free", "an open snapshot takes one permit", permits - i, freePermits());
      }
      for (int round = 0; round < 2; round++) {
        long start = System.nanoTime();
        LimitExceededException unused =
            requireOpenFails(
                "SNAP-6/limit",
                "opening without a free permit throws LimitExceededException",
                LimitExceededException.class,
                "Cities");
        Duration elapsed = Duration.ofNanos(System.nanoTime() - start);
        ContractAssertions.require(
            "SNAP-6/limit-at-once",
            "the call fails without waiting (" + unused.getMessage() + ")",
            elapsed.compareTo(Contracts.timeLimit(MAX_REJECTION_TIME)) < 0,
            () -> elapsed);
        open.remove(0).close();
        open.add(open("Cities"));
      }
    } finally {
      open.forEach(TableSnapshot::close);
    }
    ContractAssertions.requireEqual(
        "SNAP-2/closed", "closing releases the permit", permits, freePermits());
  }

  @Test
  void limitsConcurrentOpensToPermits() throws Exception {
    indexedTable("Cities").put(items(0, 10, 0));
    int permits = storage().limits().permits();
    repeat(5, round -> raceOpens(permits));
  }

  private void openUnlessLimited(List<TableSnapshot> opened) {
    try {
      opened.add(open("Cities"));
    } catch (RuntimeException e) {
      ContractAssertions.require(
          "SNAP-6/limit",
          "calls over the limit throw LimitExceededException",
          e instanceof LimitExceededException,
          () -> e);
    }
  }

  private void raceOpens(int permits) throws Exception {
    List<TableSnapshot> opened = Collections.synchronizedList(new ArrayList<>());
    try {
      race("opens", 2 * permits, caller -> Executors.callable(() -> openUnlessLimited(opened)));
      ContractAssertions.requireEqual(
          "SNAP-8/as-many-as-permits",
          "exactly as many concurrent opens succeed as there are permits",
          permits,
          opened.size());
    } finally {
      opened.forEach(TableSnapshot::close);
    }
    ContractAssertions.requireEqual(
        "SNAP-2/closed", "closing releases the permits", permits, freePermits());
  }
}
