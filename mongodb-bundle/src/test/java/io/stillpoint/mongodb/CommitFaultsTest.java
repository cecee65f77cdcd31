package io.stillpoint.mongodb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.LimitExceededException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.CommitOutcome.Applied;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Gauge;
import io.stillpoint.api.storage.KeyLock;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.fixtures.mongodb.ReplicaSet;
import io.stillpoint.mongodb.entry.EntryDocuments;
import io.stillpoint.support.concurrent.Stages;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests commits that lose their connection, expire, or race with another server. */
@Tag("DDB-12")
@Tag("ci")
class CommitFaultsTest extends TableFixture {
  private static final String COMMIT = "commitTransaction";
  private static final String UNREPLICATED =
      "writeConcernError: {code: 64, errmsg: 'waiting for replication timed out'}";

  @Test
  @Tag("MONGO-4")
  void commitsWithJournaledMajority() {
    List<BsonValue> concerns = new CopyOnWriteArrayList<>();
    onCommand =
        command -> {
          if (command.containsKey(COMMIT)) {
            concerns.add(command.get("writeConcern"));
          }
        };
    commit(storage, insert("a"));
    assertEquals(
        List.of(BsonDocument.parse("{w: 'majority', j: true}")),
        concerns,
        "[MONGO-4/write-concern]");
  }

  /** MongoDB and its driver keep a time limit in an int of milliseconds, which holds 24 days. */
  @Test
  void acceptsDistantDeadline() {
    Deadline distant = Deadline.after(Duration.ofDays(365));
    assertInstanceOf(Applied.class, begin(storage, distant, insert("a")).join());
    assertNotNull(read("a", true, distant));
    storage.alter(table.id(), 1, Bytes.EMPTY, table.spaces(), distant);
    assertEquals(List.of(), storage.diagnostics().orphans(distant));
  }

  @Test
  void resendsCommitAfterLostConnection() {
    failCommand(COMMIT, 2, "closeConnection: true");
    assertInstanceOf(Applied.class, commit(storage, insert("a")));
    assertNotNull(read("a"));
  }

  @Test
  void confirmsCommitWithoutRepeatingItsChanges() {
    failCommand(COMMIT, 2, UNREPLICATED);
    assertInstanceOf(Applied.class, commit(storage, insert("a")), "[DDB-12/applied-once]");
  }

  @Test
  void reportsUnconfirmedCommitAsUnknown() {
    failCommand(COMMIT, ALWAYS, UNREPLICATED);
    assertInstanceOf(
        CommitOutcome.Unknown.class,
        begin(storage, shortDeadline(), insert("a")).join(),
        "[DDB-12/unconfirmed]");
  }

  @Test
  void neverAppliesCallThatFailedBeforeCommit() {
    beforeNext("update", storage::abort);
    assertInstanceOf(CommitOutcome.Transient.class, commit(storage, insert("a")));
    instance.close();
    assertInstanceOf(
        Applied.class, commit(otherServer(), insert("a")), "[DDB-12/transient-is-final]");
  }

  /**
   * The first server pauses with an open transaction. MongoDB alone would keep its key for a
   * minute.
   */
  @Test
  void rollsBackAbandonedTransaction() {
    StorageEngine other = otherServer();
    AtomicReference<CommitOutcome> theirs = new AtomicReference<>();
    beforeNext(COMMIT, () -> theirs.set(commit(other, insert("a"))));
    CommitOutcome ours = commit(storage, insert("a"));
    assertInstanceOf(Applied.class, theirs.get(), "[DDB-12/abandoned]");
    assertInstanceOf(CommitOutcome.Mismatch.class, ours);
  }

  @Test
  @Tag("DDB-5")
  void rejectsWriterThatStartedBeforeAlter() {
    StorageEngine other = otherServer();
    beforeNext("update", () -> other.alter(table.id(), 1, Bytes.EMPTY, table.spaces(), deadline()));
    assertInstanceOf(
        CommitOutcome.Stale.class, commit(storage, insert("a")), "[DDB-5/paused-writer]");
  }

  /** Otherwise a slow server could never change the definition of a busy table. */
  @Test
  @Tag("DDB-5")
  @Tag("slow")
  void makesWritersYieldToSlowAlter() {
    StorageEngine other = otherServer();
    AtomicReference<CommitOutcome> theirs = new AtomicReference<>();
    onReply =
        (command, reply) -> {
          if (theirs.get() == null && command.toJson().contains("$$NOW")) {
            theirs.set(begin(other, Deadline.after(Duration.ofSeconds(4)), insert("a")).join());
          }
        };
    storage.alter(table.id(), 1, Bytes.EMPTY, table.spaces(), deadline());
    assertInstanceOf(CommitOutcome.Transient.class, theirs.get(), "[DDB-5/yield]");
  }

  @Test
  @Tag("DDB-11")
  void detectsInsertOfCheckedKey() {
    StorageEngine other = otherServer();
    beforeNext("update", () -> commit(other, insert("a")));
    assertCheckFails(Expectation.absent());
  }

  @Test
  @Tag("DDB-11")
  void detectsDeleteOfCheckedKey() {
    StorageEngine other = otherServer();
    commit(storage, insert("a"));
    beforeNext(
        "update",
        () -> commit(other, Change.delete(table.id(), Spaces.ITEMS, key("a"), Expectation.any())));
    assertCheckFails(Expectation.unchanged(read("a")));
  }

  private Change putIndexEntry() {
    return Change.put(table.id(), Spaces.FIRST_INDEX, key("i"), Expectation.any(), Bytes.EMPTY);
  }

  private Change deleteIndexEntry() {
    return Change.delete(table.id(), Spaces.FIRST_INDEX, key("i"), Expectation.any());
  }

  @Test
  void deletesIndexEntryWithOneWrite() {
    commit(storage, putIndexEntry());
    List<String> sent = new CopyOnWriteArrayList<>();
    onCommand = command -> sent.add(command.toJson());
    assertInstanceOf(Applied.class, commit(storage, deleteIndexEntry()));
    String id = EntryDocuments.id(Spaces.FIRST_INDEX, key("i"));
    assertEquals(1, sent.stream().filter(command -> command.contains(id)).count(), sent::toString);
  }

  @Test
  @Tag("DDB-11")
  void deletesIndexEntryThatWasInsertedMeanwhile() {
    StorageEngine other = otherServer();
    beforeNext("delete", () -> commit(other, putIndexEntry()));
    assertInstanceOf(Applied.class, commit(storage, deleteIndexEntry()));
    assertEquals(
        0,
        collection().countDocuments(EntryDocuments.inSpace(Spaces.FIRST_INDEX)),
        "[DDB-11/deleted-key]");
  }

  private void assertCheckFails(Expectation expectation) {
    assertInstanceOf(
        CommitOutcome.Mismatch.class,
        commit(storage, Change.check(table.id(), Spaces.ITEMS, key("a"), expectation), insert("b")),
        "[DDB-11/checked-key]");
  }

  @Test
  @Tag("NET-3")
  void returnsEntriesThatAreTooLargeForGroup() {
    Bytes large = Bytes.wrap(new byte[1 << 20]);
    commit(storage, Change.put(table.id(), Spaces.ITEMS, key("a"), Expectation.any(), large));
    Entry old = read("a");
    assertEquals(large, old.value());

    assertEquals(
        new CommitOutcome.Mismatch(Map.of(0, new CommitOutcome.Current(old))),
        commit(storage, insert("a")));
    Change delete = Change.delete(table.id(), Spaces.ITEMS, key("a"), Expectation.any());
    assertEquals(new Applied(Map.of(0, old)), commit(storage, delete.wantingOld(), insert("b")));
    assertNull(read("a"));
  }

  @Test
  void groupsQueuedBatchesAndIsolatesTheirFailures() {
    // Until a sharded table's chunks are known, its batches have the limit of cross-shard commits.
    int inFlight = cluster() == null ? 4 : 2;
    CompletableFuture<Void> queued = new CompletableFuture<>();
    onCommand = command -> queued.join();
    var first =
        IntStream.range(0, inFlight)
            .mapToObj(i -> begin(storage, deadline(), insert("x" + i)))
            .toList();
    var winner = begin(storage, deadline(), insert("a"));
    var invalid =
        begin(
            storage,
            deadline(),
            insert("b"),
            Change.delete(table.id(), 99, key("b"), Expectation.any()));
    var loser = begin(storage, deadline(), insert("a"));
    queued.complete(null);
    first.forEach(commit -> assertInstanceOf(Applied.class, commit.join()));
    assertInstanceOf(Applied.class, winner.join());
    assertInstanceOf(CommitOutcome.Mismatch.class, loser.join(), "[DDB-11/within-group]");
    assertThrows(CompletionException.class, invalid::join);
    assertNull(read("b"));
    assertTrue(
        storage
            .diagnostics()
            .gauges()
            .contains(new Gauge("write_transactions", inFlight + 1, "Write transactions")));
  }

  /**
   * A slow transaction would never commit if every quicker writer of one of its keys restarted it.
   */
  @Test
  void keepsLaterWriterOfSameKeyFromOvertaking() {
    AtomicReference<CommitOutcome> otherKey = new AtomicReference<>();
    beforeNext(
        "update",
        () -> {
          otherKey.set(commit(storage, insert("b")));
          begin(storage, shortDeadline(), insert("a")).join();
        });
    assertInstanceOf(Applied.class, commit(storage, insert("a")));
    assertInstanceOf(Applied.class, otherKey.get());
  }

  private KeyLock lock(String key, Deadline expiry) {
    ReadKey address = new ReadKey(table.id(), Spaces.ITEMS, key(key));
    return storage.lock(List.of(table.at()), List.of(address), expiry).orElseThrow();
  }

  private Batch batch(Change change) {
    return new Batch(WriteId.fresh(), List.of(table.at()), List.of(change));
  }

  private Change overwrite(String key, Expectation expectation) {
    return Change.put(table.id(), Spaces.ITEMS, key(key), expectation, Bytes.EMPTY);
  }

  /** Lets another server write a key after each transaction has begun by reading. */
  private void overwriteAfterEachTransactionalRead(String key) {
    StorageEngine other = otherServer();
    onReply =
        (command, reply) -> {
          if (command.containsKey("startTransaction") && command.containsKey("find")) {
            commit(other, overwrite(key, Expectation.any()));
          }
        };
  }

  @Test
  @Tag("DDB-4")
  void commitsAlthoughOtherServerKeepsWritingOneKey() {
    overwriteAfterEachTransactionalRead("hot");
    assertInstanceOf(
        Applied.class, commit(storage, insert("a"), overwrite("hot", Expectation.any())));
  }

  @Test
  @Tag("DDB-4")
  void locksKeyThatOtherServerKeepsWriting() {
    overwriteAfterEachTransactionalRead("hot");
    try (KeyLock lock = lock("hot", deadline())) {
      Change change = overwrite("hot", Expectation.unchanged(lock.entries().get(0)));
      assertInstanceOf(Applied.class, lock.commit(batch(change)));
    }
  }

  @Test
  @Tag("DDB-4")
  void releasesExpiredLockAndRejectsItsBatch() {
    StorageEngine other = otherServer();
    commit(storage, insert("warm"));
    try (KeyLock lock = lock("a", Deadline.after(Duration.ofSeconds(3)))) {
      assertInstanceOf(Applied.class, commit(other, insert("a")));
      assertFalse(lock.commit(batch(insert("a"))) instanceof Applied);
    }
  }

  /** An index entry's key contains the item's key, and the encoding doubles each zero byte. */
  @Test
  void splitsCommandWithManyLongestKeys() {
    Bytes partition = Bytes.wrap(new byte[2048]);
    Bytes sort = Bytes.wrap(new byte[2 * (1024 + 2048 + 1024)]);
    List<ReadKey> keys =
        IntStream.range(0, 1_000)
            .mapToObj(i -> new EntryKey(partition, Bytes.utf8("" + i).concat(sort)))
            .map(key -> new ReadKey(table.id(), Spaces.FIRST_INDEX, key))
            .toList();
    assertEquals(
        keys.size(),
        Stages.await(storage.read(List.of(table.at()), keys, true, deadline())).size());
  }

  @Test
  void reportsTransactionTooLargeForCache() {
    failCommand("update", 1, "errorCode: 388");
    assertInstanceOf(
        LimitExceededException.class,
        assertThrows(CompletionException.class, () -> commit(storage, insert("a"))).getCause());
  }

  /** A primary that cannot replicate may already have been replaced. */
  @Test
  @Tag("slow")
  @Tag("MONGO-4")
  void needsMajorityForWritesAndConsistentReads() {
    assumeTrue(cluster() == null, "ShardedTest covers the barrier of each shard");
    ReplicaSet replicas = closeLater(new ReplicaSet(2));
    openWithTable(replicas.uri());
    commit(storage, insert("a"));
    replicas.secondary().admin("{configureFailPoint: 'stopReplProducer', mode: 'alwaysOn'}");
    assertInstanceOf(
        CommitOutcome.Unknown.class, begin(storage, shortDeadline(), insert("b")).join());
    assertNull(read("b", false, deadline()));
    assertThrows(
        TransientException.class, () -> read("a", true, shortDeadline()), "[DDB-12/read-barrier]");
  }

  /** The engine can fail a condition on a locked entry, without a commit that would confirm it. */
  @Test
  @Tag("slow")
  @Tag("MONGO-4")
  void locksOnlyEntriesThatMajorityHas() {
    assumeTrue(cluster() == null, "the shards have one member each");
    ReplicaSet replicas = closeLater(new ReplicaSet(2));
    openWithTable(replicas.uri());
    commit(storage, insert("a"));
    replicas.secondary().admin("{configureFailPoint: 'stopReplProducer', mode: 'alwaysOn'}");
    assertInstanceOf(
        CommitOutcome.Unknown.class, begin(storage, shortDeadline(), insert("b")).join());
    assertThrows(
        TransientException.class,
        () -> lock("b", Deadline.after(Duration.ofSeconds(5))),
        "[DDB-12/lock-durable]");
  }
}
