package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.fixtures.mongodb.MongoTestServer;
import io.stillpoint.fixtures.network.TcpProxy;
import io.stillpoint.fixtures.network.TcpProxy.Loss;
import io.stillpoint.fixtures.postgres.ReplicatedPair;
import io.stillpoint.support.concurrent.Threads;
import io.stillpoint.tck.history.History;
import io.stillpoint.tck.history.Image;
import io.stillpoint.tck.history.Key;
import io.stillpoint.tck.history.Operation.Write;
import io.stillpoint.tck.history.Outcome;
import io.stillpoint.tck.history.check.Dump;
import io.stillpoint.tck.history.check.HistoryChecker;
import io.stillpoint.tck.history.check.TableModel;
import io.stillpoint.tck.history.load.SdkClient;
import io.stillpoint.tck.history.load.WorkloadSchema;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/**
 * Drops the packets between one of two servers and their only database during PutItems. With
 * default settings, the other server must write the same items, and the first must serve again once
 * its network is back.
 */
@Tag("HA-1")
@Tag("speed")
class DroppedPacketsIT {
  private static final String TABLE = "items";
  private static final TableModel INDEXED = WorkloadSchema.model(TABLE);
  private static final List<String> KEYS = List.of("a", "b", "c", "d");
  private static final Duration ITEMS_WRITABLE = Duration.ofSeconds(15);

  private final RingSteps steps = new RingSteps();
  private final History history = new History("dropped packets");
  private final TableModel table =
      new TableModel(TABLE, INDEXED.hash(), INDEXED.range(), List.of());

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @Test
  void survivorWritesSameItemsOnPostgresWithStandby() throws Exception {
    String writers =
        "SELECT 1 FROM pg_stat_activity WHERE state = 'idle in transaction' AND backend_xid IS NOT NULL";
    try (ReplicatedPair pair = ReplicatedPair.startSynchronous()) {
      run(
          "postgres://postgres@127.0.0.1:%d/postgres",
          pair.primary().port(), () -> !pair.primary().query(writers).isEmpty());
    }
  }

  @Test
  void survivorWritesSameItemsOnMongo() throws Exception {
    String database = MongoTestServer.createDatabase();
    List<BsonDocument> writers =
        List.of(
            BsonDocument.parse("{$currentOp: {idleSessions: true}}"),
            BsonDocument.parse(
                "{$match: {type: 'idleSession', appName: 'stillpoint:" + database + "'}}"));
    try {
      run(
          "mongodb://127.0.0.1:%d/" + database + "?directConnection=true",
          URI.create(MongoTestServer.uri()).getPort(),
          () -> MongoTestServer.database("admin").aggregate(writers).first() != null);
    } finally {
      MongoTestServer.dropDatabase(database);
    }
  }

  private void run(String url, int port, Callable<Boolean> hasOpenTransaction) throws Exception {
    try (TcpProxy network = new TcpProxy(port);
        UrlServers servers = new UrlServers()) {
      ServerProcess survivor = servers.start(folder.resolve("survivor"), url.formatted(port));
      ServerProcess victim = servers.start(folder.resolve("victim"), url.formatted(network.port()));
      try (DynamoDbClient onSurvivor = Workloads.connect(survivor);
          DynamoDbClient onVictim = Workloads.connect(victim)) {
        steps.createPlainTable(onSurvivor, TABLE);
        putAll(onSurvivor);
        CompletableFuture<Void> interrupted =
            silenceDuringPuts(network, onVictim, hasOpenTransaction);

        Deadline goal = Deadline.after(ITEMS_WRITABLE);
        putAll(onSurvivor);
        steps.log("the survivor has written all items");
        assertFalse(
            Boolean.getBoolean("stillpoint.speed") && goal.hasPassed(),
            "the items were locked for more than " + ITEMS_WRITABLE);

        network.restore();
        interrupted.join();
        checkHistory(survivor);
        putAll(onVictim);
        checkHistory(survivor);
      }
    }
  }

  /** Tries until the silence leaves a transaction open, and returns the puts that it has hit. */
  private CompletableFuture<Void> silenceDuringPuts(
      TcpProxy network, DynamoDbClient sdk, Callable<Boolean> hasOpenTransaction) throws Exception {
    Deadline end = Deadline.after(RingSteps.TIMEOUT);
    for (int attempt = 0; !end.hasPassed(); attempt++) {
      putAll(sdk);
      steps.log("both servers write");
      network.silenceAt(1 + attempt % 3, Loss.REPLY);
      CompletableFuture<Void> puts =
          CompletableFuture.allOf(
              KEYS.stream()
                  .map(key ->
                      CompletableFuture.runAsync(
                          () -> put(sdk, key), task -> Threads.start("put", task)))
                  .toArray(CompletableFuture[]::new));
      Workloads.await("the network is silent", network::isSilent);
      if (hasOpenTransaction.call()) {
        steps.log("silent with an open transaction");
        return puts;
      }
      network.restore();
      puts.join();
    }
    throw new AssertionError("no silence has left a transaction open");
  }

  private void putAll(DynamoDbClient sdk) throws Exception {
    for (String key : KEYS) {
      Workloads.await(
          "item " + key + " is writable",
          Duration.ofMinutes(2),
          () -> put(sdk, key).equals(Outcome.DONE));
    }
  }

  private Outcome put(DynamoDbClient sdk, String key) {
    Write write =
        Write.put(new Key(TABLE, "S:" + key, "S:r"), Image.v(UUID.randomUUID().toString()));
    History.Call call = history.invoke(write);
    Outcome outcome = new SdkClient(sdk, table).execute(write);
    call.complete(outcome);
    return outcome;
  }

  private void checkHistory(ServerProcess server) throws Exception {
    Dump dump = steps.stableDump(server, table, () -> {});
    new HistoryChecker().check(history.entries(), List.of(dump)).assertAccepted();
  }
}
