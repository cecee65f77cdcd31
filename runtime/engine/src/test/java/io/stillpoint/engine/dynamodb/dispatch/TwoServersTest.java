package io.stillpoint.engine.dynamodb.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.KeyLock;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.engine.item.write.Commits;
import io.stillpoint.engine.request.Request;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.Projection;
import io.stillpoint.postgres.RunningInstance;
import io.stillpoint.postgres.TestAddresses;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests two engines that write the same item in one PostgreSQL database. */
@Tag("DDB-4")
class TwoServersTest {
  private static final String ADD =
      "{'TableName':'tab','Key':{'h':{'S':'a'}},'UpdateExpression':'ADD v :one',"
          + "'ExpressionAttributeValues':{':one':{'N':'1'}}}";
  private static final String GET = "{'TableName':'tab','Key':{'h':{'S':'a'}}}";

  private final String database = TestServer.createDatabase();
  private RunningInstance firstInstance;
  private RunningInstance secondInstance;
  private FaultyStorage storage;
  private Server first;
  private Server second;

  @BeforeEach
  void start() {
    firstInstance = RunningInstance.serving(TestAddresses.of(database));
    secondInstance = RunningInstance.serving(TestAddresses.of(database));
    storage = new FaultyStorage(firstInstance.instance.storage());
    first = new Server(storage);
    second = new Server(secondInstance.instance.storage());
    StoredTable table =
        first.create(
            "tab",
            false,
            Server.index(
                "byV", IndexDefinition.Kind.GLOBAL, 16, Server.n("v"), null, Projection.Type.ALL));
    second.route(table, Server.INSTANCE);
    storage.commits.set(0);
  }

  @AfterEach
  void stop() {
    first.close();
    second.close();
    firstInstance.close();
    secondInstance.close();
    TestServer.dropDatabase(database);
  }

  /**
   * The other server changes the item before each unlocked commit, so only a lock lets the write
   * succeed.
   */
  @Test
  void locksItemAfterRepeatedConflicts() {
    storage.onCommit =
        (real, batch, deadline) -> {
          second.ok("UpdateItem", ADD);
          return Commits.commit(real, batch, deadline);
        };
    assertEquals(
        200,
        first.send("UpdateItem", ADD).status(),
        "[DDB-4/lock-first] a write succeeds despite repeated conflicts");
    assertEquals(3, storage.commits.get(), "[DDB-4/lock-first] commits without a lock");
    assertEquals("{'Item':{'h':{'S':'a'},'v':{'N':'4'}}}", first.ok("GetItem", GET));
  }

  /** The second server holds the lock and does nothing, as if it had paused. */
  @Test
  @Tag("RT-13")
  void lockedKeyLeavesRoomForOtherTables() throws Exception {
    first.create("other", false);
    AtomicReference<Batch> written = new AtomicReference<>();
    storage.onCommit =
        (real, batch, deadline) -> {
          written.set(batch);
          return Commits.commit(real, batch, deadline);
        };
    first.ok("UpdateItem", ADD);
    Change item = written.get().changes().get(0);
    List<ReadKey> keys = List.of(new ReadKey(item.table(), item.space(), item.key()));
    Deadline minute = Deadline.after(Duration.ofMinutes(1));
    try (KeyLock paused =
        secondInstance
            .instance
            .storage()
            .lock(written.get().tables(), keys, minute)
            .orElseThrow()) {
      assertEquals(1, paused.entries().size());
      Bytes body = Bytes.utf8(ADD.replace('\'', '"'));
      AtomicInteger answered = new AtomicInteger();
      for (int i = 0; i < 200; i++) {
        first
            .engine()
            .handler()
            .handle(
                new Request(Client.CALLER, "UpdateItem", body, "id"),
                reply -> answered.incrementAndGet());
      }
      assertEquals(64, first.backends.bulkhead(Server.INSTANCE).inFlight());
      first.ok("PutItem", "{'TableName':'other','Item':{'h':{'S':'a'}}}");
      first.ok("GetItem", GET);
      assertEquals(0, answered.get(), "the other requests did not wait for these writes");
    }
  }

  @Test
  void losesNoConcurrentUpdate() throws Exception {
    List<CompletableFuture<Void>> writers = new ArrayList<>();
    for (Server server : List.of(first, second, first, second)) {
      writers.add(
          CompletableFuture.runAsync(() -> {
            for (int i = 0; i < 40; i++) {
              server.ok("UpdateItem", ADD);
            }
          }));
    }
    for (CompletableFuture<Void> writer : writers) {
      writer.get(60, TimeUnit.SECONDS);
    }
    assertEquals("{'Item':{'h':{'S':'a'},'v':{'N':'160'}}}", first.ok("GetItem", GET));
  }
}
