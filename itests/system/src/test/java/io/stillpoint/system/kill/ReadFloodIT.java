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
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Asks a server with a heap of 128 MB for 64 large items at the same moment, after it has read only
 * a small item of their table. Half of the items share a partition.
 */
@Tag("NET-3")
@Tag("slow")
class ReadFloodIT {
  private static final int CLIENTS = 64;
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
  void survivesOnMongo() throws Exception {
    String database = MongoTestServer.createDatabase();
    try {
      survive("mongo", MongoServers.config(MongoTestServer.uri(), database, "mongo"));
    } finally {
      MongoTestServer.dropDatabase(database);
    }
  }

  @Test
  void survivesOnCassandra() throws Exception {
    String keyspace = CassandraTestServer.newKeyspace();
    try {
      survive("ring", CassandraServers.config(keyspace, "ring"));
    } finally {
      CassandraTestServer.releaseKeyspace(keyspace);
    }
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
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      List<Callable<HttpResponse<String>>> calls =
          IntStream.range(0, CLIENTS)
              .<Callable<HttpResponse<String>>>mapToObj(key -> () -> send(operation, members, key))
              .toList();
      for (Future<HttpResponse<String>> call : threads.invokeAll(calls)) {
        HttpResponse<String> response = call.get();
        assertTrue(
            List.of(200, 500, 503).contains(response.statusCode()),
            () -> operation + ": " + response.body());
      }
    } finally {
      threads.shutdownNow();
    }
    sendUntilAccepted(operation, members, 0);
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
