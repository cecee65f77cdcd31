package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.fixtures.cassandra.CassandraTestServer;
import io.stillpoint.fixtures.mongodb.MongoTestServer;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.system.CassandraServers;
import io.stillpoint.system.MongoServers;
import io.stillpoint.system.PostgresServers;
import io.stillpoint.system.RawClient;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Asks a server with a heap of 128 MB for 64 large items at the same moment, after it has read only
 * a small item of their table. Half of the items share a partition.
 */
@Tag("NET-3")
class ReadFloodIT {
  private static final int CLIENTS = 64;
  private static final int BATCH_ITEMS = 25;
  private static final List<String> READS = List.of("GetItem", "Query", "Scan");
  private static final String KEY = "'Key':{'k':{'N':'$K'},'s':{'N':'$S'}}";
  private static final int SMALL_ITEM = CLIENTS;
  private static final String QUERY =
      """
      'KeyConditionExpression':'k = :k AND s >= :s','Limit':4,'ProjectionExpression':'k',
      'ExpressionAttributeValues':{':k':{'N':'$K'},':s':{'N':'$S'}}
      """;

  @TempDir Path data;
  private RawClient client;
  private Callable<?> beforeFirstFlood = () -> null;

  @Test
  void survivesOnSqlite() throws Exception {
    survive(
        "local",
        Map.of("io.stillpoint.sqlite-local.cfg", List.of("instance=local", "path=data/local.db")));
  }

  @Test
  @Tag("slow")
  void survivesOnPostgres() throws Exception {
    String database = TestServer.createDatabase();
    try (Connection other = TestServer.connect(database);
        Statement statement = other.createStatement()) {
      // The database stalls briefly, so that all reads have started before the first returns.
      beforeFirstFlood =
          () -> {
            statement.execute("BEGIN; LOCK stillpoint.fence");
            return ForkJoinPool.commonPool()
                .submit(() -> statement.execute("SELECT pg_sleep(1.5); COMMIT"));
          };
      survive("pg", PostgresServers.homeConfig(database));
    } finally {
      TestServer.dropDatabase(database);
    }
  }

  @Test
  @Tag("slow")
  void survivesOnMongo() throws Exception {
    String database = MongoTestServer.createDatabase();
    try {
      survive("mongo", MongoServers.config(MongoTestServer.uri(), database, "mongo"));
    } finally {
      MongoTestServer.dropDatabase(database);
    }
  }

  @Test
  @Tag("slow")
  void survivesOnCassandra() throws Exception {
    String keyspace = CassandraTestServer.newKeyspace();
    try {
      survive("ring", CassandraServers.config(keyspace, "ring"));
    } finally {
      CassandraTestServer.releaseKeyspace(keyspace);
    }
  }

  /** The tiny items make each page ask MongoDB for thousands of entries. */
  @Test
  @Tag("slow")
  void survivesLargerItemsAfterTinyOnesOnMongo() throws Exception {
    String database = MongoTestServer.createDatabase();
    var files = MongoServers.config(MongoTestServer.uri(), database, "mongo");
    try (ServerProcess server = ServerProcess.start(data, files, DenseItemsIT.ENVIRONMENT)) {
      server.awaitServing("mongo");
      client = new RawClient(server.endpoint());
      createTable();
      String put = "{'PutRequest':{'Item':{'k':{'N':'0'},'s':{'N':'$S'},'v':{'S':'%s'}}}}";
      for (int first = 0; first < 450; first += BATCH_ITEMS) {
        String value = first < 150 ? "" : "x".repeat(60_000);
        sendUntilAccepted("BatchWriteItem", batch(put.formatted(value), first), 0);
      }
      String query = QUERY.replace("'Limit':4,", "");
      for (int round = 0; round < 3; round++) {
        for (int first : List.of(0, 149)) {
          flood("Query", fillIn(QUERY, 0));
          String members = fillIn(query.replace("$K", "0"), first);
          assertDoesNotThrow(() -> flood("Query", members), server::output);
        }
        assertDoesNotThrow(() -> flood("Scan", "'ProjectionExpression':'k'"), server::output);
      }
      assertEquals(0, server.stop(), server::output);
    } finally {
      MongoTestServer.dropDatabase(database);
    }
  }

  /** The capacity of a write depends on the item that it replaces. */
  @Test
  @Tag("slow")
  void survivesWritesThatReplaceManyItems() throws Exception {
    try (ServerProcess server = ServerProcess.start(data, List.of(), DenseItemsIT.ENVIRONMENT)) {
      client = new RawClient(server.endpoint());
      createTable();
      load("\\u0001".repeat(400_000));
      String capacity = ",'ReturnConsumedCapacity':'TOTAL'";
      String deletes = repeat("{'Delete':{'TableName':'large'," + KEY + "}}", 0, CLIENTS);
      String transaction = "'TransactItems':[" + deletes + "]" + capacity;
      HttpResponse<String> refusal =
          assertDoesNotThrow(() -> send("TransactWriteItems", transaction, 0), server::output);
      assertTrue(refusal.body().contains("Write fewer items"), refusal::body);

      String delete = "{'DeleteRequest':{" + KEY + "}}";
      assertDoesNotThrow(
          () -> flood("BatchWriteItem", key -> batch(delete, key % 3 * BATCH_ITEMS) + capacity),
          server::output);
      assertEquals(0, server.stop(), server::output);
    }
  }

  private static String batch(String write, int firstKey) {
    return "'RequestItems':{'large':[" + repeat(write, firstKey, BATCH_ITEMS) + "]}";
  }

  private static String repeat(String json, int firstKey, int count) {
    return IntStream.range(firstKey, firstKey + count)
        .mapToObj(key -> fillIn(json, key))
        .collect(Collectors.joining(","));
  }

  private void survive(String instance, Map<String, List<String>> files) throws Exception {
    try (ServerProcess server = ServerProcess.start(data, files, DenseItemsIT.ENVIRONMENT)) {
      server.awaitServing(instance);
      client = new RawClient(server.endpoint());
      createTable();
      // Items of 400 KB, whose JSON has 2.4 MB and then 400 KB.
      for (String character : List.of("\\u0001", "x")) {
        load(character.repeat(400_000));
        // A restart makes the server forget how large the items are.
        assertEquals(0, server.stop(), server::output);
        server.start();
        server.awaitServing(instance);
        assertDoesNotThrow(this::floodEachPath, server::output);
      }
      assertEquals(0, server.stop(), server::output);
    }
  }

  private void createTable() throws Exception {
    sendUntilAccepted(
        "CreateTable",
        """
        'BillingMode':'PAY_PER_REQUEST',
        'KeySchema':[{'AttributeName':'k','KeyType':'HASH'},{'AttributeName':'s','KeyType':'RANGE'}],
        'AttributeDefinitions':[
          {'AttributeName':'k','AttributeType':'N'},{'AttributeName':'s','AttributeType':'N'}]
        """,
        0);
    sendUntilAccepted("PutItem", KEY.replace("Key", "Item"), SMALL_ITEM);
  }

  private void load(String value) throws Exception {
    String item = "'Item':{'k':{'N':'$K'},'s':{'N':'$S'},'v':{'S':'" + value + "'}}";
    for (int key = 0; key < CLIENTS; key++) {
      sendUntilAccepted("PutItem", item, key);
    }
  }

  private void floodEachPath() throws Exception {
    // This also opens the connections, so that the next requests arrive together.
    for (int i = 0; i < 5; i++) {
      flood("GetItem", fillIn(KEY, SMALL_ITEM));
    }
    beforeFirstFlood.call();
    flood("GetItem", KEY + ",'ConsistentRead':true");
    flood("GetItem", KEY + ",'ProjectionExpression':'k'");
    flood("Scan", "'ProjectionExpression':'k'");
    flood("Scan", "'Select':'COUNT','Limit':4");
    sendUntilAccepted("Query", QUERY, SMALL_ITEM);
    flood("Query", QUERY);
    flood("UpdateItem", KEY + ",'UpdateExpression':'REMOVE n'");
    // The capacity depends on the old item, so the commit returns that item.
    flood("DeleteItem", KEY + ",'ReturnConsumedCapacity':'TOTAL'");
  }

  /**
   * Sends a request per item at once. Some may be refused or time out, but not when they come
   * alone.
   */
  private void flood(String operation, String members) throws Exception {
    flood(operation, key -> members);
  }

  private void flood(String operation, IntFunction<String> members) throws Exception {
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      List<Callable<HttpResponse<String>>> calls =
          IntStream.range(0, CLIENTS)
              .<Callable<HttpResponse<String>>>mapToObj(
                  key -> () -> send(operation, members.apply(key), key))
              .toList();
      for (Future<HttpResponse<String>> call : threads.invokeAll(calls)) {
        HttpResponse<String> response = call.get();
        assertTrue(isAllowed(operation, response), () -> operation + ": " + response.body());
      }
    } finally {
      threads.shutdownNow();
    }
    sendUntilAccepted(operation, members.apply(0), 0);
  }

  /** A commit that is still running at its deadline has no known outcome, and so gets 500. */
  private static boolean isAllowed(String operation, HttpResponse<String> response) {
    return switch (response.statusCode()) {
      case 200, 503 -> true;
      case 500 ->
          !READS.contains(operation)
              && response.body().contains("may or may not have been applied");
      default -> false;
    };
  }

  private void sendUntilAccepted(String operation, String members, int key) throws Exception {
    Workloads.await(
        operation + " succeeds", () -> send(operation, members, key).statusCode() == 200);
  }

  private HttpResponse<String> send(String operation, String members, int key) throws Exception {
    String body = "{'TableName':'large'," + members + "}";
    return client.send(operation, fillIn(body, key).replace('\'', '"'));
  }

  private static String fillIn(String json, int key) {
    int partition = key < CLIENTS / 2 ? 0 : key;
    return json.replace("$K", Integer.toString(partition)).replace("$S", Integer.toString(key));
  }
}
