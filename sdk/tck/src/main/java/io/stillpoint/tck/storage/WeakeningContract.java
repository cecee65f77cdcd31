package io.stillpoint.tck.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.error.UnsupportedException;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.LoadedItem;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.support.concurrent.Stages;
import io.stillpoint.tck.harness.ContractAssertions;
import io.stillpoint.tck.harness.ContractTest;
import io.stillpoint.tck.harness.Observers;
import io.stillpoint.tck.harness.Observers.Pauses;
import io.stillpoint.tck.harness.Weakening;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Verifies the guarantee that remains under each declared {@link Weakening}, and the full guarantee
 * where none is declared.
 */
@Tag("DDB-5")
@Tag("DDB-11")
public abstract class WeakeningContract extends ContractTest {
  private static final int ROUNDS = 150;
  private static final int FEW_ROUNDS = 10;
  private static final EntryKey A = key("p", "a");
  private static final EntryKey B = key("q", "b");
  private static final EntryKey DERIVED = key("derived", "a");

  private StoredTable table;

  @BeforeEach
  void createTable() {
    table = createTable("Music");
  }

  private boolean declares(Weakening weakening) {
    return backendUnderTest().weakenings().contains(weakening);
  }

  private Change put(int space, EntryKey key, int version) {
    return Change.put(table.id(), space, key, Expectation.any(), text(Integer.toString(version)));
  }

  /** Writes a version to two items, and to an index entry and a queue entry of the first. */
  private void write(int version) {
    apply(
        table.at(),
        put(Spaces.ITEMS, A, version),
        put(Spaces.ITEMS, B, version),
        put(Spaces.FIRST_INDEX, DERIVED, version).ownedBy(A),
        put(Spaces.DIRTY, A, version));
  }

  private static int version(Entry entry) {
    return Integer.parseInt(entry.value().utf8());
  }

  /**
   * Repeats a check, given the last acknowledged version, while rising versions commit and version
   * -1 is rejected.
   */
  private void checkDuringWrites(IntConsumer check) throws Exception {
    write(0);
    AtomicInteger acknowledged = new AtomicInteger();
    try (Observers reader =
        new Observers(work(), 1, Pauses.NONE, number -> check.accept(acknowledged.get()))) {
      repeat(
          ROUNDS,
          round ->
              reader.write(() -> {
                writeRejected();
                write(round + 1);
                acknowledged.set(round + 1);
              }));
    }
  }

  private void writeRejected() {
    assertInstanceOf(
        CommitOutcome.Mismatch.class,
        commit(
            table.at(),
            put(Spaces.ITEMS, A, -1),
            put(Spaces.FIRST_INDEX, DERIVED, -1).ownedBy(A),
            Change.check(table.id(), Spaces.ITEMS, B, Expectation.absent())));
  }

  @Test
  void returnsOnlyCommittedEntriesInPages() throws Exception {
    RangeRequest all =
        new RangeRequest(
            table.at(),
            Spaces.ITEMS,
            new KeyRange.OfSpace(null, null),
            10,
            1_000,
            Fetch.VALUES,
            true);
    checkDuringWrites(acknowledged -> {
      List<Integer> page =
          Stages.await(storage().range(all, defaultDeadline())).entries().stream()
              .map(WeakeningContract::version)
              .toList();
      ContractAssertions.require(
          "DDB-3/read-committed",
          "a page has every acknowledged write and no rejected one",
          page.size() == 2 && Collections.min(page) >= acknowledged,
          () -> page);
      ContractAssertions.require(
          "DDB-3/one-instant",
          "a page is as of one instant unless READ_COMMITTED_RANGES is declared",
          declares(Weakening.READ_COMMITTED_RANGES) || page.get(0).equals(page.get(1)),
          () -> page);
    });
  }

  @Test
  void ordersDerivedEntriesWithTheirOwner() throws Exception {
    checkDuringWrites(acknowledged -> {
      List<Integer> seen =
          List.of(
              acknowledged,
              version(read(table.at(), Spaces.ITEMS, A)),
              version(read(table.at(), Spaces.FIRST_INDEX, DERIVED)),
              version(read(table.at(), Spaces.DIRTY, A)),
              version(read(table.at(), Spaces.ITEMS, A)));
      ContractAssertions.requireEqual(
          "DDB-5/derived-order",
          "consistent reads of the item, its index entry, its queue entry and the item again never go back",
          seen.stream().sorted().toList(),
          seen);
    });
  }

  @Test
  void neverIgnoresExpectationOnDerivedEntry() {
    write(1);
    Change[] changes = {
      put(Spaces.ITEMS, A, 2),
      Change.put(table.id(), Spaces.FIRST_INDEX, DERIVED, Expectation.absent(), text("2"))
          .ownedBy(A)
    };
    if (declares(Weakening.UNLOCKED_DERIVED_ENTRIES)) {
      assertThrows(UnsupportedException.class, () -> commit(table.at(), changes));
    } else {
      assertInstanceOf(CommitOutcome.Mismatch.class, commit(table.at(), changes));
    }
    assertEquals("1", value(table.at(), A));
  }

  @Test
  void checksEntriesThatHaveNoOwner() throws Exception {
    for (int space : List.of(Spaces.TOKENS, Spaces.WATERMARKS, Spaces.STREAM)) {
      repeat(
          FEW_ROUNDS,
          round -> {
            Change insert =
                Change.put(
                    table.id(), space, key("p", "a" + round), Expectation.absent(), text("1"));
            assertEquals(
                1,
                commitBoth(insert, insert),
                "[DDB-4/primary] one of two concurrent inserts wins");
          });
    }
  }

  @Test
  void evaluatesCheckThatNamesAnOwner() {
    Change absent = Change.check(table.id(), Spaces.STREAM, B, Expectation.absent()).ownedBy(A);
    apply(table.at(), put(Spaces.ITEMS, A, 1), absent);
    apply(table.at(), put(Spaces.ITEMS, A, 2), put(Spaces.STREAM, B, 2));
    assertInstanceOf(
        CommitOutcome.Mismatch.class, commit(table.at(), put(Spaces.ITEMS, A, 3), absent));
  }

  @Test
  void deletesOnlyTheQueueVersionThatWasRead() throws Exception {
    write(0);
    repeat(
        ROUNDS,
        round -> {
          int version = round + 1;
          Change consume = consume();
          assertNotEquals(0, commitBoth(consume, put(Spaces.DIRTY, A, version)));
          assertInstanceOf(CommitOutcome.Mismatch.class, commit(table.at(), consume));
          Entry queued = read(table.at(), Spaces.DIRTY, A);
          assertNotNull(queued, "[RT-5/queue-version] a consumer's delete leaves a newer version");
          assertEquals(version, version(queued));
        });
  }

  @Test
  void deliversQueueEntryAsDeclared() throws Exception {
    repeat(
        FEW_ROUNDS,
        round -> {
          write(round);
          long consumers = commitBoth(consume(), consume());
          assertTrue(
              consumers == 1 || (consumers == 2 && declares(Weakening.AT_LEAST_ONCE_QUEUES)),
              "[RT-5/queue-delivery] " + consumers + " consumers deleted one entry");
          assertNull(read(table.at(), Spaces.DIRTY, A));
        });
  }

  @Test
  void loadsItemsWithTheirDerivedEntries() {
    write(1);
    Entry item = new Entry(A, WriteId.fresh(), text("2"));
    Entry derived = new Entry(DERIVED, item.writeId(), text("2"));
    storage()
        .loadItems(
            table.at(),
            List.of(new LoadedItem(item, Map.of(Spaces.FIRST_INDEX, derived))),
            defaultDeadline());
    List<ReadKey> keys =
        List.of(
            new ReadKey(table.id(), Spaces.ITEMS, A),
            new ReadKey(table.id(), Spaces.FIRST_INDEX, DERIVED));
    assertEquals(
        List.of(item, derived),
        Stages.await(storage().readEach(List.of(table.at()), keys, true, defaultDeadline())));
  }

  private Change consume() {
    return Change.delete(
        table.id(), Spaces.DIRTY, A, Expectation.unchanged(read(table.at(), Spaces.DIRTY, A)));
  }

  /** Commits two changes concurrently and returns how many were applied. */
  private long commitBoth(Change first, Change second) throws Exception {
    return race("two commits", 2, caller -> () -> commit(table.at(), caller == 0 ? first : second))
        .stream()
        .filter(CommitOutcome.Applied.class::isInstance)
        .count();
  }
}
