package io.stillpoint.tck.snapshot;

import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.IndexStatus;
import io.stillpoint.format.table.TableSnapshots;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.tck.harness.ContractAssertions;
import io.stillpoint.tck.harness.Drain;
import io.stillpoint.tck.harness.Pause;
import io.stillpoint.tck.harness.PausePoint;
import io.stillpoint.tck.harness.SnapshotHooks;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Verifies that a snapshot reads the definition and the items at the same instant. While the open
 * call is paused between the two, the test writes W1, adds an index and writes W2. The snapshot's
 * definition and items must be consistent with that order.
 */
@Tag("CONF-2")
@Tag("SNAP-1")
public abstract class PausedOpenContract extends SnapshotContractTest {
  private static final Map<String, AttributeValue> W1 = item(1001, 1);
  private static final Map<String, AttributeValue> W2 = item(1002, 2);

  /** How long to observe a writer that is expected to block. */
  private static final Duration BLOCKED_WAIT = Duration.ofSeconds(2);

  private static final int TIMEOUT_SECONDS = 60;

  private final ExecutorService threads = Executors.newCachedThreadPool();

  @AfterEach
  void stopThreads() {
    threads.shutdownNow();
  }

  @Test
  void staysConsistentWhenPausedAfterDefinition() throws Exception {
    assertConsistentWhenPausedAt(PausePoint.AFTER_DEFINITION);
  }

  @Test
  void staysConsistentWhenPausedBeforeItems() throws Exception {
    assertConsistentWhenPausedAt(PausePoint.BEFORE_ITEMS);
  }

  private void assertConsistentWhenPausedAt(PausePoint point) throws Exception {
    SnapshotHooks hooks = requireHooks("an open call paused at " + point);
    ContractAssertions.require(
        "CONF-2/pause",
        "a backend with hooks can pause at " + point,
        hooks.pausePoints().contains(point),
        hooks::pausePoints);
    TableWriter writer =
        TableWriter.create(storage(), definition("Held", TableStatus.ACTIVE, KEY, List.of()));
    writer.put(items(0, 20, 0));
    Pause pause = hooks.pauseAt(point);
    boolean waited;
    try {
      Future<TableSnapshot> opening = threads.submit(() -> open("Held"));
      pause.awaitReached(callTimeout());
      Future<?> writing = threads.submit(() -> write(writer));
      waited =
          !completesWithin(
              writing, behavior().writersWaitAt().contains(point) ? BLOCKED_WAIT : callTimeout());
      pause.resume();
      try (TableSnapshot snapshot = opening.get(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        requireConsistent(snapshot);
      }
      writing.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } finally {
      pause.resume();
    }
    ContractAssertions.requireEqual(
        "CONF-2/resumed-by",
        "blocking of writers by an open call paused at " + point + " matches the declared behavior",
        behavior().writersWaitAt().contains(point),
        waited);
    try (TableSnapshot later = open("Held")) {
      ContractAssertions.require(
          "CONF-2/later",
          "a later snapshot has the index and both writes",
          TableSnapshots.definition(later.table()).indexes().size() == 1
              && contains(Drain.all(later.items(), "the snapshot after the pause"), W2),
          () -> TableSnapshots.definition(later.table()));
    }
  }

  private static void write(TableWriter writer) {
    writer.put(List.of(W1));
    IndexDefinition added = index(0, IndexStatus.CREATING);
    writer.alter(d -> d.withIndexes(List.of(added), added.space() + 1));
    writer.put(List.of(W2));
  }

  /**
   * Returns the timeout for a call that should not block. Reads the property on each call because
   * the mutant runner lowers it.
   */
  private static Duration callTimeout() {
    return Duration.ofSeconds(Integer.getInteger("stillpoint.tck.writerSeconds", 30));
  }

  private static boolean completesWithin(Future<?> future, Duration timeout) throws Exception {
    try {
      future.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException e) {
      return false;
    }
  }

  private static void requireConsistent(TableSnapshot snapshot) {
    boolean index = !TableSnapshots.definition(snapshot.table()).indexes().isEmpty();
    List<Entry> items = Drain.all(snapshot.items(), "the items of the paused snapshot");
    boolean first = contains(items, W1);
    boolean second = contains(items, W2);
    ContractAssertions.require(
        "CONF-2/second-write",
        "the snapshot excludes a write made after its definition changed",
        !second,
        () -> "W2 is in the items");
    ContractAssertions.require(
        "CONF-2/index-without-write",
        "a snapshot that has the index also has the earlier write W1",
        !index || first,
        () -> "the index without W1");
  }

  private static boolean contains(List<Entry> items, Map<String, AttributeValue> wanted) {
    return items.stream().anyMatch(entry -> TableWriter.item(entry).equals(wanted));
  }
}
