package io.stillpoint.mongodb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.mongodb.MongoException;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.snapshot.EntryCursor;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.CommitOutcome.Applied;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.SortRange;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.fixtures.mongodb.ClusterClient;
import io.stillpoint.fixtures.mongodb.FailPoint;
import io.stillpoint.fixtures.mongodb.MongoProcess;
import io.stillpoint.fixtures.mongodb.MongoTestServer;
import io.stillpoint.mongodb.entry.EntryDocuments;
import io.stillpoint.support.concurrent.Stages;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Tests what is particular to a sharded cluster: placement, moving chunks and several routers. */
@Tag("sharded")
@Tag("MONGO-6")
@Tag("MONGO-7")
class ShardedTest extends TableFixture {
  private static final String COMMIT = "commitTransaction";
  private static final int KEYS = 200;

  private final ClusterClient cluster = ClusterClient.shared();

  @Override
  ClusterClient cluster() {
    return cluster;
  }

  private MongoDatabase onShard(String shard) {
    return cluster.databaseAt(cluster.hostOf(shard), database);
  }

  /** Loads items, and returns the key of one on each shard. */
  private List<String> loadAndPickKeys() {
    load(Spaces.ITEMS, KEYS, 20);
    return cluster.shards().stream()
        .map(shard -> onShard(shard).getCollection(tableCollections().get(0), BsonDocument.class))
        .map(part ->
            EntryDocuments.decode("", part.find(EntryDocuments.inSpace(0)).first(), Fetch.KEYS))
        .map(entry -> entry.key().partition().utf8())
        .toList();
  }

  /** Returns inserts that almost certainly reach every shard. */
  private Change[] insertEverywhere() {
    return IntStream.range(0, 40).mapToObj(i -> insert("new" + i)).toArray(Change[]::new);
  }

  private Change put(String partition, int sort) {
    EntryKey key = new EntryKey(Bytes.utf8(partition), Bytes.wrap(new byte[sort]));
    return Change.put(table.id(), Spaces.ITEMS, key, Expectation.any(), Bytes.EMPTY);
  }

  private static KeyRange partition(String key) {
    return new KeyRange.OfPartition(Bytes.utf8(key), SortRange.ALL, false);
  }

  private List<Entry> range(KeyRange range, int limit, Deadline deadline) {
    return range(range, limit, true, deadline);
  }

  private List<Entry> range(KeyRange range, int limit, boolean consistent, Deadline deadline) {
    RangeRequest request =
        new RangeRequest(table.at(), Spaces.ITEMS, range, limit, 1 << 30, Fetch.VALUES, consistent);
    return Stages.await(storage.range(request, deadline)).entries();
  }

  /** Runs an action, and returns each shard's profile of the commands on the table. */
  private List<List<BsonDocument>> profile(Runnable action) {
    List<MongoDatabase> shards = cluster.shards().stream().map(this::onShard).toList();
    BsonDocument onTable =
        BsonDocument.parse("{ns: '" + cluster.namespaces(database).get(0) + "'}");
    shards.forEach(shard -> shard.runCommand(BsonDocument.parse("{profile: 2}")));
    action.run();
    List<List<BsonDocument>> profiles = new ArrayList<>();
    for (MongoDatabase shard : shards) {
      shard.runCommand(BsonDocument.parse("{profile: 0}"));
      MongoCollection<BsonDocument> log = shard.getCollection("system.profile", BsonDocument.class);
      profiles.add(log.find(onTable).into(new ArrayList<>()));
      log.drop();
    }
    return profiles;
  }

  private void awaitUseOfOneShard(List<String> keys) {
    for (String key : keys) {
      Runnable calls =
          () -> {
            assertInstanceOf(Applied.class, commit(storage, put(key, 1), put(key, 2), put(key, 3)));
            assertNotNull(read(key));
            assertEquals(4, range(partition(key), 10, deadline()).size());
            assertEquals(4, range(partition(key), 10, false, deadline()).size());
          };
      MongoProcess.await(
          "calls ask one shard",
          () -> profile(calls).stream().filter(commands -> !commands.isEmpty()).count() == 1);
    }
  }

  @Test
  void keepsCallsForOnePartitionOnOneShardAlsoAfterChunksMove() {
    List<String> keys = loadAndPickKeys();
    awaitUseOfOneShard(keys);
    for (int seed = 0; seed < 3; seed++) {
      cluster.moveHalfOfChunk(cluster.namespaces(database).get(0), new Random(seed));
    }
    awaitUseOfOneShard(keys);
  }

  /** One in two of these batches would stay on one shard, and must not form a group of its own. */
  @Test
  void commitsQueuedCrossShardBatchesInLargeGroup() {
    awaitUseOfOneShard(loadAndPickKeys());
    CompletableFuture<Void> queued = new CompletableFuture<>();
    AtomicInteger commits = new AtomicInteger();
    onCommand =
        command -> {
          if (command.containsKey(COMMIT)) {
            commits.incrementAndGet();
            queued.join();
          }
        };
    var outcomes =
        IntStream.range(0, 300)
            .mapToObj(i -> begin(storage, deadline(), insert("a" + i), insert("b" + i)))
            .toList();
    queued.complete(null);
    outcomes.forEach(outcome -> assertInstanceOf(Applied.class, outcome.join()));
    assertTrue(commits.get() <= 4, "[MONGO-6/large-groups] " + commits);
  }

  private static EntryKey outboxKey(String item) {
    return new EntryKey(Bytes.utf8("outbox"), Bytes.utf8(item));
  }

  /** Returns the change record that the engine commits with a write to a table with a stream. */
  private Change recordOf(String item) {
    return Change.put(table.id(), Spaces.PENDING, outboxKey(item), Expectation.any(), Bytes.EMPTY)
        .ownedBy(key(item));
  }

  /** The engine checks that an item that it inserts has no deletion note. */
  private Change checkNoteOf(String item) {
    return Change.check(table.id(), Spaces.STREAM, key("note" + item), Expectation.absent())
        .ownedBy(key(item));
  }

  private CommitOutcome insertWithStream(String item) {
    return commit(storage, insert(item), recordOf(item), checkNoteOf(item));
  }

  private List<Entry> outbox() {
    RangeRequest request =
        new RangeRequest(
            table.at(), Spaces.PENDING, partition("outbox"), 100, 1 << 20, Fetch.VALUES, true);
    return Stages.await(storage.range(request, deadline())).entries();
  }

  private long shardsWithOutboxEntries(String collection) {
    return cluster.shards().stream()
        .map(shard -> onShard(shard).getCollection(collection))
        .filter(part -> part.countDocuments(EntryDocuments.inSpace(Spaces.PENDING)) > 0)
        .count();
  }

  @Test
  void commitsPutWithStreamOnOneShard() {
    awaitUseOfOneShard(loadAndPickKeys());
    for (int i = 0; i < 8; i++) {
      String item = "new" + i;
      long participants =
          profile(() -> assertInstanceOf(Applied.class, insertWithStream(item))).stream()
              .filter(log -> log.stream().anyMatch(each -> each.toJson().contains("txnNumber")))
              .count();
      assertEquals(1, participants, "[MONGO-6/stream-put]");
    }
  }

  @Test
  void readsAndDeletesOutboxOnAllShards() {
    String collection = tableCollections().get(0);
    List<String> items = IntStream.range(10, 34).mapToObj(i -> "item" + i).toList();
    items.forEach(item -> assertInstanceOf(Applied.class, insertWithStream(item)));
    assertEquals(cluster.shards().size(), shardsWithOutboxEntries(collection));
    cluster.moveHalfOfChunk(database + "." + collection, new Random(1));
    List<Entry> entries = outbox();
    assertEquals(
        items.stream().map(ShardedTest::outboxKey).toList(),
        entries.stream().map(Entry::key).toList(),
        "[MONGO-7/whole-outbox]");
    List<ReadKey> keys =
        entries.stream()
            .map(entry -> new ReadKey(table.id(), Spaces.PENDING, entry.key()))
            .toList();
    assertEquals(entries, Stages.await(storage.read(List.of(table.at()), keys, true, deadline())));

    Change[] deletes =
        entries.stream()
            .map(entry ->
                Change.delete(table.id(), Spaces.PENDING, entry.key(), Expectation.unchanged(entry))
                    .ownedBy(key("head")))
            .toArray(Change[]::new);
    assertInstanceOf(Applied.class, commit(storage, deletes[0]));
    assertInstanceOf(CommitOutcome.Mismatch.class, commit(storage, deletes));
    assertEquals(entries.subList(1, entries.size()), outbox());
    assertInstanceOf(
        Applied.class, commit(storage, Arrays.copyOfRange(deletes, 1, deletes.length)));
    assertEquals(List.of(), outbox());
  }

  /** The other server inserts and deletes the item, and so leaves a deletion note. */
  @Test
  void detectsEntryThatItsOwnerGuards() {
    StorageEngine other = otherServer();
    Consumer<String> leaveNote =
        item -> {
          commit(other, insert(item));
          commit(
              other,
              Change.delete(table.id(), Spaces.ITEMS, key(item), Expectation.any()),
              Change.put(
                  table.id(), Spaces.STREAM, key("note" + item), Expectation.any(), Bytes.EMPTY));
        };
    leaveNote.accept("before");
    assertInstanceOf(
        CommitOutcome.Mismatch.class, insertWithStream("before"), "[MONGO-7/guarded-check]");
    beforeNext("update", () -> leaveNote.accept("during"));
    assertInstanceOf(CommitOutcome.Mismatch.class, insertWithStream("during"));
  }

  @Test
  void doesNotReadWholeScanPageFromEachShard() {
    load(Spaces.ITEMS, 3_000, 20);
    KeyRange all = new KeyRange.OfSpace(null, null);
    long returned =
        profile(() -> assertEquals(1_000, range(all, 1_000, deadline()).size())).stream()
            .flatMap(List::stream)
            .mapToLong(command -> command.getNumber("nreturned", new BsonInt32(0)).longValue())
            .sum();
    assertTrue(returned >= 1_000 && returned < 1_700, "[MONGO-6/scan-cost] " + returned);
  }

  /** A group of queries cannot hint, and the shard key's index would read the whole partition. */
  @Test
  void doesNotReadWholePartitionForShortQuery() {
    List<String> keys = loadAndPickKeys();
    storage.load(
        table.at(),
        Spaces.ITEMS,
        IntStream.range(0, 3_000)
            .mapToObj(
                i -> SegmentIndexTest.entry(new EntryKey(Bytes.utf8("big"), Bytes.utf8("" + i))))
            .toList(),
        deadline());
    for (int i = 0; i < 5; i++) {
      // MongoDB caches the plan that suits a small partition.
      range(partition(keys.get(0)), 2, false, deadline());
    }
    long examined =
        profile(() -> assertEquals(2, range(partition("big"), 2, false, deadline()).size()))
            .stream()
            .flatMap(List::stream)
            .mapToLong(each -> each.getNumber("keysExamined", new BsonInt32(0)).longValue())
            .sum();
    assertTrue(examined > 0 && examined < 300, "[MONGO-6/query-cost] " + examined);
  }

  private boolean hasSegmentIndex(String shard) {
    return onShard(shard)
        .getCollection(tableCollections().get(0))
        .listIndexes()
        .into(new ArrayList<>())
        .stream()
        .anyMatch(index -> index.get("name").equals("segments"));
  }

  private void assertScansSegment(List<Entry> all, KeyRange.Segment segment, Runnable between) {
    List<Entry> found = new ArrayList<>(range(new KeyRange.OfSpace(null, segment), 20, deadline()));
    between.run();
    EntryKey next = found.isEmpty() ? null : found.get(found.size() - 1).key().next();
    found.addAll(range(new KeyRange.OfSpace(next, segment), all.size(), deadline()));
    assertEquals(all.stream().filter(entry -> segment.contains(entry.key())).toList(), found);
  }

  @Test
  @Tag("DDB-3")
  void scansSegmentAtItsShareOfTheCostWhileChunksMoveAndOneShardLosesTheIndex() {
    List<Entry> all =
        IntStream.range(10_000, 20_000).mapToObj(i -> SegmentIndexTest.entry(key("" + i))).toList();
    storage.load(table.at(), Spaces.ITEMS, all, deadline());
    KeyRange.Segment segment = new KeyRange.Segment(3, 64);
    String namespace = cluster.namespaces(database).get(0);
    TableSnapshot older = closeLater(snapshot());
    assertScansSegment(all, segment, () -> cluster.moveHalfOfChunk(namespace, new Random(1)));
    Runnable awaitIndex =
        () ->
            MongoProcess.await(
                "each shard has the index",
                () -> {
                  assertScansSegment(all, segment, () -> {});
                  return cluster.shards().stream().allMatch(this::hasSegmentIndex);
                });
    awaitIndex.run();
    assertEquals(all.get(0), older.items().next(), "the build does not end a snapshot");
    MongoDatabase shard = onShard(cluster.shards().get(1));
    assertScansSegment(
        all, segment, () -> shard.getCollection(tableCollections().get(0)).dropIndex("segments"));
    awaitIndex.run();
    for (int total : List.of(5, 64, 256, 1_000_000)) {
      KeyRange.Segment first = new KeyRange.Segment(0, total);
      long examined =
          profile(() -> assertScansSegment(all, first, () -> {})).stream()
              .flatMap(List::stream)
              .mapToLong(each -> each.getNumber("keysExamined", new BsonInt32(0)).longValue())
              .sum();
      long share = all.size() / Math.min(total, 256);
      assertTrue(examined < 2 * share + 200, "[MONGO-6/segment-cost] " + total + ": " + examined);
    }
  }

  @Test
  void keepsSnapshotAndFenceWhileAllChunksMove() {
    List<String> keys = loadAndPickKeys();
    awaitUseOfOneShard(keys);
    StorageEngine other = otherServer();
    try (TableSnapshot snapshot = snapshot()) {
      assertInstanceOf(Applied.class, commit(storage, insertEverywhere()));
      cluster.rotateChunks(cluster.namespaces(database).get(0));
      assertInstanceOf(CommitOutcome.Mismatch.class, commit(storage, insert(keys.get(0))));
      beforeNext(
          "update", () -> other.alter(table.id(), 1, Bytes.EMPTY, table.spaces(), deadline()));
      assertInstanceOf(CommitOutcome.Stale.class, commit(storage, insert("late")));
      List<EntryKey> found = new ArrayList<>();
      EntryCursor items = snapshot.items();
      for (Entry entry = items.next(); entry != null; entry = items.next()) {
        found.add(entry.key());
      }
      assertEquals(
          IntStream.range(0, KEYS).mapToObj(i -> key("" + i)).sorted().toList(),
          found.stream().filter(key -> key.sort().length() == 0).toList());
    }
  }

  /** A primary that cannot confirm a linearizable read may already have been replaced. */
  @Test
  void needsConfirmationFromEachShardThatConsistentReadUses() {
    List<String> keys = loadAndPickKeys();
    awaitUseOfOneShard(keys);
    int healthy = cluster.shards().indexOf(cluster.primaryShard(database));
    String doubtful = keys.get(1 - healthy);
    String host = cluster.hostOf(cluster.shards().get(1 - healthy));
    String failPoint = "{configureFailPoint: 'hangBeforeLinearizableReadConcern', mode: '%s'}";
    closeLater(() -> cluster.adminAt(host, failPoint.formatted("off")));
    cluster.adminAt(host, failPoint.formatted("alwaysOn"));

    assertNotNull(read(doubtful, false, deadline()));
    assertNotNull(read(keys.get(healthy)));
    for (Executable call :
        List.<Executable>of(
            () -> read(doubtful, true, shortDeadline()),
            () -> range(partition(doubtful), 1, shortDeadline()),
            () -> range(new KeyRange.OfSpace(null, null), 1, shortDeadline()),
            () -> instance.snapshots().openTableSnapshot("0", "Music", shortDeadline()))) {
      assertThrows(TransientException.class, call, "[MONGO-7/shard-barrier]");
    }
  }

  @Test
  void learnsOutcomeOfCommitFromOtherRouter() {
    commitAndLoseRouter(true);
  }

  @Test
  void repeatsTransactionWhoseRouterMissedCommit() {
    commitAndLoseRouter(false);
  }

  /** The router goes away either before it receives the commit, or before it responds. */
  private void commitAndLoseRouter(boolean committed) {
    AtomicBoolean first = new AtomicBoolean(true);
    List<String> router = new ArrayList<>();
    beforeNext(
        COMMIT,
        () -> {
          router.add(routerWithOpenTransaction());
          if (!committed) {
            disconnect(router.get(0));
          }
        });
    onReply =
        (command, reply) -> {
          if (committed && command.containsKey(COMMIT) && first.getAndSet(false)) {
            disconnect(router.get(0));
            throw new MongoException(9001, "the reply was lost");
          }
        };
    assertInstanceOf(Applied.class, commit(storage, insertEverywhere()), "[MONGO-7/other-router]");
    assertEquals(40, range(new KeyRange.OfSpace(null, null), 100, deadline()).size());
  }

  private String routerWithOpenTransaction() {
    String command =
        "{aggregate: 1, cursor: {}, pipeline: [{$currentOp: {localOps: true, idleSessions: true}}, {$match: {appName: 'stillpoint:%s', 'transaction.numParticipants': 2}}]}"
            .formatted(database);
    return cluster.routers().stream()
        .filter(host ->
            !cluster.adminAt(host, command).getDocument("cursor").getArray("firstBatch").isEmpty())
        .findFirst()
        .orElseThrow();
  }

  private void disconnect(String router) {
    String commands = String.join("', '", COMMIT, "hello", "isMaster", "find", "update");
    closeLater(
        new FailPoint(
            json -> cluster.adminAt(router, json),
            database,
            commands,
            ALWAYS,
            "closeConnection: true"));
  }

  @Test
  void neverAbortsAfterSendingCommit() {
    List<String> sent = new CopyOnWriteArrayList<>();
    onCommand = command -> sent.add(command.getFirstKey());
    failCommand(COMMIT, 1, "errorCode: 8");
    assertInstanceOf(CommitOutcome.Unknown.class, commit(storage, insertEverywhere()));
    assertFalse(sent.contains("abortTransaction"), "[MONGO-7/no-abort]");
    MongoProcess.await("the instance has rolled it back", () -> sent.contains("killSessions"));
  }

  @Test
  void leavesNoCollectionAfterLateWriteToDeletedTable() {
    StorageEngine other = otherServer();
    commit(storage, insert("a"));
    other.delete(table.at(), deadline());
    MongoProcess.await("the table is gone", () -> other.tables(deadline()).isEmpty());
    assertInstanceOf(CommitOutcome.Stale.class, commit(storage, put("a", 0)));
    assertEquals(List.of(), tableCollections());
  }

  private static NewTable secondTable() {
    return new NewTable(TableId.random(), "0", "Second", Set.of(), Bytes.EMPTY, 1);
  }

  @Test
  void resumesInterruptedCreationInSameCollection() {
    NewTable second = secondTable();
    beforeNext("startTransaction", storage::abort);
    assertThrows(TransientException.class, () -> storage.create(second, deadline()));
    StorageEngine other = otherServer();
    assertEquals(List.of(), other.diagnostics().orphans(deadline()));
    other.create(second, deadline());
    assertEquals(2, tableCollections().size());
    assertEquals(2, cluster.namespaces(database).size());
  }

  @Test
  void dropsCollectionOfAbandonedCreationAndRejectsItsCreator() {
    beforeNext(
        "startTransaction",
        () -> {
          direct()
              .getCollection("catalog")
              .updateOne(
                  BsonDocument.parse("{_id: /^new:/}"),
                  BsonDocument.parse("{$set: {'value.dropAt': 0}}"));
          otherServer();
          MongoProcess.await("the collection is gone", () -> tableCollections().size() == 1);
        });
    NewTable second = secondTable();
    assertThrows(
        TransientException.class,
        () -> storage.create(second, deadline()),
        "[MONGO-7/slow-creator]");
    assertEquals(List.of(table), storage.tables(deadline()));
  }

  @Test
  void rejectsDirectConnectionToShard() {
    String shard = "mongodb://" + cluster.hostOf(cluster.primaryShard(database));
    assertContains(
        "belongs to a sharded cluster",
        assertThrows(CompletionException.class, () -> openWithTable(shard)).getMessage());
  }

  /** This is also the state of a replica set that has become the first shard of a cluster. */
  @Test
  void servesTablesThatWereCreatedOnReplicaSet() {
    instance.close();
    cluster().dropDatabase(database);
    closeLater(() -> MongoTestServer.dropDatabase(database));
    openWithTable(MongoTestServer.uri());
    commit(storage, insert("a"));
    MongoDatabase source = MongoTestServer.database(database);
    for (String name : source.listCollectionNames()) {
      direct()
          .getCollection(name)
          .insertMany(source.getCollection(name).find().into(new ArrayList<>()));
    }
    storage = otherServer();
    assertNotNull(read("a"));
    assertNull(read("b"));
    table = storage.alter(table.id(), 1, Bytes.EMPTY, table.spaces(), deadline());
    assertInstanceOf(Applied.class, commit(storage, insertEverywhere()));
    assertEquals(41, range(new KeyRange.OfSpace(null, null), 100, deadline()).size());
  }
}
