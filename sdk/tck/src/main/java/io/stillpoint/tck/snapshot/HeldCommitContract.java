package io.stillpoint.tck.snapshot;

import io.stillpoint.api.snapshot.EntryCursor;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.format.entry.IndexEntry;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
import io.stillpoint.support.concurrent.Failures;
import io.stillpoint.support.concurrent.Lookups;
import io.stillpoint.tck.harness.CommitHold;
import io.stillpoint.tck.harness.ContractAssertions;
import io.stillpoint.tck.harness.Drain;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Verifies a snapshot that opens while another batch is blocked inside its commit. Opening must not
 * wait for that commit. Items and index entries must show either the whole batch or none of it.
 */
@Tag("CONF-2")
@Tag("SNAP-1")
public abstract class HeldCommitContract extends SnapshotContractTest {
  private static final int ITEMS = 20;
  private static final int TIMEOUT_SECONDS = 60;

  private final ExecutorService threads = Executors.newCachedThreadPool();

  @AfterEach
  void stopThreads() {
    threads.shutdownNow();
  }

  @Test
  void opensWithoutWaitingForBlockedCommit() throws Exception {
    TableWriter writer = indexedTable("HeldCommit");
    writer.put(items(0, ITEMS, 0));
    CommitHold hold =
        instance()
            .hooks()
            .flatMap(hooks -> hooks.holdCommits(writer.table().id()))
            .orElseGet(() -> Assumptions.abort("not observable: a blocked commit (needs hooks)"));
    Future<?> writing;
    try (hold) {
      // These items fit in one TableWriter batch.
      writing = threads.submit(() -> writer.put(items(0, ITEMS, 1)));
      hold.awaitHeld(timeout());
      try (TableSnapshot snapshot = awaitOpen(threads.submit(() -> open("HeldCommit")))) {
        requireBeforeOrAfter(snapshot);
      }
      ContractAssertions.require(
          "CONF-2/still-held",
          "the commit stays blocked while the snapshot is read",
          !writing.isDone(),
          () -> "the commit completed");
    }
    writing.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    try (TableSnapshot later = open("HeldCommit")) {
      ContractAssertions.requireEqual(
          "CONF-2/later",
          "a later snapshot contains the batch",
          Set.of(1),
          rounds(later.items(), false));
    }
  }

  private TableSnapshot awaitOpen(Future<TableSnapshot> opening) throws InterruptedException {
    Duration timeout = timeout();
    String rule = "opening a snapshot does not wait for a commit (timeout " + timeout + ")";
    try {
      return opening.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw ContractAssertions.violation("CONF-2/held-commit", rule, "timed out", e);
    } catch (ExecutionException e) {
      throw ContractAssertions.violation("CONF-2/held-commit", rule, Failures.cause(e), e);
    }
  }

  private static void requireBeforeOrAfter(TableSnapshot snapshot) {
    Set<Integer> entries = rounds(snapshot.entries(Spaces.FIRST_INDEX), true);
    Set<Integer> items = rounds(snapshot.items(), false);
    ContractAssertions.require(
        "CONF-2/half-a-batch",
        "a snapshot contains all of a batch or none of it",
        items.equals(Set.of(0)) || items.equals(Set.of(1)),
        () -> "items of rounds " + items);
    ContractAssertions.requireEqual(
        "CONF-2/index-version",
        "index entries and items are from the same instant",
        items,
        entries);
  }

  /** Asserts the entry count and returns the distinct write rounds that the entries came from. */
  private static Set<Integer> rounds(EntryCursor cursor, boolean isIndex) {
    String what = isIndex ? "index entries" : "items";
    List<Entry> all = Drain.all(cursor, "the " + what + " during a blocked commit");
    ContractAssertions.requireEqual(
        "CONF-2/all", "all " + what + " are present", ITEMS, all.size());
    return all.stream()
        .map(entry -> isIndex ? projectedAttributes(entry) : TableWriter.item(entry))
        .map(item -> ((AttributeValue.N) Lookups.require(item, "round")).value().intValueExact())
        .collect(Collectors.toSet());
  }

  private static Map<String, AttributeValue> projectedAttributes(Entry entry) {
    return CanonicalJson.decodeItem(IndexEntry.read(entry.value()).json());
  }

  /** Reads the property on each call because the mutant runner lowers it. */
  private static Duration timeout() {
    return Duration.ofSeconds(Integer.getInteger("stillpoint.tck.writerSeconds", 30));
  }
}
