package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.system.PostgresServers;
import io.stillpoint.system.Waits;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.StreamViewType;

/**
 * Writes to a table with a stream through two servers, while the servers are killed and the table
 * is swapped.
 */
public final class StreamScenario implements AutoCloseable {
  public static final String TABLE = "source";
  private static final int WRITERS = 4;
  private static final int KEYS = 16;
  private static final int WRITES_PER_PHASE = 150;

  private final long seed = Workloads.seed("StreamScenario");
  private final List<String> databases =
      List.of(TestServer.createDatabase(), TestServer.createDatabase());
  private final List<ServerProcess> servers = new ArrayList<>();
  private final List<DynamoDbClient> clients = new ArrayList<>();
  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  private final ExecutorService pool = Executors.newFixedThreadPool(WRITERS);
  private volatile boolean stopped;

  /** Starts the servers, which share a backup store, and creates the table. */
  public void start(Path folder) throws Exception {
    Map<String, List<String>> config = new HashMap<>(PostgresServers.homeConfig(databases.get(0)));
    config.put(
        "io.stillpoint.postgres-other.cfg",
        List.of(
            "instance=other",
            "port=" + TestServer.port(),
            "database=" + databases.get(1),
            "user=postgres",
            "sslMode=disable"));
    config.put("stillpoint.cfg", List.of("home=pg", "default=pg"));
    config.put("io.stillpoint.backup.cfg", List.of("store=" + folder.resolve("store")));
    for (int i = 0; i < 2; i++) {
      servers.add(ServerProcess.start(folder.resolve("server" + i), config));
      clients.add(Workloads.connect(servers.get(i)));
    }
    createTable(TABLE);
  }

  public void createTable(String name) {
    client()
        .createTable(c ->
            c.tableName(name)
                .billingMode("PAY_PER_REQUEST")
                .attributeDefinitions(
                    AttributeDefinition.builder().attributeName("pk").attributeType("S").build())
                .keySchema(KeySchemaElement.builder().attributeName("pk").keyType("HASH").build())
                .streamSpecification(
                    s -> s.streamEnabled(true).streamViewType(StreamViewType.NEW_AND_OLD_IMAGES)));
    awaitActive(client(), name);
  }

  static void awaitActive(DynamoDbClient client, String name) {
    Waits.until(
        name + " is active",
        () ->
            client
                .describeTable(d -> d.tableName(name))
                .table()
                .tableStatusAsString()
                .equals("ACTIVE"));
  }

  /** Returns a client of the server that is killed first. */
  public DynamoDbClient client() {
    return clients.get(0);
  }

  /** Returns the unique values of {@code v} of all acknowledged puts. */
  Set<String> acknowledged() {
    return acknowledged;
  }

  public Set<Map<String, AttributeValue>> scan(String table) {
    return client().scanPaginator(s -> s.tableName(table).consistentRead(true)).items().stream()
        .collect(Collectors.toSet());
  }

  /**
   * Runs the workload with the given number of kills and one swap. Calls {@code betweenFaults}
   * while both servers run.
   */
  public void run(int kills, Runnable betweenFaults) throws Exception {
    List<Future<?>> writers = new ArrayList<>();
    for (int i = 0; i < WRITERS; i++) {
      Random random = new Random(seed + i);
      writers.add(pool.submit(() -> write(random)));
    }
    for (int i = 0; i < kills; i++) {
      awaitWrites();
      betweenFaults.run();
      servers.get(i % 2).kill();
      servers.get(i % 2).start();
    }
    servers.get(0).command("swap:start", TABLE, "--to", "other");
    String status = servers.get(0).command("swap:status", TABLE, "--wait", "--json");
    assertTrue(status.contains("\"servingInstance\":\"other\""), status);

    awaitWrites();
    stopped = true;
    for (Future<?> writer : writers) {
      writer.get(1, TimeUnit.MINUTES);
    }
    servers.get(0).command("swap:finish", TABLE);
    servers.get(0).command("swap:status", TABLE, "--wait");
    clients.set(0, Workloads.connect(servers.get(0))).close();
  }

  private void awaitWrites() throws Exception {
    int goal = acknowledged.size() + WRITES_PER_PHASE;
    Workloads.await("more writes are acknowledged", () -> acknowledged.size() >= goal);
  }

  private void write(Random random) {
    while (!stopped) {
      DynamoDbClient client = clients.get(random.nextInt(clients.size()));
      AttributeValue key = AttributeValue.fromS("k" + random.nextInt(KEYS));
      String value = UUID.randomUUID().toString();
      try {
        if (random.nextInt(3) == 0) {
          client.deleteItem(d -> d.tableName(TABLE).key(Map.of("pk", key)));
        } else {
          client.putItem(
              p -> p.tableName(TABLE).item(Map.of("pk", key, "v", AttributeValue.fromS(value))));
          acknowledged.add(value);
        }
      } catch (SdkException e) {
        // The write may or may not have been applied. Leave the CPU to the restarting server.
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
      }
    }
  }

  @Override
  public void close() {
    stopped = true;
    pool.shutdownNow();
    servers.forEach(ServerProcess::close);
    clients.forEach(DynamoDbClient::close);
    databases.forEach(TestServer::dropDatabase);
  }
}
