package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromN;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromS;

import io.stillpoint.fixtures.cassandra.CassandraTestServer;
import io.stillpoint.fixtures.mongodb.MongoTestServer;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.support.concurrent.Threads;
import io.stillpoint.system.FelixServer;
import io.stillpoint.system.PostgresServers;
import io.stillpoint.tck.history.load.WorkloadSchema;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.TransactWriteItem;

/**
 * Transfers amounts among three tables, whose total is therefore always zero. The last server is
 * paused at random, and a second server's clock is wrong if libfaketime is installed. Each round
 * restores the tables to ten random times, kills the servers, and recovers on an empty database.
 */
@Tag("BKP-15")
@Tag("restores")
class OneCutIT {
  private static final List<String> TABLES = List.of("Alpha", "Beta", "Gamma");
  private static final int RESTORES = 10;
  private static final int ACCOUNTS = 20;
  private static final int TRANSFERS = 150;
  private static final String EXACT = "which splits no transaction";
  private static final Map<String, List<String>> SQLITE =
      Map.of(
          "io.stillpoint.sqlite-local.cfg",
          FelixServer.localConfig("path=${stillpoint.data}/data/local.db"));

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  private final Random random = new Random(Workloads.seed("OneCutIT"));
  private final RingSteps steps = new RingSteps();
  private final List<ServerProcess> servers = new ArrayList<>();
  private final List<FutureTask<Void>> tasks = new ArrayList<>();
  private final List<Runnable> cleanups = new ArrayList<>();
  private final AtomicLong committed = new AtomicLong();
  private volatile boolean stopped;

  @AfterEach
  void stop() {
    stopped = true;
    servers.forEach(ServerProcess::close);
    cleanups.forEach(Runnable::run);
  }

  static IntStream rounds() {
    return IntStream.rangeClosed(1, Math.max(1, Integer.getInteger("stillpoint.rounds", 1) / 2));
  }

  @ParameterizedTest
  @MethodSource("rounds")
  void balancesOnPostgres(int round) throws Exception {
    String database = TestServer.createDatabase();
    cleanups.add(() -> TestServer.dropDatabase(database));
    runRound(PostgresServers.homeConfig(database), 2);
  }

  @Test
  @Tag("backends")
  void balancesOnSqlite() throws Exception {
    runRound(SQLITE, 1);
  }

  @Test
  @Tag("backends")
  void balancesOnMongo() throws Exception {
    String database = MongoTestServer.createDatabase();
    cleanups.add(() -> MongoTestServer.dropDatabase(database));
    runRound(home("mongodb", MongoTestServer.config("only", database)), 2);
  }

  @Test
  @Tag("backends")
  void balancesOnCassandra() throws Exception {
    String keyspace = CassandraTestServer.newKeyspace();
    cleanups.add(() -> CassandraTestServer.releaseKeyspace(keyspace));
    runRound(home("cassandra", CassandraTestServer.config("only", keyspace)), 2);
  }

  private static Map<String, List<String>> home(String backend, List<String> instance) {
    return Map.of(
        "io.stillpoint." + backend + "-only.cfg", instance, "stillpoint.cfg", List.of("home=only"));
  }

  private void runRound(Map<String, List<String>> database, int serverCount) throws Exception {
    ServerProcess first = start(database, Map.of());
    if (serverCount > 1) {
      start(database, ServerProcess.withClockOffset(random.nextBoolean() ? "-2" : "+2"));
    }
    try (DynamoDbClient sdk = Workloads.connect(first)) {
      for (String table : TABLES) {
        steps.createPlainTable(sdk, table);
        steps.setRecovery(sdk, table, true);
      }
      awaitArchives(sdk, Instant.EPOCH);
      // The base copies must be older than any cut, whichever clock has dated them.
      Instant from = Instant.now().plusSeconds(3);
      awaitArchives(sdk, from);
      startLoad();
      awaitTransfers();
      Workloads.await("the period has begun", () -> Instant.now().isAfter(from.plusSeconds(1)));
      Instant to = Instant.now();
      awaitArchives(sdk, to);
      for (int i = 0; i < RESTORES; i++) {
        Instant time = from.plusMillis(random.nextLong(Duration.between(from, to).toMillis()));
        assertRestoreBalances(first, sdk, time, Integer.toString(i));
      }
    }
    awaitTransfers();
    killServers();
    ServerProcess next = start(SQLITE, Map.of());
    // The command fails for the copies, which have no backup.
    String output = next.shell("backup:restore", "--all", "--yes");
    System.out.println(output);
    try (DynamoDbClient sdk = Workloads.connect(next)) {
      assertTrue(assertBalanced(sdk, "", output) > 0, output);
    }
  }

  private void assertRestoreBalances(
      ServerProcess server, DynamoDbClient sdk, Instant time, String suffix) throws Exception {
    String which = random.nextBoolean() ? "--all" : "--tables=" + String.join(",", TABLES);
    String output = server.command("backup:restore", which, "--time=" + time, "--suffix=" + suffix);
    System.out.println(time + ": " + output);
    assertBalanced(sdk, suffix, output);
  }

  private ServerProcess start(Map<String, List<String>> database, Map<String, String> environment)
      throws Exception {
    Map<String, List<String>> files = new HashMap<>(database);
    files.put("io.stillpoint.backup.cfg", List.of("store=" + folder.resolve("store")));
    servers.add(ServerProcess.start(folder.resolve("server" + servers.size()), files, environment));
    return servers.get(servers.size() - 1);
  }

  private void awaitArchives(DynamoDbClient sdk, Instant time) throws Exception {
    for (String table : TABLES) {
      steps.awaitRestorable(sdk, table, time);
    }
  }

  private void startLoad() {
    for (ServerProcess server : servers) {
      DynamoDbClient sdk = Workloads.connect(server);
      cleanups.add(sdk::close);
      for (int i = 0; i < 2; i++) {
        Random own = new Random(random.nextLong());
        repeat(() -> transfer(sdk, own));
      }
    }
    ServerProcess paused = servers.get(servers.size() - 1);
    Random own = new Random(random.nextLong());
    repeat(() -> {
      synchronized (servers) {
        if (!stopped) {
          paused.signal("STOP");
          TimeUnit.MILLISECONDS.sleep(own.nextInt(1_200));
          paused.signal("CONT");
        }
      }
      return own.nextInt(1_000, 3_000);
    });
  }

  /** Runs a step until the load stops. The step returns the milliseconds to rest after it. */
  private void repeat(Callable<Integer> step) {
    FutureTask<Void> task =
        new FutureTask<>(() -> {
          while (!stopped) {
            TimeUnit.MILLISECONDS.sleep(step.call());
          }
          return null;
        });
    tasks.add(task);
    Threads.start("load-" + tasks.size(), task);
  }

  private int transfer(DynamoDbClient sdk, Random own) {
    int from = own.nextInt(TABLES.size());
    int to = (from + own.nextInt(1, TABLES.size())) % TABLES.size();
    int amount = own.nextInt(1, 1_000_000);
    try {
      sdk.transactWriteItems(
          request -> request.transactItems(credit(from, -amount, own), credit(to, amount, own)));
      committed.incrementAndGet();
    } catch (SdkException e) {
      // The total is zero whether or not the transfer was applied.
    }
    return 60;
  }

  private static TransactWriteItem credit(int table, int amount, Random own) {
    var key =
        Map.of(
            WorkloadSchema.HASH,
            fromS("a" + own.nextInt(ACCOUNTS)),
            WorkloadSchema.RANGE,
            fromS("b"));
    return TransactWriteItem.builder()
        .update(update ->
            update
                .tableName(TABLES.get(table))
                .key(key)
                .updateExpression("ADD balance :n")
                .expressionAttributeValues(Map.of(":n", fromN(Integer.toString(amount)))))
        .build();
  }

  private void awaitTransfers() throws Exception {
    long goal = committed.get() + TRANSFERS + random.nextInt(TRANSFERS);
    Workloads.await("transfers have committed", RingSteps.TIMEOUT, () -> committed.get() >= goal);
  }

  private void killServers() throws Exception {
    synchronized (servers) {
      for (ServerProcess server : servers) {
        server.kill();
      }
      stopped = true;
    }
    for (FutureTask<Void> task : tasks) {
      task.get(Workloads.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
  }

  /** Returns the number of accounts. */
  private int assertBalanced(DynamoDbClient sdk, String suffix, String output) throws Exception {
    List<Long> balances = new ArrayList<>();
    for (String table : TABLES) {
      steps
          .scan(sdk, table + suffix)
          .forEach(item -> balances.add(Long.valueOf(item.get("balance").n())));
    }
    assertEquals(
        0, balances.stream().mapToLong(Long::longValue).sum(), "[BKP-15/totals] " + output);
    assertTrue(output.contains(EXACT), output);
    return balances.size();
  }
}
