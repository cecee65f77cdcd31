package io.stillpoint.system.kill;

import static io.stillpoint.system.kill.DenseItemsIT.join;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.system.RawClient;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lets many clients each read several items of 3.6 MB of JSON from a heap of 128 MB. */
@Tag("DDB-10")
class DenseReadsIT {
  private static final int ITEMS = 8;
  private static final int CLIENTS = 16;
  private static final int ROUNDS = 20;

  @TempDir static Path data;
  private final ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
  private ServerProcess server;

  /** Uses a larger heap, because the small one refuses to parse such items. */
  @BeforeAll
  static void load() throws Exception {
    try (ServerProcess loader =
        ServerProcess.start(data, List.of(), Map.of("STILLPOINT_JAVA_OPTS", "-Xmx1g"))) {
      RawClient client = new RawClient(loader.endpoint());
      String table =
          """
          {'TableName':'dense','BillingMode':'PAY_PER_REQUEST',
           'AttributeDefinitions':[{'AttributeName':'h','AttributeType':'N'},
             {'AttributeName':'r','AttributeType':'N'},{'AttributeName':'n','AttributeType':'N'}],
           'KeySchema':[{'AttributeName':'h','KeyType':'HASH'},{'AttributeName':'r','KeyType':'RANGE'}],
           'LocalSecondaryIndexes':[{'IndexName':'by-n','Projection':{'ProjectionType':'KEYS_ONLY'},
             'KeySchema':[{'AttributeName':'h','KeyType':'HASH'},{'AttributeName':'n','KeyType':'RANGE'}]}]}
          """;
      assertEquals(200, send(client, "CreateTable", table).statusCode());
      Workloads.await(
          "the table is active",
          () -> send(client, "DescribeTable", "{'TableName':'dense'}").body().contains("ACTIVE"));
      String value = DenseItemsIT.Shape.EMPTY_STRINGS.json();
      for (int i = 0; i < ITEMS; i++) {
        String put = "{'TableName':'dense','Item':{%s,'n':{'N':'1'},'v':%s}}";
        HttpResponse<String> response = send(client, "PutItem", put.formatted(key(i), value));
        assertEquals(200, response.statusCode(), response::body);
      }
      assertEquals(0, loader.stop(), loader::output);
    }
  }

  @BeforeEach
  void start() throws Exception {
    server = ServerProcess.start(data, List.of(), DenseItemsIT.ENVIRONMENT);
  }

  @AfterEach
  void stop() throws Exception {
    threads.shutdownNow();
    try {
      assertEquals(0, server.stop(), server::output);
    } finally {
      server.close();
    }
  }

  /** The absent items make the batch expect small ones, and read more keys at once. */
  @Test
  void survivesBatchesThatBeginWithAbsentItems() throws Exception {
    int absent = 5;
    String keys = join(absent + ITEMS, i -> "{" + key(i - absent) + "}");
    overload("BatchGetItem", "{'RequestItems':{'dense':{'Keys':[" + keys + "]}}}", 200);
  }

  @Test
  @Tag("slow")
  void survivesTransactionsThatAreTooLargeForTheHeap() throws Exception {
    String gets = join(ITEMS, i -> "{'Get':{'TableName':'dense','Key':{" + key(i) + "}}}");
    overload("TransactGetItems", "{'TransactItems':[" + gets + "]}", 400);
  }

  @Test
  @Tag("slow")
  void survivesFetchesForLocalIndex() throws Exception {
    overload("Scan", "{'TableName':'dense','IndexName':'by-n','Select':'ALL_ATTRIBUTES'}", 200);
  }

  /** Repeats a request on all clients. It may be refused with 503, but not when it comes alone. */
  private void overload(String operation, String body, int expected) throws Exception {
    RawClient client = new RawClient(server.endpoint());
    Callable<Integer> call = () -> send(client, operation, body).statusCode();
    for (int round = 0; round < ROUNDS; round++) {
      for (Future<Integer> status : threads.invokeAll(Collections.nCopies(CLIENTS, call))) {
        assertTrue(Set.of(expected, 503).contains(status.get()), "status " + status.get());
      }
    }
    Workloads.await(operation + " is answered", () -> call.call() == expected);
  }

  private static HttpResponse<String> send(RawClient client, String operation, String body)
      throws Exception {
    return client.send(operation, body.replace('\'', '"'));
  }

  private static String key(int item) {
    return "'h':{'N':'1'},'r':{'N':'" + item + "'}";
  }
}
