package io.stillpoint.engine.dynamodb.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.IndexDefinition.Kind;
import io.stillpoint.format.table.Projection;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the batch and transaction operations through the request handler. */
@Tag("DDB-4")
@Tag("ci")
class BatchAndTransactionTest {
  private final AtomicReference<Instant> now =
      new AtomicReference<>(Instant.parse("2026-12-01T00:00:00Z"));
  private Sqlite sqlite;
  private Server server;

  @BeforeEach
  void start() {
    sqlite = Sqlite.inMemory();
    server = new Server(sqlite.storage(), Duration.ofSeconds(5), now::get);
    server.create("tab", false);
    server.create(
        "two",
        true,
        Server.index("byG", Kind.GLOBAL, 16, Server.s("g"), null, Projection.Type.ALL));
  }

  @AfterEach
  void stop() {
    server.close();
    sqlite.close();
  }

  private String get(String h) {
    return server.ok("GetItem", "{'TableName':'tab','Key':{'h':{'S':'" + h + "'}}}");
  }

  /**
   * Twelve 300 KB items are within DynamoDB's limits, but with 20 indexes they exceed SQLite's
   * batch limit.
   */
  @Test
  void rejectsOversizedTransactionButSplitsOversizedBatch() {
    server.create(
        "wide",
        false,
        IntStream.range(0, 20)
            .mapToObj(i ->
                Server.index(
                    "i" + i, Kind.GLOBAL, 16 + i, Server.s("h"), null, Projection.Type.ALL))
            .toArray(IndexDefinition[]::new));
    List<String> items =
        IntStream.range(0, 12)
            .mapToObj(i -> "{'h':{'S':'" + i + "'},'v':{'S':'" + "x".repeat(300_000) + "'}}")
            .toList();
    assertEquals(
        "ValidationException: The request needs a batch of more than 67108864 bytes, "
            + "the limit of the table's instance. Each index entry counts toward the limit. "
            + "Write fewer items at once.",
        server.fails(
            "TransactWriteItems",
            items.stream()
                .map(item -> "{'Put':{'TableName':'wide','Item':" + item + "}}")
                .collect(Collectors.joining(",", "{'TransactItems':[", "]}"))));
    assertTrue(server.ok("Scan", "{'TableName':'wide','Select':'COUNT'}").contains("'Count':0"));
    // A busy machine may not write all 75 MB in time, which leaves some items unprocessed.
    String response =
        server.ok(
            "BatchWriteItem",
            items.stream()
                .map(item -> "{'PutRequest':{'Item':" + item + "}}")
                .collect(Collectors.joining(",", "{'RequestItems':{'wide':[", "]}}")));
    assertTrue(response.startsWith("{'UnprocessedItems':{"), response);
    assertFalse(server.ok("Scan", "{'TableName':'wide','Select':'COUNT'}").contains("'Count':0"));
  }

  @Test
  void batchesWriteAndReadSeveralTables() {
    assertEquals(
        "{'UnprocessedItems':{},'ConsumedCapacity':["
            + "{'TableName':'tab','CapacityUnits':2.0},{'TableName':'two','CapacityUnits':2.0}]}",
        server.ok(
            "BatchWriteItem",
            "{'RequestItems':{'tab':[{'PutRequest':{'Item':{'h':{'S':'a'}}}},"
                + "{'DeleteRequest':{'Key':{'h':{'S':'b'}}}}],"
                + "'two':[{'PutRequest':{'Item':{'h':{'S':'a'},'r':{'N':'1'},'g':{'S':'x'}}}}]},"
                + "'ReturnConsumedCapacity':'TOTAL'}"));
    assertEquals(
        "{'Responses':{'tab':[{'h':{'S':'a'}}],'two':[{'g':{'S':'x'}}]},'UnprocessedKeys':{}}",
        server.ok(
            "BatchGetItem",
            "{'RequestItems':{'tab':{'Keys':[{'h':{'S':'a'}},{'h':{'S':'b'}}]},"
                + "'two':{'Keys':[{'h':{'S':'a'},'r':{'N':'1'}}],'ProjectionExpression':'g'}}}"));
    assertTrue(server.ok("Scan", "{'TableName':'two','IndexName':'byG'}").contains("'Count':1"));
  }

  @Test
  @Tag("DDB-9")
  void invalidBatchWritesNothing() {
    assertEquals(
        "ValidationException: Provided list of item keys contains duplicates",
        server.fails(
            "BatchWriteItem",
            "{'RequestItems':{'tab':[{'PutRequest':{'Item':{'h':{'S':'a'},'v':{'N':'1'}}}},"
                + "{'DeleteRequest':{'Key':{'h':{'S':'a'}}}}]}}"));
    assertEquals(
        "ValidationException: The provided key element does not match the schema",
        server.fails(
            "BatchWriteItem",
            "{'RequestItems':{'tab':[{'PutRequest':{'Item':{'h':{'S':'a'}}}}],"
                + "'two':[{'PutRequest':{'Item':{'h':{'S':'a'}}}}]}}"));
    assertEquals("{}", get("a"));
  }

  @Test
  void batchGetStopsAtSixteenMegabytes() {
    String big = "x".repeat(390 * 1024);
    String keys =
        IntStream.range(0, 50)
            .mapToObj(i -> "{'h':{'S':'k" + i + "'}}")
            .collect(Collectors.joining(","));
    for (int i = 0; i < 50; i++) {
      server.ok(
          "PutItem", "{'TableName':'tab','Item':{'h':{'S':'k" + i + "'},'p':{'S':'" + big + "'}}}");
    }
    String response =
        server.ok(
            "BatchGetItem",
            "{'RequestItems':{'tab':{'Keys':[" + keys + "],'ConsistentRead':true}}}");
    String unprocessed = response.substring(response.indexOf("'UnprocessedKeys'"));
    assertEquals(
        "'UnprocessedKeys':{'tab':{'Keys':["
            + IntStream.range(42, 50)
                .mapToObj(i -> "{'h':{'S':'k" + i + "'}}")
                .collect(Collectors.joining(","))
            + "],'ConsistentRead':true}}}",
        unprocessed);
  }

  @Test
  void appliesTransactionAcrossTables() {
    server.ok("PutItem", "{'TableName':'tab','Item':{'h':{'S':'n'},'v':{'N':'1'}}}");
    server.ok("PutItem", "{'TableName':'tab','Item':{'h':{'S':'d'}}}");
    assertEquals(
        "{'ConsumedCapacity':["
            + "{'TableName':'tab','CapacityUnits':6.0,'WriteCapacityUnits':6.0,"
            + "'Table':{'CapacityUnits':6.0,'WriteCapacityUnits':6.0}},"
            + "{'TableName':'two','CapacityUnits':3.0,'WriteCapacityUnits':3.0,"
            + "'Table':{'CapacityUnits':2.0,'WriteCapacityUnits':2.0},'GlobalSecondaryIndexes':"
            + "{'byG':{'CapacityUnits':1.0,'WriteCapacityUnits':1.0}}}]}",
        server.ok(
            "TransactWriteItems",
            "{'TransactItems':[{'Update':{'TableName':'tab','Key':{'h':{'S':'n'}},'UpdateExpression':'ADD"
                + " v :o','ExpressionAttributeValues':{':o':{'N':'1'}}}},"
                + "{'Delete':{'TableName':'tab','Key':{'h':{'S':'d'}}}},"
                + "{'Put':{'TableName':'two','Item':{'h':{'S':'a'},'r':{'N':'1'},'g':{'S':'x'}}}},"
                + "{'ConditionCheck':{'TableName':'tab','Key':{'h':{'S':'none'}},"
                + "'ConditionExpression':'attribute_not_exists(h)'}}],"
                + "'ReturnConsumedCapacity':'INDEXES'}"));
    assertEquals(
        "{'Responses':[{'Item':{'v':{'N':'2'}}},{},{'Item':{'g':{'S':'x'},'h':{'S':'a'},'r':{'N':'1'}}}]}",
        server.ok(
            "TransactGetItems",
            "{'TransactItems':["
                + "{'Get':{'TableName':'tab','Key':{'h':{'S':'n'}},'ProjectionExpression':'v'}},"
                + "{'Get':{'TableName':'tab','Key':{'h':{'S':'d'}}}},"
                + "{'Get':{'TableName':'two','Key':{'h':{'S':'a'},'r':{'N':'1'}}}}]}"));
  }

  @Test
  void transactGetOmitsItemWithEmptyProjection() {
    server.ok("PutItem", "{'TableName':'tab','Item':{'h':{'S':'a'}}}");
    String get = "'Key':{'h':{'S':'a'}},'ProjectionExpression':'v'";
    assertEquals(
        "{'Responses':[{}],'ConsumedCapacity':[{'TableName':'tab','CapacityUnits':2.0,'ReadCapacityUnits':2.0}]}",
        server.ok(
            "TransactGetItems",
            "{'TransactItems':[{'Get':{'TableName':'tab',"
                + get
                + "}}],'ReturnConsumedCapacity':'TOTAL'}"));
    assertEquals("{'Item':{}}", server.ok("GetItem", "{'TableName':'tab'," + get + "}"));
  }

  @Test
  void reportsCancellationReasonsInOrder() {
    server.ok("PutItem", "{'TableName':'tab','Item':{'h':{'S':'a'},'v':{'S':'text'}}}");
    Client.Reply response =
        server.send(
            "TransactWriteItems",
            "{'TransactItems':["
                + "{'Put':{'TableName':'tab','Item':{'h':{'S':'new'}}}},"
                + "{'Put':{'TableName':'tab','Item':{'h':{'S':'a'}},"
                + "'ConditionExpression':'attribute_not_exists(h)',"
                + "'ReturnValuesOnConditionCheckFailure':'ALL_OLD'}},"
                + "{'ConditionCheck':{'TableName':'tab','Key':{'h':{'S':'b'}},"
                + "'ConditionExpression':'attribute_exists(h)'}}]}");
    assertEquals(400, response.status());
    assertEquals("TransactionCanceledException", response.type());
    assertEquals(
        "Transaction cancelled, please refer cancellation reasons for specific reasons"
            + " [None, ConditionalCheckFailed, ConditionalCheckFailed]",
        response.message());
    assertTrue(
        response
            .text()
            .replace('"', '\'')
            .endsWith(
                "'CancellationReasons':[{'Code':'None'},"
                    + "{'Code':'ConditionalCheckFailed','Item':{'h':{'S':'a'},'v':{'S':'text'}},"
                    + "'Message':'The conditional request failed'},"
                    + "{'Code':'ConditionalCheckFailed',"
                    + "'Message':'The conditional request failed'}]}"),
        response.text());
    assertEquals("{}", get("new"));
    assertEquals(
        "ValidationException: Transaction request cannot include multiple operations on one item",
        server.fails(
            "TransactWriteItems",
            "{'TransactItems':[{'Put':{'TableName':'tab','Item':{'h':{'S':'new'}}}},"
                + "{'Delete':{'TableName':'tab','Key':{'h':{'S':'new'}}}}]}"));
    assertEquals(
        "TransactionCanceledException: Transaction cancelled, please refer cancellation reasons for"
            + " specific reasons [None, ValidationError]",
        server.fails(
            "TransactWriteItems",
            "{'TransactItems':[{'Put':{'TableName':'tab','Item':{'h':{'S':'new'}}}},{'Update':{'TableName':'tab','Key':{'h':{'S':'a'}},'UpdateExpression':'ADD"
                + " v :o','ExpressionAttributeValues':{':o':{'N':'1'}}}}]}"));
  }

  @Test
  void deduplicatesByTokenForTenMinutes() {
    String add =
        "{'ClientRequestToken':'tok','TransactItems':[{'Update':{'TableName':'tab',"
            + "'Key':{'h':{'S':'a'}},'UpdateExpression':'ADD v :o',"
            + "'ExpressionAttributeValues':{':o':{'N':'%s'}}}}],'ReturnConsumedCapacity':'TOTAL'}";
    assertEquals(
        "{'ConsumedCapacity':[{'TableName':'tab','CapacityUnits':2.0,'WriteCapacityUnits':2.0}]}",
        server.ok("TransactWriteItems", add.formatted("1")));
    assertEquals(
        "{'ConsumedCapacity':[{'TableName':'tab','CapacityUnits':2.0,'ReadCapacityUnits':2.0}]}",
        server.ok("TransactWriteItems", add.formatted("1.0")));
    assertEquals("{'Item':{'h':{'S':'a'},'v':{'N':'1'}}}", get("a"));
    assertTrue(
        server
            .fails("TransactWriteItems", add.formatted("2"))
            .startsWith("IdempotentParameterMismatchException: "));
    now.set(now.get().plus(Duration.ofMinutes(10)));
    server.ok("TransactWriteItems", add.formatted("2"));
    assertEquals("{'Item':{'h':{'S':'a'},'v':{'N':'3'}}}", get("a"));
  }

  @Test
  void chargesAReplayForTheItemThatWasDeleted() {
    server.ok(
        "PutItem",
        "{'TableName':'tab','Item':{'h':{'S':'a'},'v':{'S':'%s'}}}".formatted("x".repeat(9000)));
    String delete =
        "{'ClientRequestToken':'tok','ReturnConsumedCapacity':'TOTAL',"
            + "'TransactItems':[{'Delete':{'TableName':'tab','Key':{'h':{'S':'a'}}}}]}";
    server.ok("TransactWriteItems", delete);
    assertEquals(
        "{'ConsumedCapacity':[{'TableName':'tab','CapacityUnits':6.0,'ReadCapacityUnits':6.0}]}",
        server.ok("TransactWriteItems", delete));
  }

  @Test
  void selectInTransactionKeepsTheMapsAroundANestedAttribute() {
    server.ok(
        "PutItem",
        "{'TableName':'tab','Item':{'h':{'S':'a'},'addr':{'M':{'city':{'S':'Oslo'},'zip':{'N':'1'}}}}}");
    assertEquals(
        "{'Responses':[{'Item':{'addr':{'M':{'city':{'S':'Oslo'}}}}}]}",
        server.ok(
            "ExecuteTransaction",
            "{'TransactStatements':[{'Statement':'SELECT addr.city FROM tab WHERE h = ?',"
                + "'Parameters':[{'S':'a'}]}]}"));
  }

  @Test
  void sweepsExpiredTokens() {
    String put =
        "{'ClientRequestToken':'%s','TransactItems':[{'Put':{'TableName':'tab',"
            + "'Item':{'h':{'S':'a'}}}}]}";
    server.ok("TransactWriteItems", put.formatted("one"));
    now.set(now.get().plus(Duration.ofMinutes(9)));
    server.ok("TransactWriteItems", put.formatted("two"));
    server.engine().tokenSweeper().sweep();
    assertEquals(2, tokens());
    now.set(now.get().plus(Duration.ofMinutes(1)));
    server.engine().tokenSweeper().sweep();
    assertEquals(1, tokens());
    now.set(now.get().plus(Duration.ofMinutes(9)));
    server.engine().tokenSweeper().sweep();
    assertEquals(0, tokens());
  }

  private long tokens() {
    return server
        .storage
        .measure(
            server.tables.cached("000000000000", "tab").at(),
            io.stillpoint.api.storage.Spaces.TOKENS,
            io.stillpoint.api.storage.Deadline.after(Duration.ofSeconds(1)))
        .entries();
  }

  @Test
  void rejectsTransactionAcrossInstances() {
    Sqlite other = Sqlite.inMemory();
    server.addInstance("other", other.storage(), 64);
    server.create("other", other.storage(), "far", false);
    assertEquals(
        "ValidationException: A transaction's tables must be on one backend instance, "
            + "but 'tab' is on 'local', 'far' is on 'other'. Nothing was written.",
        server.fails(
            "TransactWriteItems",
            "{'TransactItems':[{'Put':{'TableName':'tab','Item':{'h':{'S':'a'}}}},"
                + "{'Put':{'TableName':'far','Item':{'h':{'S':'a'}}}}]}"));
    assertEquals("{}", get("a"));
    other.close();
  }

  @Test
  void leavesItemsOfUnavailableInstanceUnprocessed() {
    Sqlite other = Sqlite.inMemory();
    server.addInstance("other", other.storage(), 64);
    server.create("other", other.storage(), "far", false);
    server.backends.services().removeStorage(other.storage());
    String put = "[{'PutRequest':{'Item':{'h':{'S':'a'}}}}]";
    assertEquals(
        "{'UnprocessedItems':{'far':" + put + "}}",
        server.ok("BatchWriteItem", "{'RequestItems':{'tab':" + put + ",'far':" + put + "}}"));
    String keys = "{'Keys':[{'h':{'S':'a'}}]}";
    assertEquals(
        "{'Responses':{'tab':[{'h':{'S':'a'}}],'far':[]},'UnprocessedKeys':{'far':" + keys + "}}",
        server.ok("BatchGetItem", "{'RequestItems':{'tab':" + keys + ",'far':" + keys + "}}"));
    other.close();
  }

  @Test
  @Tag("DDB-9")
  void rejectsTransactionOverFourMegabytes() {
    String big = "x".repeat(390 * 1024);
    String puts =
        IntStream.range(0, 11)
            .mapToObj(i ->
                "{'Put':{'TableName':'tab','Item':{'h':{'S':'"
                    + i
                    + "'},'p':{'S':'"
                    + big
                    + "'}}}}")
            .collect(Collectors.joining(","));
    assertEquals(
        "ValidationException: Transaction payload size cannot exceed 4MB. Payload Size: 4392994",
        server.fails("TransactWriteItems", "{'TransactItems':[" + puts + "]}"));
    assertEquals("{}", get("0"));

    // The limit applies to the bytes sent or read, not to the stored items that are updated.
    for (int i = 0; i < 11; i++) {
      server.ok(
          "PutItem", "{'TableName':'tab','Item':{'h':{'S':'" + i + "'},'p':{'S':'" + big + "'}}}");
    }
    server.ok(
        "TransactWriteItems",
        transactionOf(
            "'Update':{'TableName':'tab','Key':{'h':{'S':'%d'}},'UpdateExpression':'ADD v :o',"
                + "'ExpressionAttributeValues':{':o':{'N':'1'}}}"));
    String gets = transactionOf("'Get':{'TableName':'tab','Key':{'h':{'S':'%d'}}}");
    assertEquals(
        "ValidationException: Payload in response is too large.",
        server.fails("TransactGetItems", gets));
  }

  /** Builds a transaction with one action for each of eleven items. */
  private static String transactionOf(String action) {
    return IntStream.range(0, 11)
        .mapToObj(i -> "{" + action.formatted(i) + "}")
        .collect(Collectors.joining(",", "{'TransactItems':[", "]}"));
  }

  @Test
  @Tag("DDB-9")
  void reportsOnlyFirstInvalidAction() {
    String prefix =
        "TransactionCanceledException: Transaction cancelled, please refer cancellation reasons for"
            + " specific reasons ";
    assertEquals(
        prefix + "[None, ValidationError, None, None]",
        server.fails(
            "TransactWriteItems",
            "{'TransactItems':[{'Put':{'TableName':'tab','Item':{'h':{'S':'a'}}}},"
                + "{'Put':{'TableName':'tab','Item':{'h':{'N':'7'}}}},"
                + "{'Put':{'TableName':'tab','Item':{'h':{'N':'8'}}}},"
                + "{'ConditionCheck':{'TableName':'tab','Key':{'h':{'S':'b'}},"
                + "'ConditionExpression':'attribute_exists(h)'}}]}"));
    assertEquals(
        prefix + "[ValidationError, None]",
        server.fails(
            "TransactGetItems",
            "{'TransactItems':[{'Get':{'TableName':'tab','Key':{'h':{'N':'7'}}}},"
                + "{'Get':{'TableName':'tab','Key':{'h':{'N':'8'}}}}]}"));
  }

  @Test
  void repeatsAttributesToGetForUnprocessedKeys() {
    server.create("large", false);
    List<String> keys = new ArrayList<>();
    for (int i = 0; i < 43; i++) {
      keys.add("{'h':{'S':'%d'}}".formatted(i));
      server.ok(
          "PutItem",
          "{'TableName':'large','Item':{'h':{'S':'%d'},'v':{'S':'%s'}}}"
              .formatted(i, "x".repeat(400_000)));
    }
    String response =
        server.ok(
            "BatchGetItem",
            "{'RequestItems':{'large':{'AttributesToGet':['h'],'Keys':" + keys + "}}}");
    assertTrue(response.endsWith("{'h':{'S':'42'}}],'AttributesToGet':['h']}}}"), response);
  }
}
