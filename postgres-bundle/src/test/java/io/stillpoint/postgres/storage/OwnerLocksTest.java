package io.stillpoint.postgres.storage;

import static io.stillpoint.postgres.storage.TestTable.key;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.KeyLock;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.postgres.catalog.Relation;
import io.stillpoint.support.concurrent.Stages;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Tests that an item's lock guards all that the item owns, and holds up no other item. */
@Tag("NET-1")
@Tag("ci")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OwnerLocksTest {
  private static final String OWNER_GUARDS = "[NET-1/owner] a change waits for its owner's writer";

  private final TestTable fixture = new TestTable();
  private final TableId table = fixture.table.id();
  private final List<TableRevision> tables = List.of(fixture.table.at());

  @AfterAll
  void close() {
    fixture.close();
  }

  @Test
  void expiryBatchDoesNotWaitForWritersOfOtherItems() {
    List<Change> changes = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      EntryKey item = key("expired" + i);
      changes.add(delete(Spaces.ITEMS, item));
      changes.add(delete(Spaces.FIRST_INDEX, key("expiry" + i)).ownedBy(item));
      changes.add(put(Spaces.PENDING, key("removal" + i)).ownedBy(item));
      changes.add(put(Spaces.STREAM, key("deleted/" + i)));
      changes.add(put(Spaces.DIRTY, item));
    }
    assertAppliedBesideOtherWriters(changes);
  }

  @Test
  void insertsDoNotWaitForWritersOfOtherItems() {
    List<Change> changes = new ArrayList<>();
    for (int i = 0; i < LockStripes.MAX_STRIPES; i++) {
      EntryKey item = key("inserted" + i);
      changes.add(put(Spaces.ITEMS, item));
      changes.add(put(Spaces.FIRST_INDEX, key("indexed" + i)).ownedBy(item));
      changes.add(checkAbsent(Spaces.STREAM, key("never deleted/" + i)).ownedBy(item));
    }
    assertAppliedBesideOtherWriters(changes);
  }

  @Test
  void expectationOnIndexEntrySeesOwnersWrite() throws Exception {
    EntryKey item = key("indexed item");
    EntryKey entry = key("its entry");
    assertMismatchAfterWrite(
        put(Spaces.FIRST_INDEX, entry).ownedBy(item),
        Change.put(table, Spaces.FIRST_INDEX, entry, Expectation.absent(), Bytes.EMPTY)
            .ownedBy(item));
  }

  /** The note's writer names no owner, but changes the item. */
  @Test
  void checkOfDeletionNoteSeesOwnersWrite() throws Exception {
    EntryKey note = key("its note");
    assertMismatchAfterWrite(
        put(Spaces.STREAM, note), checkAbsent(Spaces.STREAM, note).ownedBy(key("noted item")));
  }

  /** A repair deletes a damaged entry like this, and so does not hold the real owner's lock. */
  @Test
  void deleteWithoutOwnerLeavesNewerVersion() throws Exception {
    EntryKey entry = key("damaged entry");
    EntryKey obstacle = key("obstacle");
    Change write = put(Spaces.FIRST_INDEX, entry).ownedBy(key("real owner"));
    fixture.commit(write);
    Change repair =
        Change.delete(table, Spaces.FIRST_INDEX, entry, Expectation.unchanged(readIndex(entry)));
    try (Connection other = fixture.blockKey(obstacle)) {
      // The batch has evaluated its expectation when it waits for the obstacle's row.
      CompletableFuture<CommitOutcome> repaired = start(List.of(repair, fixture.put(obstacle)));
      fixture.awaitWaitingAlone(repaired);
      assertInstanceOf(CommitOutcome.Applied.class, fixture.commit(write));
      other.rollback();
      assertInstanceOf(CommitOutcome.Applied.class, repaired.join());
    }
    assertNotNull(readIndex(entry), "[NET-1/version] a delete removes only the expected version");
  }

  /** Four connections share 256 spare locks, which are too few for two such batches. */
  @Test
  void splitsGroupThatExceedsTheSpareLocks() throws Exception {
    List<CompletableFuture<CommitOutcome>> commits = new ArrayList<>();
    try (TestTable small = TestTable.withConnections(4);
        Connection other = small.begin();
        Statement sql = other.createStatement()) {
      String items = Relation.items(small.table.id());
      sql.execute("LOCK TABLE " + items);
      for (String prefix : List.of("a", "b", "c", "d")) {
        List<Change> puts =
            IntStream.range(0, 200).mapToObj(i -> small.put(key(prefix + i))).toList();
        Batch batch = new Batch(WriteId.fresh(), List.of(small.table.at()), puts);
        commits.add(
            small.storage().commit(batch, TestTable.defaultDeadline()).toCompletableFuture());
      }
      other.rollback();

      commits.forEach(commit -> assertInstanceOf(CommitOutcome.Applied.class, commit.join()));
      try (ResultSet transactions =
          sql.executeQuery("SELECT count(DISTINCT xmin::text) FROM " + items)) {
        transactions.next();
        assertEquals(4, transactions.getInt(1));
      }
    }
  }

  /** Servers that compute different IDs would not exclude each other. */
  @Test
  void lockIdsChangeOnlyWithTheSchemaVersion() {
    TableId known = new TableId(new UUID(0x1234_0000_0000_0000L, 0x5678));
    assertEquals(0x1234_5678_0000_0000L, LockStripes.tableLock(known));
    assertEquals(0x1234_5678_ef79_e13bL, LockStripes.keyLock(known, key("item")));
  }

  private void assertAppliedBesideOtherWriters(List<Change> changes) {
    KeyLock others = lockItems(IntStream.range(0, 200).mapToObj(i -> key("other" + i)).toList());
    try (others) {
      assertInstanceOf(
          CommitOutcome.Applied.class,
          start(changes).join(),
          "[NET-1/disjoint] writers of different items do not wait for each other");
    }
  }

  /** Starts a conditional change while its owner is locked, and then writes the same entry. */
  private void assertMismatchAfterWrite(Change write, Change conditional) throws Exception {
    EntryKey item = conditional.owner();
    try (KeyLock writer = lockItems(List.of(item))) {
      CompletableFuture<CommitOutcome> waiting = start(List.of(conditional));
      fixture.awaitWaiting("advisory", 1, waiting, OWNER_GUARDS);
      assertInstanceOf(
          CommitOutcome.Applied.class, writer.commit(batch(List.of(fixture.put(item), write))));
      assertInstanceOf(CommitOutcome.Mismatch.class, waiting.join(), OWNER_GUARDS);
    }
  }

  /** Locks items for longer than a commit can wait. */
  private KeyLock lockItems(List<EntryKey> items) {
    List<ReadKey> keys = items.stream().map(key -> new ReadKey(table, Spaces.ITEMS, key)).toList();
    return fixture
        .storage()
        .lock(tables, keys, Deadline.after(Duration.ofMinutes(1)))
        .orElseThrow();
  }

  private Entry readIndex(EntryKey key) {
    List<ReadKey> keys = List.of(new ReadKey(table, Spaces.FIRST_INDEX, key));
    return Stages.await(fixture.storage().read(tables, keys, true, TestTable.defaultDeadline()))
        .get(0);
  }

  private CompletableFuture<CommitOutcome> start(List<Change> changes) {
    return fixture
        .storage()
        .commit(batch(changes), TestTable.defaultDeadline())
        .toCompletableFuture();
  }

  private Batch batch(List<Change> changes) {
    return new Batch(WriteId.fresh(), tables, changes);
  }

  private Change put(int space, EntryKey key) {
    return Change.put(table, space, key, Expectation.any(), Bytes.EMPTY);
  }

  private Change delete(int space, EntryKey key) {
    return Change.delete(table, space, key, Expectation.any());
  }

  private Change checkAbsent(int space, EntryKey key) {
    return Change.check(table, space, key, Expectation.absent());
  }
}
