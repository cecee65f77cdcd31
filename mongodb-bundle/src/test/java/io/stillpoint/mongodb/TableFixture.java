package io.stillpoint.mongodb;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryHeader;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.fixtures.mongodb.ClusterClient;
import io.stillpoint.fixtures.mongodb.FailPoint;
import io.stillpoint.fixtures.mongodb.MongoTestServer;
import io.stillpoint.mongodb.database.StepListener;
import io.stillpoint.support.concurrent.Stages;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;

/** Opens an instance with one table for each test, and lets the test intercept its commands. */
@Timeout(120)
abstract class TableFixture implements StepListener {
  static final int ALWAYS = 1_000_000;

  final String database = "test_" + UUID.randomUUID();
  private final Deque<AutoCloseable> resources = new ArrayDeque<>();
  volatile Consumer<BsonDocument> onCommand = command -> {};
  volatile BiConsumer<BsonDocument, BsonDocument> onReply = (command, reply) -> {};
  MongoInstance instance;
  StorageEngine storage;
  StoredTable table;

  /** Returns the sharded cluster to test, or null for the shared replica set. */
  ClusterClient cluster() {
    return null;
  }

  private String uri() {
    return cluster() == null ? MongoTestServer.uri() : cluster().uri();
  }

  /** Returns a handle that bypasses the backend. */
  final MongoDatabase direct() {
    return cluster() == null ? MongoTestServer.database(database) : cluster().database(database);
  }

  @BeforeEach
  void openOnSharedServer() {
    openWithTable(uri());
  }

  private MongoInstance open(String name, String uri, StepListener steps) {
    return closeLater(
        MongoInstances.open(
            MongoInstances.settings(
                List.of("instance=" + name, "uri=" + uri, "database=" + database)),
            steps));
  }

  final void openWithTable(String uri) {
    instance = open("test", uri, this);
    storage = instance.storage();
    table = storage.create(newTable(TableId.random(), 1), deadline());
  }

  @AfterEach
  void closeAll() throws Exception {
    for (AutoCloseable resource : resources) {
      resource.close();
    }
    if (cluster() == null) {
      MongoTestServer.dropDatabase(database);
    } else {
      cluster().dropDatabase(database);
    }
  }

  @Override
  public void beforeCommand(BsonDocument command) {
    onCommand.accept(command);
  }

  @Override
  public void afterCommand(BsonDocument command, BsonDocument reply) {
    onReply.accept(command, reply);
  }

  final <T extends AutoCloseable> T closeLater(T resource) {
    resources.push(resource);
    return resource;
  }

  final StorageEngine otherServer() {
    return open("other", uri(), StepListener.NONE).storage();
  }

  final void failCommand(String command, int times, String fault) {
    Consumer<String> admin =
        cluster() == null
            ? MongoTestServer::admin
            : json -> cluster().routers().forEach(router -> cluster().adminAt(router, json));
    closeLater(new FailPoint(admin, database, command, times, fault));
  }

  /** Runs an action once, just before the instance next sends a command that has the field. */
  final void beforeNext(String field, Runnable action) {
    AtomicBoolean pending = new AtomicBoolean(true);
    onCommand =
        command -> {
          if (command.containsKey(field) && pending.getAndSet(false)) {
            action.run();
          }
        };
  }

  static Deadline deadline() {
    return Deadline.after(Duration.ofSeconds(20));
  }

  static Deadline shortDeadline() {
    return Deadline.after(Duration.ofSeconds(2));
  }

  static NewTable newTable(TableId id, long revision) {
    return new NewTable(id, "0", "Music", Set.of(Spaces.FIRST_INDEX), Bytes.EMPTY, revision);
  }

  static EntryKey key(String name) {
    return new EntryKey(Bytes.utf8(name), Bytes.EMPTY);
  }

  /** Returns a change that fails if it is applied twice. */
  final Change insert(String key) {
    return Change.put(table.id(), Spaces.ITEMS, key(key), Expectation.absent(), Bytes.utf8(key));
  }

  final CompletableFuture<CommitOutcome> begin(
      StorageEngine on, Deadline deadline, Change... changes) {
    return on.commit(new Batch(WriteId.fresh(), List.of(table.at()), List.of(changes)), deadline)
        .toCompletableFuture();
  }

  final CommitOutcome commit(StorageEngine on, Change... changes) {
    return begin(on, deadline(), changes).join();
  }

  final Entry read(String key) {
    return read(key, true, deadline());
  }

  final Entry read(String key, boolean consistent, Deadline deadline) {
    return Stages.await(
            storage.read(
                List.of(table.at()),
                List.of(new ReadKey(table.id(), Spaces.ITEMS, key(key))),
                consistent,
                deadline))
        .get(0);
  }

  /** Loads entries with the keys "0", "1" and so on, whose headers declare 100 bytes. */
  final void load(int space, int count, int valueBytes) {
    ByteBuffer value = ByteBuffer.allocate(valueBytes);
    EntryHeader.of(100, Bytes.EMPTY).write(value);
    storage.load(
        table.at(),
        space,
        IntStream.range(0, count)
            .mapToObj(i -> new Entry(key("" + i), WriteId.fresh(), Bytes.wrap(value.array())))
            .toList(),
        deadline());
  }

  final TableSnapshot snapshot() {
    return instance.snapshots().openTableSnapshot("0", "Music", deadline());
  }

  final List<String> tableCollections() {
    return direct().listCollectionNames().into(new ArrayList<>()).stream()
        .filter(name -> name.startsWith("t_"))
        .toList();
  }

  final MongoCollection<BsonDocument> collection() {
    return direct().getCollection(tableCollections().get(0), BsonDocument.class);
  }

  static void assertContains(String expected, String actual) {
    assertTrue(actual.contains(expected), actual);
  }
}
