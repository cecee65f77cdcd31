package io.stillpoint.tck.snapshot;

import io.stillpoint.api.error.SnapshotExpiredException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.snapshot.EntryCursor;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.tck.harness.ContractAssertions;
import io.stillpoint.tck.harness.Drain;
import io.stillpoint.tck.harness.SnapshotHooks;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Verifies that a snapshot releases its permit however it ends, and that a cursor throws at most
 * once.
 */
@Tag("SNAP-2")
@Tag("SNAP-3")
public abstract class ReleaseContract extends SnapshotContractTest {
  private static final int ITEMS = 120;
  private static final int PAGE_SIZE = 50;

  private TableWriter writer;
  private int permits;

  @BeforeEach
  void populateTable() {
    writer = indexedTable("Cities");
    writer.put(items(0, ITEMS, 0));
    hooks("a page of " + PAGE_SIZE).ifPresent(hooks -> hooks.fetchSize(PAGE_SIZE));
    permits = freePermits();
  }

  private void requirePermitReleased(String id, String rule) {
    ContractAssertions.requireEqual(id, rule + " (free permits)", permits, freePermits());
  }

  @Test
  void releasesPermitWithLastItem() {
    TableSnapshot snapshot = open("Cities");
    EntryCursor items = snapshot.items();
    for (int i = 0; i < ITEMS; i++) {
      int count = i;
      ContractAssertions.require(
          "SNAP-2/all-items",
          "all items are returned",
          items.next() != null,
          () -> count + " items");
    }
    requirePermitReleased("SNAP-2/drained", "fetching the last page releases the snapshot");
    ContractAssertions.require(
        "SNAP-2/end", "null follows the last item", items.next() == null, () -> "another");
    ContractAssertions.require(
        "SNAP-2/end",
        "an exhausted cursor keeps returning null",
        items.next() == null,
        () -> "an entry after null");
    snapshot.close();
    requirePermitReleased("SNAP-2/close-twice", "closing an ended snapshot has no effect");
  }

  @Test
  void releasesUnreadSnapshotOnClose() {
    TableSnapshot snapshot = open("Cities");
    snapshot.close();
    requirePermitReleased("SNAP-2/never-read", "close releases a snapshot that was never read");
    snapshot.close();
    requirePermitReleased("SNAP-2/close-twice", "closing twice is harmless");
  }

  @Test
  void releasesPartlyReadSnapshotOnClose() {
    TableSnapshot snapshot = open("Cities");
    EntryCursor items = snapshot.items();
    Entry first = ContractAssertions.present(items.next(), "the first item");
    items.close();
    requirePermitReleased("SNAP-2/abandoned", "closing the item cursor ends the snapshot");
    requireOneError("SNAP-2/closed-early", items);
    items.close();
    snapshot.close();
    requirePermitReleased("SNAP-2/close-twice", "closing twice is harmless after " + first.key());
  }

  @Test
  void allowsCloseFromAnotherThread() throws Exception {
    TableSnapshot snapshot = open("Cities");
    EntryCursor items = snapshot.items();
    Entry first = ContractAssertions.present(items.next(), "the first item");
    ExecutorService other = Executors.newSingleThreadExecutor();
    try {
      other.submit(snapshot::close).get(10, TimeUnit.SECONDS);
    } finally {
      other.shutdownNow();
    }
    requirePermitReleased(
        "SNAP-2/other-thread", "close from another thread releases after " + first.key());
    requireOneError("SNAP-2/closed-early", items);
  }

  @Test
  void keepsSnapshotOpenAfterIndexCursor() {
    TableSnapshot snapshot = open("Cities");
    try (EntryCursor index = snapshot.entries(Spaces.FIRST_INDEX)) {
      ContractAssertions.requireEqual(
          "SNAP-2/entries", "the index space can be read", ITEMS, Drain.all(index, "index").size());
    }
    ContractAssertions.requireEqual(
        "SNAP-2/entries-hold",
        "finishing an index cursor does not end the snapshot",
        permits - 1,
        freePermits());
    snapshot.close();
    requirePermitReleased("SNAP-2/never-read", "close releases the snapshot");
  }

  @Test
  void throwsOnceAndReleasesOnFailedFetch() {
    SnapshotHooks hooks = requireHooks("a fetch that fails");
    TableSnapshot snapshot = open("Cities");
    EntryCursor items = snapshot.items();
    Entry first = ContractAssertions.present(items.next(), "the first item");
    hooks.failNextFetch();
    List<Entry> read = new ArrayList<>(List.of(first));
    StorageException error =
        ContractAssertions.requireThrows(
            "SNAP-3/error-shown",
            "a failed fetch throws",
            StorageException.class,
            () -> {
              for (Entry entry = items.next(); entry != null; entry = items.next()) {
                read.add(entry);
              }
            });
    int free = freePermits();
    requireExhausted("SNAP-3", items);
    ContractAssertions.requireEqual(
        "SNAP-2/failed",
        "the permit is released before the error is thrown (" + error.getMessage() + ")",
        permits,
        free);
    ContractAssertions.requireEqual(
        "SNAP-3/up-to-the-error",
        "entries fetched before the error are returned",
        PAGE_SIZE,
        read.size());
    snapshot.close();
  }

  /**
   * Asserts that the cursor throws {@code SnapshotExpiredException} once, possibly after returning
   * buffered entries.
   */
  static void requireOneError(String id, EntryCursor items) {
    SnapshotExpiredException _ =
        ContractAssertions.requireThrows(
            id,
            "a stream that ends early throws SnapshotExpiredException",
            SnapshotExpiredException.class,
            () -> Drain.all(items, id));
    requireExhausted("SNAP-3", items);
  }

  private static void requireExhausted(String id, EntryCursor items) {
    for (int i = 0; i < 2; i++) {
      Entry after;
      try {
        after = items.next();
      } catch (RuntimeException e) {
        throw ContractAssertions.violation(
            id + "/thrown-once", "the error is thrown once, then null is returned", e, e);
      }
      ContractAssertions.require(
          id + "/nothing-after-error",
          "nothing follows the first error",
          after == null,
          () -> "another entry");
    }
  }
}
