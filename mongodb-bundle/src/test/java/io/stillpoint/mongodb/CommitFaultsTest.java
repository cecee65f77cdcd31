package io.stillpoint.mongodb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.LimitExceededException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.CommitOutcome.Applied;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Gauge;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.fixtures.mongodb.ReplicaSet;
import io.stillpoint.support.concurrent.Stages;
import java.time.Duration;
import java.util.List;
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

  private void assertCheckFails(Expectation expectation) {
    assertInstanceOf(
        CommitOutcome.Mismatch.class,
        commit(storage, Change.check(table.id(), Spaces.ITEMS, key("a"), expectation), insert("b")),
        "[DDB-11/checked-key]");
  }

  @Test
  void groupsQueuedBatchesAndIsolatesTheirFailures() {
    CompletableFuture<Void> queued = new CompletableFuture<>();
    onCommand = command -> queued.join();
    var first =
        List.of(begin(storage, deadline(), insert("x")), begin(storage, deadline(), insert("y")));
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
            .contains(new Gauge("write_transactions", 3, "Write transactions")));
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
}
