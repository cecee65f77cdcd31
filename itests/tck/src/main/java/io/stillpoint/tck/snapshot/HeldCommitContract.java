package io.stillpoint.tck.snapshot;

import io.stillpoint.api.snapshot.EntryCursor;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.format.entry.IndexEntry;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A snapshot is opened while somebody's batch is in the middle of its COMMIT, held there by the
 * database or its disk. The open waits for nobody, and its instant is before the batch or after it:
 * items and index entries show all of it or none.
 */
@Tag("CONF-2")
@Tag("SNAP-1")
public abstract class HeldCommitContract extends SnapshotContractTest {
  private static final int ITEMS = 20;
  private static final int LONGEST_SECONDS = 60;

  private final ExecutorService threads = Executors.newCachedThreadPool();

  @AfterEach
  void endThreads() {
    threads.shutdownNow();
  }

  @Test
  void anOpenWhileACommitIsHeld() throws Exception {
    TableWriter writer = indexedTable("HeldCommit");
    writer.put(items(0, ITEMS, 0));
    CommitHold hold =
        instance().hooks().flatMap(hooks -> hooks.holdCommits(writer.table().id())).orElse(null);
    requireObservable(hold != null, "a commit that is held");
    Future<?> writing;
    try (hold) {
      // One batch: TableWriter writes so many together.
      writing = threads.submit(() -> writer.put(items(0, ITEMS, 1)));
      hold.awaitHeld(patience());
      try (TableSnapshot snapshot = opened(threads.submit(() -> open("HeldCommit")))) {
        requireBeforeOrAfter(snapshot);
      }
      ContractAssertions.require(
          "CONF-2/still-held",
          "the commit was held all the while",
          !writing.isDone(),
          () -> "its batch was answered");
    }
    writing.get(LONGEST_SECONDS, TimeUnit.SECONDS);
    try (TableSnapshot later = open("HeldCommit")) {
      ContractAssertions.requireEqual(
          "CONF-2/later",
          "a snapshot that is opened afterwards has the batch",
          Set.of(1),
          rounds(later.items(), false));
    }
  }

  private TableSnapshot opened(Future<TableSnapshot> opening) throws InterruptedException {
    Duration patience = patience();
    String promised = "an open waits for nobody's commit (it is done within " + patience + ")";
    try {
      return opening.get(patience.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw ContractAssertions.broken("CONF-2/held-commit", promised, "it waits", e);
    } catch (ExecutionException e) {
      throw ContractAssertions.broken("CONF-2/held-commit", promised, e.getCause(), e);
    }
  }

  private static void requireBeforeOrAfter(TableSnapshot snapshot) {
    Set<Integer> entries = rounds(snapshot.entries(Spaces.FIRST_INDEX), true);
    Set<Integer> items = rounds(snapshot.items(), false);
    ContractAssertions.require(
        "CONF-2/half-a-batch",
        "an instant is before a batch or after it, never inside",
        items.equals(Set.of(0)) || items.equals(Set.of(1)),
        () -> "items of rounds " + items);
    ContractAssertions.requireEqual(
        "CONF-2/index-of-another-time", "index entries are of the items' instant", items, entries);
  }

  /** Of which rounds of writes the items are; their number is checked. */
  private static Set<Integer> rounds(EntryCursor cursor, boolean ofIndex) {
    String what = ofIndex ? "index entries" : "items";
    List<Entry> all = Drain.all(cursor, "the " + what + " beside a held commit");
    ContractAssertions.requireEqual("CONF-2/all", "all " + what + " are there", ITEMS, all.size());
    return all.stream()
        .map(entry -> ofIndex ? indexed(entry) : TableWriter.item(entry))
        .map(item -> ((AttributeValue.N) item.get("round")).value().intValueExact())
        .collect(Collectors.toSet());
  }

  private static Map<String, AttributeValue> indexed(Entry entry) {
    return CanonicalJson.decodeItem(IndexEntry.read(entry.value()).json());
  }

  /** Asked anew, since the mutants' runner has less patience. */
  private static Duration patience() {
    return Duration.ofSeconds(Integer.getInteger("stillpoint.tck.writerSeconds", 30));
  }
}
