package io.stillpoint.engine.dynamodb.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.admin.Metric;
import io.stillpoint.engine.admin.Usage;
import io.stillpoint.engine.request.Request;
import io.stillpoint.engine.request.Response;
import io.stillpoint.engine.table.lifecycle.TestEngine;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.engine.testing.Waits;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks throttling and usage through the API. The rates are 1 unit per second and the items are
 * large, so a table stays in debt for minutes, however slow the machine is.
 */
@Tag("OPS-15")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class QuotaTest {
  private static final String ARN = "arn:aws:dynamodb:us-east-1:000000000000:table/";
  private static final String ONE =
      "'ProvisionedThroughput':{'ReadCapacityUnits':1,'WriteCapacityUnits':1}";
  private static final String MANY = ONE.replace("1", "100000");
  private static final String ON_DEMAND = "'BillingMode':'PAY_PER_REQUEST'";
  private static final String MAX_ONE =
      "'OnDemandThroughput':{'MaxReadRequestUnits':1,'MaxWriteRequestUnits':1}";
  private static final Map<String, String> ENFORCED =
      Map.of("enforceCapacity", "true", "burstSeconds", "1");

  private final TestBackend home = TestBackend.inMemory();
  private final TestBackend far = TestBackend.inMemory();
  private final ApiServer server = start(ENFORCED);

  /** Serves the same tables without limits. */
  private final ApiServer free = start(Map.of());

  private ApiServer start(Map<String, String> settings) {
    return new ApiServer(home, home.coordination(), far.storage(), settings);
  }

  @AfterAll
  void stop() {
    server.close();
    free.close();
    home.close();
    far.close();
  }

  /** Creates a table, with the global index ByG unless its capacity is null. */
  private void create(String table, String capacity, String indexCapacity) {
    String index =
        indexCapacity == null
            ? "]"
            : ",{'AttributeName':'g','AttributeType':'S'}],'GlobalSecondaryIndexes':[{'IndexName':'ByG','KeySchema':[{'AttributeName':'g','KeyType':'HASH'}],'Projection':{'ProjectionType':'ALL'},"
                + indexCapacity
                + "}]";
    free.client.ok(
        "CreateTable",
        "{'TableName':'%s','KeySchema':[{'AttributeName':'h','KeyType':'HASH'}],%s,'AttributeDefinitions':[{'AttributeName':'h','AttributeType':'S'}%s}"
            .formatted(table, capacity, index));
    free.awaitActive(table);
  }

  /** Returns the members of a put of an item that costs 380 write units and 95 read units. */
  private static String large(String table, String key) {
    return "'TableName':'%s','Item':{'h':{'S':'%s'},'g':{'S':'g'},'v':{'S':'%s'}}"
        .formatted(table, key, "x".repeat(380 * 1024 - 100));
  }

  private static String key(String table, String key) {
    return "'TableName':'%s','Key':{'h':{'S':'%s'}}".formatted(table, key);
  }

  private String text(String operation, String members) {
    return server.client.send(operation, "{" + members + "}").text().replace('"', '\'');
  }

  private void ok(String operation, String members) {
    server.client.ok(operation, "{" + members + "}");
  }

  private static void assertContains(String expected, String actual) {
    assertTrue(
        actual.contains(expected), () -> actual.substring(0, Math.min(900, actual.length())));
  }

  private static double metric(ApiServer on, String name, String... labels) {
    return on.service.metrics().stream()
        .filter(metric ->
            metric.name().equals(name) && metric.labels().values().containsAll(List.of(labels)))
        .mapToDouble(Metric::value)
        .sum();
  }

  @ParameterizedTest
  @CsvSource({
    "Provisioned, ProvisionedThroughputExceededException, ThrottlingReasons, ProvisionedThroughputExceeded",
    "MaxOnDemand, ThrottlingException, throttlingReasons, ThrottlingError"
  })
  void throttlesEveryOperation(String table, String type, String member, String code) {
    create(table, table.equals("Provisioned") ? ONE : ON_DEMAND + "," + MAX_ONE, null);
    ok("PutItem", large(table, "a"));
    ok("GetItem", key(table, "a") + ",'ConsistentRead':true");
    String name = "'TableName':'" + table + "'";
    String select = "'Statement':'SELECT * FROM " + table + " WHERE h=?','Parameters':[{'S':'a'}]";
    String delete = select.replace("SELECT *", "DELETE");
    for (List<String> request :
        List.of(
            List.of("Write", "PutItem", large(table, "b")),
            List.of("Write", "UpdateItem", key(table, "b")),
            List.of("Write", "DeleteItem", key(table, "a")),
            List.of("Write", "ExecuteStatement", delete),
            List.of(
                "Write",
                "BatchWriteItem",
                "'RequestItems':{'" + table + "':[{'DeleteRequest':{'Key':{'h':{'S':'a'}}}}]}"),
            List.of("Read", "GetItem", key(table, "a")),
            List.of("Read", "Scan", name),
            List.of(
                "Read",
                "Query",
                name
                    + ",'KeyConditionExpression':'h=:h','ExpressionAttributeValues':{':h':{'S':'a'}}"),
            List.of("Read", "ExecuteStatement", select),
            List.of(
                "Read",
                "BatchGetItem",
                "'RequestItems':{'" + table + "':{'Keys':[{'h':{'S':'a'}}]}}"))) {
      String response = text(request.get(1), request.get(2));
      assertContains("#" + type + "'", response);
      assertContains(
          "'%s':[{'reason':'Table%s%sThroughputExceeded','resource':'%s'}]"
              .formatted(member, request.get(0), table, ARN + table),
          response);
    }
    for (String statement : List.of(select, delete)) {
      assertContains(
          "'Error':{'Code':'" + code,
          text("BatchExecuteStatement", "'Statements':[{" + statement + "}]"));
      assertContains(
          "reasons [" + code + "]",
          text("ExecuteTransaction", "'TransactStatements':[{" + statement + "}]"));
    }
    assertEquals(14, metric(server, "table_throttles_total", table, "capacity"));
    assertContains("'Count':1,", free.client.ok("Scan", "{" + name + ",'Select':'COUNT'}"));
    free.client.ok("PutItem", "{" + large(table, "c") + "}");
  }

  @Test
  void throttlesTablesByTheirGlobalIndexes() {
    create("Indexed", MANY, ONE);
    ok("PutItem", large("Indexed", "a"));
    String resource = "ProvisionedThroughputExceeded','resource':'" + ARN + "Indexed/index/ByG'";
    assertContains("IndexWrite" + resource, text("PutItem", large("Indexed", "b")));
    ok("Scan", "'TableName':'Indexed','IndexName':'ByG'");
    assertContains("IndexRead" + resource, text("Scan", "'TableName':'Indexed','IndexName':'ByG'"));
    ok("Scan", "'TableName':'Indexed'");
    assertEquals(760, metric(server, "table_write_units_total", "Indexed"));
    assertEquals(95, metric(server, "table_read_units_total", "Indexed"));
  }

  @Test
  void leavesTheRestOfABatchOrSelectUnprocessed() {
    create("Batch", ONE, null);
    String put = "{'PutRequest':{" + large("Batch", "a").replace("'TableName':'Batch',", "") + "}}";
    String delete = "{'DeleteRequest':{'Key':{'h':{'S':'b'}}}}";
    assertEquals(
        "{'UnprocessedItems':{'Batch':[" + delete + "]}}",
        text("BatchWriteItem", "'RequestItems':{'Batch':[" + put + "," + delete + "]}"));

    String keys = "abcdef".replaceAll("[a-z]", ",{'h':{'S':'$0'}}").substring(1);
    assertTrue(
        text("BatchGetItem", "'RequestItems':{'Batch':{'Keys':[" + keys + "]}}")
            .endsWith("'UnprocessedKeys':{'Batch':{'Keys':[{'h':{'S':'f'}}]}}}"));

    server.engine.clock.advance(Duration.ofMinutes(1));
    assertContains(
        "'NextToken'",
        text(
            "ExecuteStatement",
            "'Statement':'SELECT h FROM Batch WHERE h IN [?,?]','Parameters':[{'S':'a'},{'S':'b'}]"));
  }

  @Test
  void cancelsThrottledTransactionUnlessItWasApplied() {
    create("Slow", ONE, null);
    create("Fast", ON_DEMAND, null);
    String write =
        "'TransactItems':[{'Update':{"
            + key("Fast", "a")
            + ",'UpdateExpression':'ADD n :n','ExpressionAttributeValues':{':n':{'N':'1'}}}},{'Put':{"
            + large("Slow", "a")
            + "}}],'ClientRequestToken':";
    ok("TransactWriteItems", write + "'first'");
    assertContains(
        "[None, ProvisionedThroughputExceeded]", text("TransactWriteItems", write + "'second'"));
    ok("TransactWriteItems", write + "'first'");

    String read =
        "'TransactItems':[{'Get':{" + key("Fast", "a") + "}},{'Get':{" + key("Slow", "a") + "}}]";
    assertContains("'n':{'N':'1'}", text("TransactGetItems", read));
    assertContains("[None, ProvisionedThroughputExceeded]", text("TransactGetItems", read));
    assertEquals(760, metric(server, "table_write_units_total", "Slow"));
    assertEquals(190, metric(server, "table_read_units_total", "Slow"));
  }

  @Test
  void chargesFailedConditionsAndBlindDeletes() {
    create("Conditional", ONE, null);
    assertContains(
        "ConditionalCheckFailed",
        text(
            "PutItem", large("Conditional", "a") + ",'ConditionExpression':'attribute_exists(h)'"));
    assertContains("ThroughputExceeded", text("DeleteItem", key("Conditional", "a")));

    create("Deleted", ONE, null);
    free.client.ok("PutItem", "{" + large("Deleted", "a") + "}");
    ok("DeleteItem", key("Deleted", "a"));
    assertContains("ThroughputExceeded", text("DeleteItem", key("Deleted", "a")));
  }

  @Test
  void noticesThatAnotherServerRaisedTheCapacity() {
    create("Raised", ONE, null);
    // A debt that outlasts the wait below.
    ok(
        "TransactWriteItems",
        "'TransactItems':["
            + "abcdefghij"
                .chars()
                .mapToObj(key -> "{'Put':{" + large("Raised", "" + (char) key) + "}}")
                .collect(Collectors.joining(","))
            + "]");
    free.client.ok("UpdateTable", "{'TableName':'Raised'," + MANY + "}");
    server.engine.clock.advanceUntil(
        "a write succeeds", () -> text("DeleteItem", key("Raised", "z")).equals("{}"));
  }

  @Test
  void limitsAccounts() {
    create("Account", ON_DEMAND, null);
    try (ApiServer limited =
        start(
            Map.of(
                "account.*.requestsPerSecond",
                "1000",
                "account.000000000000.requestsPerSecond",
                "1"))) {
      String refusal =
          Waits.await(
              "a request is refused",
              () -> {
                Client.Reply reply =
                    limited.client.send("GetItem", "{" + key("Account", "a") + "}");
                return reply.status() == 200 ? null : reply.text();
              });
      assertContains("#RequestLimitExceeded", refusal);
      assertContains("TableReadAccountLimitExceeded", refusal);
      assertEquals(1, metric(limited, "table_throttles_total", "Account", "account"));
    }
    int tables = free.engine.registry.listAll(TestEngine.deadline()).size();
    try (ApiServer limited = start(Map.of("account.*.maxTables", "" + (tables + 2)))) {
      limited.create("Extra1");
      limited.create("Extra2");
      assertContains(
          "LimitExceededException",
          assertThrows(AssertionError.class, () -> limited.create("Extra3")).getMessage());
    }
  }

  @Test
  @Tag("OPS-16")
  void countsShedRequestsAsThrottles() {
    create("FarStuck", ON_DEMAND, null);
    CompletableFuture<Object> stuck = new CompletableFuture<>();
    Object storage =
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {StorageEngine.class},
            (proxy, method, arguments) ->
                method.getName().equals("readEach")
                    ? stuck
                    : method.invoke(far.storage(), arguments));
    try (ApiServer flooded = new ApiServer(home, home.coordination(), (StorageEngine) storage)) {
      flooded.client.ok("Scan", "{'TableName':'FarStuck'}");
      Bytes body = Bytes.utf8(("{" + key("FarStuck", "a") + "}").replace('\'', '"'));
      Waits.await(
          "a request is shed",
          () -> {
            for (int i = 0; i < 200; i++) {
              flooded.service.handle(
                  new Request(Client.CALLER, "GetItem", body, "id"), Response::release);
            }
            return metric(flooded, "table_throttles_total", "FarStuck", "overload") > 0;
          });
      stuck.completeExceptionally(new TransientException("released"));
      assertTrue(metric(flooded, "account_throttles_total", "overload") > 0);
    }
  }

  @Test
  @Tag("OPS-16")
  void ranksRecentUseAndIgnoresMissingTables() {
    create("Hot", ON_DEMAND, null);
    try (ApiServer watched = start(Map.of())) {
      for (int i = 0; i < 40; i++) {
        watched.client.ok("GetItem", "{" + key("Hot", i % 2 == 0 ? "secret" : "k" + i) + "}");
        watched.client.fails("GetItem", "{" + key("Missing" + i, "a") + "}");
      }
      Usage usage = watched.service.usage();
      assertEquals(List.of("Hot"), usage.tables().stream().map(Usage.Traffic::name).toList());
      assertEquals("{\"S\":\"secret\"}", usage.partitionKeys().get(0).key());
      assertEquals(40, metric(watched, "table_requests_total"));
      assertEquals(80, metric(watched, "account_requests_total"));
      assertEquals(20, metric(watched, "account_read_units_total"));
      String query =
          "{'TableName':'Hot','KeyConditions':{'h':{'ComparisonOperator':'EQ','AttributeValueList':[{'S':'%s'}]}}}";
      watched.client.ok("Query", query.formatted("x".repeat(9_000)));
      assertEquals(21, usage.partitionKeys().size(), "an oversized key is not sampled");
      watched.engine.clock.advanceUntil(
          "the traffic is forgotten",
          () -> {
            watched.engine.clock.advance(Duration.ofSeconds(10));
            return usage.tables().isEmpty() && usage.partitionKeys().isEmpty();
          });
    }
  }
}
