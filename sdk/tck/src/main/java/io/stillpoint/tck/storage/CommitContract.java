package io.stillpoint.tck.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stillpoint.api.backend.Limits;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.LimitExceededException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.support.concurrent.Lookups;
import io.stillpoint.tck.harness.Commits;
import io.stillpoint.tck.harness.ContractAssertions;
import io.stillpoint.tck.harness.ContractTest;
import io.stillpoint.tck.harness.LargeEntries;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Verifies batch atomicity, expectations, returned old entries and size limits. */
@Tag("DDB-4")
@Tag("DDB-11")
public abstract class CommitContract extends ContractTest {
  private static final EntryKey A = key("p", "a");
  private static final EntryKey B = key("p", "b");
  private static final EntryKey OTHER_PARTITION = key("q", "a");

  private StoredTable table;

  @BeforeEach
  void createTable() {
    table = createTable("Music");
  }

  private Change put(EntryKey key, Expectation expectation, String value) {
    return Change.put(table.id(), Spaces.ITEMS, key, expectation, text(value));
  }

  private Change delete(EntryKey key, Expectation expectation) {
    return Change.delete(table.id(), Spaces.ITEMS, key, expectation);
  }

  private Change check(EntryKey key, Expectation expectation) {
    return Change.check(table.id(), Spaces.ITEMS, key, expectation);
  }

  private Entry current(EntryKey key) {
    return read(table.at(), Spaces.ITEMS, key);
  }

  private Map<Integer, CommitOutcome.Current> mismatch(Change... changes) {
    return assertInstanceOf(
            CommitOutcome.Mismatch.class,
            commit(table.at(), changes),
            "[DDB-4/expectation] a failed expectation yields Mismatch")
        .failed();
  }

  /** Covers both conditional and unconditional puts. */
  @Test
  void storesWriteIdOfBatch() {
    for (Expectation expectation : List.of(Expectation.absent(), Expectation.any())) {
      WriteId id = WriteId.fresh();
      Commits.commit(
          storage(),
          new Batch(id, List.of(table.at()), List.of(put(A, expectation, "1"))),
          defaultDeadline());
      assertEquals(
          new Entry(A, id, text("1")),
          current(A),
          "[DDB-4/write-id] an entry carries the write ID of its batch");
    }
  }

  @Test
  void storesEntryWithEmptyValue() {
    apply(table.at(), put(A, Expectation.any(), ""));
    assertEquals(Bytes.EMPTY, current(A).value());
  }

  @Test
  void failsAbsentExpectationOnExistingEntry() {
    apply(table.at(), put(A, Expectation.absent(), "1"));
    Entry first = current(A);
    assertEquals(
        Map.of(0, new CommitOutcome.Current(first)), mismatch(put(A, Expectation.absent(), "2")));
    assertEquals(first, current(A));
  }

  @Test
  void matchesOnlyCurrentWriteId() {
    apply(table.at(), put(A, Expectation.any(), "1"));
    Entry first = current(A);
    apply(table.at(), put(A, Expectation.unchanged(first), "2"));
    Entry second = current(A);
    assertNotEquals(first.writeId(), second.writeId());
    assertEquals(
        Map.of(0, new CommitOutcome.Current(second)),
        mismatch(put(A, Expectation.unchanged(first), "3")));
    assertEquals(
        Map.of(0, new CommitOutcome.Current(null)),
        mismatch(delete(B, Expectation.writtenBy(first.writeId()))));
    assertEquals("2", value(table.at(), A));
  }

  @Test
  void detectsDeleteAndRecreate() {
    apply(table.at(), put(A, Expectation.any(), "1"));
    Entry first = current(A);
    apply(table.at(), delete(A, Expectation.any()));
    assertNull(current(A), "[DDB-4/deleted] a deleted entry is absent");
    apply(table.at(), put(A, Expectation.any(), "1"));
    CommitOutcome outcome = commit(table.at(), put(A, Expectation.unchanged(first), "2"));
    assertInstanceOf(
        CommitOutcome.Mismatch.class,
        outcome,
        "[DDB-4/recreated] a recreated entry does not match its old write ID");
    assertEquals("1", value(table.at(), A));
  }

  @Test
  void allowsDeleteOfMissingEntry() {
    apply(table.at(), delete(A, Expectation.any()));
    apply(table.at(), delete(A, Expectation.absent()));
    assertNull(current(A));
  }

  @Test
  void returnsOldEntriesOnRequest() {
    apply(table.at(), put(A, Expectation.any(), "1"), put(B, Expectation.any(), "1"));
    Entry oldA = current(A);
    Entry oldB = current(B);
    CommitOutcome.Applied applied =
        apply(
            table.at(),
            put(A, Expectation.any(), "2").wantingOld(),
            delete(B, Expectation.any()).wantingOld(),
            put(key("p", "c"), Expectation.any(), "2").wantingOld());
    assertEquals(Map.of(0, oldA, 1, oldB), applied.old());
    assertEquals(Map.of(), apply(table.at(), put(A, Expectation.any(), "3")).old());
    assertEquals(
        "3",
        ContractAssertions.present(
                apply(table.at(), check(A, Expectation.any()).wantingOld()).old().get(0),
                "the old entry")
            .value()
            .utf8());
  }

  @Test
  void rejectsWholeBatchOnFailedExpectation() {
    apply(table.at(), put(A, Expectation.any(), "1"));
    Entry a = current(A);
    Map<Integer, CommitOutcome.Current> failed =
        mismatch(
            put(B, Expectation.any(), "2"),
            put(A, Expectation.absent(), "2"),
            delete(key("p", "c"), Expectation.writtenBy(a.writeId())),
            put(key("p", "d"), Expectation.absent(), "2"));
    assertEquals(
        Set.of(1, 2),
        failed.keySet(),
        "[DDB-4/every-expectation] Mismatch lists exactly the failed expectations");
    assertEquals(a, Lookups.require(failed, 1).entry());
    assertNull(Lookups.require(failed, 2).entry());
    String message = "[DDB-4/all-or-nothing] a rejected batch writes nothing";
    assertNull(current(B), message);
    assertNull(current(key("p", "d")), message);
    assertEquals(a, current(A), message);
  }

  @Test
  void writesNoIndexEntryForRejectedBatch() {
    apply(table.at(), put(A, Expectation.any(), "1"));
    mismatch(
        Change.put(table.id(), Spaces.FIRST_INDEX, B, Expectation.any(), text("entry")),
        put(A, Expectation.absent(), "2"));
    assertNull(
        read(table.at(), Spaces.FIRST_INDEX, B),
        "[DDB-5/in-the-batch] an index entry is written with its item or not at all");
  }

  /** The backend may detect the unknown space before or after applying the first change. */
  @Test
  void rollsBackBatchThatFailsPartway() {
    apply(table.at(), put(A, Expectation.any(), "1"));
    assertThrows(
        RuntimeException.class,
        () ->
            commit(
                table.at(),
                put(A, Expectation.any(), "2"),
                Change.put(
                    table.id(), Spaces.FIRST_INDEX + 7, B, Expectation.any(), text("no space"))));
    // This commit would also flush any change left over from the failed batch.
    apply(table.at(), put(B, Expectation.any(), "later"));
    assertEquals(
        "1",
        value(table.at(), A),
        "[DDB-4/failed-halfway] a batch that fails partway writes nothing");
  }

  @Test
  void leavesCheckedEntriesUnchanged() {
    apply(table.at(), put(A, Expectation.any(), "1"));
    Entry a = current(A);
    apply(
        table.at(),
        check(A, Expectation.unchanged(a)),
        check(B, Expectation.absent()),
        put(key("p", "c"), Expectation.any(), "x"));
    assertEquals(a, current(A));
    assertNull(current(B));
    mismatch(check(B, Expectation.writtenBy(a.writeId())), put(A, Expectation.any(), "x"));
    assertEquals(a, current(A));
  }

  @Test
  void separatesEqualKeysBySpace() {
    apply(
        table.at(),
        put(A, Expectation.any(), "item"),
        Change.put(table.id(), Spaces.TOKENS, A, Expectation.absent(), text("token")),
        Change.put(table.id(), Spaces.FIRST_INDEX, A, Expectation.any(), text("index")));
    assertEquals("item", value(table.at(), A));
    assertEquals("token", read(table.at(), Spaces.TOKENS, A).value().utf8());
    assertEquals("index", read(table.at(), Spaces.FIRST_INDEX, A).value().utf8());
    assertNull(read(table.at(), Spaces.DIRTY, A));
  }

  @Test
  void commitsAcrossPartitionsAndTables() {
    StoredTable other = createTable("Other");
    Batch batch =
        new Batch(
            WriteId.fresh(),
            List.of(table.at(), other.at()),
            List.of(
                put(A, Expectation.any(), "1"),
                put(OTHER_PARTITION, Expectation.any(), "2"),
                Change.put(other.id(), Spaces.ITEMS, A, Expectation.absent(), text("3"))));
    assertInstanceOf(
        CommitOutcome.Applied.class, Commits.commit(storage(), batch, defaultDeadline()));
    assertEquals("2", value(table.at(), OTHER_PARTITION));
    assertEquals("3", value(other.at(), A));
    Batch rejected =
        new Batch(
            WriteId.fresh(),
            List.of(table.at(), other.at()),
            List.of(
                put(A, Expectation.any(), "4"),
                Change.put(other.id(), Spaces.ITEMS, A, Expectation.absent(), text("4"))));
    assertInstanceOf(
        CommitOutcome.Mismatch.class, Commits.commit(storage(), rejected, defaultDeadline()));
    assertEquals("1", value(table.at(), A));
  }

  @Test
  @Tag("PG-10")
  void storesLargestKeysAndValues() {
    Bytes zeros = Bytes.wrap(new byte[2048]);
    EntryKey item = new EntryKey(zeros, Bytes.wrap(new byte[1024]));
    EntryKey index = new EntryKey(zeros, Bytes.wrap(new byte[2 * 1024 + 2 + 16]));
    Bytes value = Bytes.wrap(new byte[9 + 600 * 1024]);
    apply(
        table.at(),
        Change.put(table.id(), Spaces.ITEMS, item, Expectation.absent(), value),
        Change.put(table.id(), Spaces.FIRST_INDEX, index, Expectation.any(), value).ownedBy(item));
    assertEquals(value, read(table.at(), Spaces.ITEMS, item).value());
    assertEquals(value, read(table.at(), Spaces.FIRST_INDEX, index).value());
  }

  @Test
  void rejectsBatchOverLimit() {
    List<Change> changes = new ArrayList<>();
    for (int i = 0; i <= storage().limits().maxBatchEntries(); i++) {
      changes.add(put(key("p", "s" + i), Expectation.any(), "x"));
    }
    Batch batch = new Batch(WriteId.fresh(), List.of(table.at()), changes);
    Deadline deadline = defaultDeadline();
    CompletableFuture<CommitOutcome> rejected = Commits.begin(storage(), batch, deadline);
    assertThrows(
        LimitExceededException.class,
        () -> Commits.await(rejected, deadline),
        "[DDB-4/limit] a batch over the published limit is rejected");
    assertNull(current(key("p", "s0")));
  }

  @Test
  void rejectsBatchOverByteLimit() {
    Limits limits = storage().limits();
    Batch batch = batchOf(limits.maxBatchEntries(), limits.maxBatchBytes() + 1);
    requireObservable(
        batch.bytes() > limits.maxBatchBytes(),
        "the entry limit keeps batches below the byte limit");
    ContractAssertions.requireThrows(
        "DDB-4/byte-limit",
        "a batch one byte over maxBatchBytes fails with LimitExceededException",
        LimitExceededException.class,
        () -> Commits.commit(storage(), batch, Deadline.after(LargeEntries.TIMEOUT)));
    assertNull(current(batch.changes().get(0).key()));
  }

  @Test
  void acceptsBatchAtDeclaredLimits() {
    Limits limits = storage().limits();
    Batch batch = batchOf(limits.maxBatchEntries(), limits.maxBatchBytes());
    String id = "DDB-4/declared-limits";
    String rule =
        "a batch at the declared limits (%s entries, %s bytes) is applied"
            .formatted(batch.changes().size(), batch.bytes());
    try {
      CommitOutcome outcome =
          Commits.commit(storage(), batch, Deadline.after(LargeEntries.TIMEOUT));
      ContractAssertions.require(id, rule, outcome instanceof CommitOutcome.Applied, () -> outcome);
    } catch (StorageException e) {
      throw ContractAssertions.violation(id, rule, e, e);
    }
    for (int index : List.of(0, batch.changes().size() / 2, batch.changes().size() - 1)) {
      Change change = batch.changes().get(index);
      Entry expected =
          new Entry(
              change.key(),
              batch.writeId(),
              Objects.requireNonNull(change.value(), "every change is a PUT"));
      ContractAssertions.require(
          id,
          rule,
          expected.equals(current(change.key())),
          () -> "change " + index + " is missing");
    }
  }

  /**
   * Builds conditional puts whose values are as large as an item until the batch has the given
   * size, and empty after that.
   */
  private Batch batchOf(int entries, long bytes) {
    List<Change> changes = new ArrayList<>();
    for (int i = 0; i < entries; i++) {
      changes.add(put(key("p", "s" + i), Expectation.absent(), ""));
    }
    Bytes largest = LargeEntries.value(0, 400 * 1024);
    long remaining = bytes - changes.stream().mapToLong(Change::bytes).sum();
    for (int i = 0; i < entries && remaining > 0; i++) {
      Bytes value = remaining < largest.length() ? largest.slice(0, (int) remaining) : largest;
      changes.set(
          i,
          Change.put(table.id(), Spaces.ITEMS, changes.get(i).key(), Expectation.absent(), value));
      remaining -= value.length();
    }
    return new Batch(WriteId.fresh(), List.of(table.at()), changes);
  }
}
