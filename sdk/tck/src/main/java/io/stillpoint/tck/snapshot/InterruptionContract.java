package io.stillpoint.tck.snapshot;

import io.stillpoint.api.error.TableInUseException;
import io.stillpoint.api.error.TableNotFoundException;
import io.stillpoint.api.snapshot.EntryCursor;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.format.table.IndexStatus;
import io.stillpoint.tck.harness.ContractAssertions;
import io.stillpoint.tck.harness.Contracts;
import io.stillpoint.tck.harness.Drain;
import io.stillpoint.tck.harness.Pause;
import io.stillpoint.tck.harness.PausePoint;
import io.stillpoint.tck.harness.SnapshotBehavior.Ending;
import io.stillpoint.tck.harness.SnapshotHooks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Verifies how an open snapshot reacts when its table is deleted, an index is dropped or the
 * instance stops. The stream must complete or throw once, as the backend declares. It must never be
 * truncated silently.
 */
@Tag("CONF-6")
public abstract class InterruptionContract extends SnapshotContractTest {
  /** Small enough that a backend may delete the table synchronously. */
  private static final int ITEMS = 400;

  private static final int PAGE_SIZE = 50;
  private static final int READ_BEFORE_EVENT = 10;
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private interface Event {
    void trigger(TableWriter writer) throws Exception;
  }

  @Test
  void endsAsDeclaredOnTableDelete() throws Exception {
    assertEnding(
        "CONF-6/delete",
        behavior().onDelete(),
        writer -> {
          var _ = storage().delete(writer.table().id(), defaultDeadline()).isPresent();
        });
  }

  /** Pauses a delete after its check for readers, opens a snapshot, and then resumes the delete. */
  @Test
  void completesWhenOpenedDuringDelete() throws Exception {
    String feature = "a delete paused before its drops";
    SnapshotHooks hooks = requireHooks(feature);
    requireObservable(hooks.pausePoints().contains(PausePoint.BETWEEN_PROBE_AND_DROPS), feature);
    TableWriter writer = indexedTable("Cities");
    writer.put(items(0, ITEMS, 0));
    TableId table = writer.table().id();
    Pause pause = hooks.pauseAt(PausePoint.BETWEEN_PROBE_AND_DROPS);
    CompletableFuture<Boolean> deferred =
        CompletableFuture.supplyAsync(() -> storage().delete(table, defaultDeadline()).isPresent());
    try {
      pause.awaitReached(TIMEOUT);
      try (TableSnapshot snapshot = open("Cities")) {
        pause.resume();
        var _ = deferred.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        ContractAssertions.requireEqual(
            "CONF-6/late-open",
            "a snapshot completes even if an in-flight delete did not detect it",
            ITEMS,
            readRemaining("CONF-6/late-open", snapshot.items()).size());
      } catch (TableInUseException | TableNotFoundException e) {
        // Also valid: the table was already visible as DELETING when the delete checked for
        // readers.
        pause.resume();
      }
    } finally {
      pause.resume();
    }
    var _ = deferred.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    Deadline deadline = Deadline.after(TIMEOUT);
    while (storage().describe(table, defaultDeadline()).isPresent()) {
      ContractAssertions.require(
          "CONF-6/late-open-gone",
          "the deleted table disappears after its reader finishes",
          !deadline.hasPassed(),
          () -> "it still exists after " + TIMEOUT);
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
    }
  }

  @Test
  void endsAsDeclaredOnIndexDrop() throws Exception {
    assertEnding(
        "CONF-6/index-drop",
        behavior().onIndexDrop(),
        writer -> {
          writer.alter(d ->
              d.withIndexes(
                  List.of(d.indexes().get(0).with(IndexStatus.DELETING, false)), d.nextSpace()));
          writer.alter(d -> d.withIndexes(List.of(), d.nextSpace()));
        });
  }

  @Test
  void endsAsDeclaredOnStop() throws Exception {
    assertEnding("CONF-6/stop", behavior().onStop(), writer -> instance().close());
  }

  @Test
  @Tag("RT-4")
  void endsAsDeclaredOnAbort() throws Exception {
    assertEnding(
        "CONF-6/abort",
        behavior().onStop(),
        writer -> {
          long start = System.nanoTime();
          storage().abort();
          Duration elapsed = Duration.ofNanos(System.nanoTime() - start);
          ContractAssertions.require(
              "RT-4/abort",
              "abort returns within a second, without waiting for open snapshots",
              elapsed.compareTo(Contracts.timeLimit(Duration.ofSeconds(1))) < 0,
              () -> elapsed);
        });
  }

  private void assertEnding(String id, Ending declared, Event event) throws Exception {
    hooks("a page of " + PAGE_SIZE).ifPresent(hooks -> hooks.fetchSize(PAGE_SIZE));
    TableWriter writer = indexedTable("Cities");
    List<Entry> read = new ArrayList<>();
    writer.put(items(0, ITEMS, 0));
    int permits = freePermits();
    TableSnapshot snapshot = open("Cities");
    try {
      EntryCursor items = snapshot.items();
      for (int i = 0; i < READ_BEFORE_EVENT; i++) {
        read.add(items.next());
      }
      event.trigger(writer);
      if (declared == Ending.ONE_ERROR) {
        ReleaseContract.requireOneError(id, items);
      } else {
        read.addAll(readRemaining(id, items));
        ContractAssertions.requireEqual(
            id, "the stream is complete, as declared", ITEMS, read.size());
      }
      if (!id.equals("CONF-6/stop")) {
        ContractAssertions.requireEqual(
            "SNAP-2/ended", "a stream that has ended holds no permit", permits, freePermits());
      }
    } finally {
      snapshot.close();
    }
  }

  private static List<Entry> readRemaining(String id, EntryCursor items) {
    try {
      return Drain.all(items, "the rest of a stream declared to be complete");
    } catch (RuntimeException e) {
      throw ContractAssertions.violation(id, "the stream is complete, as declared", e, e);
    }
  }
}
