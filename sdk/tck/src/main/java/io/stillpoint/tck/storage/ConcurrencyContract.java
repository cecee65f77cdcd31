package io.stillpoint.tck.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.support.concurrent.Stages;
import io.stillpoint.tck.harness.ContractAssertions;
import io.stillpoint.tck.harness.ContractTest;
import io.stillpoint.tck.harness.Observers;
import io.stillpoint.tck.harness.Observers.Pauses;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Verifies isolation under concurrent reads and writes. */
@Tag("DDB-11")
public abstract class ConcurrencyContract extends ContractTest {
  private static final int THREADS = 8;
  private static final int SKEW_ROUNDS = 300;
  private static final EntryKey A = key("p", "a");
  private static final EntryKey B = key("q", "b");

  @Test
  void losesNoConditionalIncrement() throws Exception {
    StoredTable table = createTable("Counters");
    put(table.at(), A, "0");
    repeat(
        50,
        round -> {
          race("increments", THREADS, caller -> Executors.callable(() -> increment(table)));
          assertEquals(Integer.toString(THREADS * (round + 1)), value(table.at(), A));
        });
  }

  private void increment(StoredTable table) {
    Entry entry = read(table.at(), Spaces.ITEMS, A);
    while (true) {
      int next =
          Integer.parseInt(ContractAssertions.present(entry, "the counter").value().utf8()) + 1;
      CommitOutcome outcome =
          commit(
              table.at(),
              Change.put(
                  table.id(), Spaces.ITEMS, A, Expectation.unchanged(entry), text("" + next)));
      if (outcome instanceof CommitOutcome.Applied) {
        return;
      }
      var mismatch = assertInstanceOf(CommitOutcome.Mismatch.class, outcome);
      entry = ContractAssertions.present(mismatch.failed().get(0), "the failed change").entry();
    }
  }

  @Test
  void letsOneConcurrentInsertWin() throws Exception {
    StoredTable table = createTable("Race");
    repeat(
        300,
        round -> {
          Change insert =
              Change.put(
                  table.id(),
                  Spaces.ITEMS,
                  key("p" + round, ""),
                  Expectation.absent(),
                  text("mine"));
          List<Boolean> wins =
              race(
                  "inserts",
                  THREADS,
                  caller -> () -> commit(table.at(), insert) instanceof CommitOutcome.Applied);
          assertEquals(
              1, wins.stream().filter(won -> won).count(), "of concurrent inserts, one wins");
        });
  }

  @Test
  void preventsWriteSkewOnAbsentKeys() throws Exception {
    requireNoWriteSkew("DDB-11/check-absent", Change.Kind.CHECK, /* present= */ false);
  }

  @Test
  void preventsWriteSkewOnPresentKeys() throws Exception {
    requireNoWriteSkew("DDB-11/check-present", Change.Kind.CHECK, /* present= */ true);
  }

  /** Deleting an absent entry writes nothing either, so a database sees no conflict. */
  @Test
  void preventsWriteSkewOnDeletesOfAbsentKeys() throws Exception {
    requireNoWriteSkew("DDB-11/delete-absent", Change.Kind.DELETE, /* present= */ false);
  }

  /**
   * Races [guard A, put B] against [guard B, put A], where a guard expects its entry to be
   * unchanged. In either serial order the second batch fails. Snapshot isolation alone applies
   * both.
   */
  private void requireNoWriteSkew(String id, Change.Kind guard, boolean present) throws Exception {
    StoredTable table = createTable("Skew");
    AtomicLong totalApplied = new AtomicLong();
    repeat(
        SKEW_ROUNDS,
        round -> {
          EntryKey a = key("a" + round, "");
          EntryKey b = key("b" + round, "");
          if (present) {
            put(table.at(), a, "old");
            put(table.at(), b, "old");
          }
          List<CommitOutcome> outcomes =
              race(
                  "guarded puts",
                  List.of(guardedPut(table, guard, a, b), guardedPut(table, guard, b, a)));
          long applied = outcomes.stream().filter(CommitOutcome.Applied.class::isInstance).count();
          ContractAssertions.require(
              id,
              "at most one of [%s A, PUT B] and [%s B, PUT A] is applied".formatted(guard, guard),
              applied <= 1,
              () -> outcomes);
          totalApplied.addAndGet(applied);
        });
    assertTrue(totalApplied.get() > 0, "no batch was applied in any round");
  }

  private Callable<CommitOutcome> guardedPut(
      StoredTable table, Change.Kind guard, EntryKey guarded, EntryKey written) {
    Expectation unchanged = Expectation.unchanged(read(table.at(), Spaces.ITEMS, guarded));
    return () ->
        commit(
            table.at(),
            new Change(table.id(), Spaces.ITEMS, guarded, unchanged, guard, null, false),
            Change.put(table.id(), Spaces.ITEMS, written, Expectation.any(), text("new")));
  }

  /**
   * Each batch writes the same value to both entries, so only a non-atomic read can see them
   * differ.
   */
  @Test
  void readsMultipleKeysAtomically() throws Exception {
    StoredTable table = createTable("Pairs");
    writePair(table, 0);
    try (Observers readers = new Observers(work(), 2, Pauses.NONE, reader -> readPair(table))) {
      repeat(300, round -> readers.write(() -> writePair(table, round + 1)));
    }
  }

  private void writePair(StoredTable table, int value) {
    apply(
        table.at(),
        Change.put(table.id(), Spaces.ITEMS, A, Expectation.any(), text("" + value)),
        Change.put(table.id(), Spaces.ITEMS, B, Expectation.any(), text("" + value)));
  }

  private void readPair(StoredTable table) {
    List<Entry> pair =
        Stages.await(
            storage()
                .read(
                    List.of(table.at()),
                    List.of(
                        new ReadKey(table.id(), Spaces.ITEMS, A),
                        new ReadKey(table.id(), Spaces.ITEMS, B)),
                    true,
                    defaultDeadline()));
    assertEquals(
        pair.get(0).value(),
        pair.get(1).value(),
        "[DDB-11/one-instant] a multi-key read is atomic");
    assertEquals(
        pair.get(0).writeId(), pair.get(1).writeId(), "both entries are from the same batch");
  }

  /** Detects a backend that acknowledges a write before committing it. */
  @Test
  @Tag("DDB-12")
  void readsEveryAcknowledgedWrite() {
    StoredTable table = createTable("Seen");
    for (int i = 0; i < backendUnderTest().repetitions(200); i++) {
      put(table.at(), A, "" + i);
      assertEquals(
          "" + i,
          value(table.at(), A),
          "[DDB-12/acknowledged-is-seen] a read that begins after an acknowledgement sees it");
    }
  }
}
