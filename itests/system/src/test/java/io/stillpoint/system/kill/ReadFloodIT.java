package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertAll;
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
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Asks a server with a heap of 128 MB for 64 items of 2.4 MB of JSON at the same moment. */
@Tag("NET-3")
@Tag("slow")
class ReadFloodIT {
  private static final int CLIENTS = 64;
  private static final String KEY = "'Key':{'k':{'N':'$K'}}";

  @TempDir Path data;
  private RawClient client;

  @Test
  void survivesOnSqlite() throws Exception {
    survive(
        "local",
        Map.of("io.stillpoint.sqlite-local.cfg", List.of("instance=local", "path=data/local.db")));
  }

  @Test
  void survivesOnPostgres() throws Exception {
    String database = TestServer.createDatabase();
    try {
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
      load();
      // A restart makes the server forget how large the items are.
      assertEquals(0, server.stop(), server::output);
      server.start();
      server.awaitServing(instance);
      assertAll(this::floodEachPath, () -> assertEquals(0, server.stop(), server::output));
    }
  }

  private void load() throws Exception {
    sendUntilAccepted(
        "CreateTable",
        """
        'BillingMode':'PAY_PER_REQUEST','KeySchema':[{'AttributeName':'k','KeyType':'HASH'}],
        'AttributeDefinitions':[{'AttributeName':'k','AttributeType':'N'}]
        """,
        0);
    String item = "'Item':{'k':{'N':'$K'},'v':{'S':'" + "\\u0001".repeat(400_000) + "'}}";
    for (int key = 0; key < CLIENTS; key++) {
      sendUntilAccepted("PutItem", item, key);
    }
  }

  private void floodEachPath() throws Exception {
    flood("GetItem", KEY + ",'ProjectionExpression':'k'");
    flood("Scan", "'ProjectionExpression':'k'");
    flood("UpdateItem", KEY + ",'UpdateExpression':'REMOVE n'");
    // The capacity depends on the old item, so the commit returns that item.
    flood("DeleteItem", KEY + ",'ReturnConsumedCapacity':'TOTAL'");
  }

  /** Sends a request per item at once. Some may be refused, but not when they come alone. */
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
            response.statusCode() == 200 || response.statusCode() == 503,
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
    return client.send(operation, body.replace('\'', '"').replace("$K", Integer.toString(key)));
  }
}
