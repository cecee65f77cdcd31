package io.stillpoint.engine.dynamodb.dispatch;

import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.ALLOW_ALL;
import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.RED;
import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.TABLES;
import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.assertAllowed;
import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.assertDenied;
import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.conditional;
import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.principal;
import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.statement;
import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.tagging;
import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.dynamodb.Access;
import io.stillpoint.engine.dynamodb.Call;
import io.stillpoint.engine.dynamodb.authorization.AccessDeniedException;
import io.stillpoint.engine.dynamodb.authorization.Authorization;
import io.stillpoint.engine.dynamodb.authorization.Authorizer;
import io.stillpoint.engine.dynamodb.authorization.DefinitionFinder;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.engine.table.lifecycle.TestEngine;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.engine.time.RequestTimer;
import io.stillpoint.protocol.memory.MemoryBudget;
import io.stillpoint.protocol.model.TableRef;
import io.stillpoint.protocol.model.TableRequest;
import io.stillpoint.support.concurrent.Stages;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests decisions on a server whose cached definition another server has made stale. */
@Tag("IAM-2")
class RevisionBindingTest {
  private static final String ARN = TABLES + "Far";
  private static final String NAME = "{'TableName':'Far'}";
  private static final String KEY = "{'TableName':'Far','Key':{'h':{'S':'a'}}}";
  private static final String SELECT =
      "{'Statement':'SELECT * FROM Far WHERE h = ?','Parameters':[{'S':'a'}]}";
  private static final String DELETE = SELECT.replace("SELECT *", "DELETE");
  private static final String PUTS = "[{'PutRequest':{'Item':{'h':{'S':'a'}}}}]";

  private final TestBackend home = TestBackend.inMemory();
  private final TestBackend far = TestBackend.inMemory();
  private final ApiServer server = new ApiServer(home, home.coordination(), far.storage());
  private final ApiServer other = new ApiServer(home, home.coordination(), far.storage());
  private final Client red = with(server.client, conditional("Allow", RED));

  @BeforeEach
  void createTable() {
    other.create("Far");
    other.awaitActive("Far");
    tag(ARN, "red");
  }

  @AfterEach
  void stop() {
    server.close();
    other.close();
    far.close();
    home.close();
  }

  private void tag(String arn, String team) {
    other.client.ok("TagResource", tagging(arn, team));
  }

  /** Each tag is set behind the back of a server that has cached the opposite one. */
  private void assertFollowsTag(String arn, String operation, String body) {
    tag(arn, "blue");
    server.client.ok("Scan", NAME);
    tag(arn, "red");
    assertAllowed(red, operation, body);
    server.client.ok("Scan", NAME);
    tag(arn, "blue");
    assertDenied(red, operation, body);
  }

  @Test
  void followsTagsInItemOperations() {
    List.of("GetItem", "UpdateItem", "DeleteItem")
        .forEach(operation -> assertFollowsTag(ARN, operation, KEY));
    assertFollowsTag(ARN, "PutItem", KEY.replace("Key", "Item"));
    assertFollowsTag(ARN, "Scan", NAME);
    assertFollowsTag(
        ARN,
        "Query",
        "{'TableName':'Far','KeyConditionExpression':'h = :h','ExpressionAttributeValues':{':h':{'S':'a'}}}");
    assertFollowsTag(ARN, "BatchGetItem", "{'RequestItems':{'Far':{'Keys':[{'h':{'S':'a'}}]}}}");
    assertFollowsTag(ARN, "BatchWriteItem", "{'RequestItems':{'Far':" + PUTS + "}}");
    assertFollowsTag(ARN, "TransactGetItems", "{'TransactItems':[{'Get':" + KEY + "}]}");
    assertFollowsTag(ARN, "TransactWriteItems", "{'TransactItems':[{'Delete':" + KEY + "}]}");
    assertFollowsTag(ARN, "ExecuteStatement", "{'Statement':'SELECT * FROM Far'}");
    for (String statement : List.of(SELECT, DELETE)) {
      assertFollowsTag(ARN, "ExecuteStatement", statement);
      assertFollowsTag(ARN, "BatchExecuteStatement", "{'Statements':[" + statement + "]}");
      assertFollowsTag(ARN, "ExecuteTransaction", "{'TransactStatements':[" + statement + "]}");
    }
  }

  @Test
  void followsTagsInVectorSearch() {
    deleteTable();
    recreate(
        "h",
        ",'VectorIndexes':[{'IndexName':'near','VectorAttribute':{'AttributeName':'v'},'Dimensions':1,'DistanceFunction':'EUCLIDEAN','Projection':{'ProjectionType':'ALL'}}]");
    assertFollowsTag(
        ARN,
        "SearchVectors",
        "{'TableName':'Far','IndexName':'near','TopK':1,'SearchVector':[{'N':'1'}]}");
  }

  @Test
  void followsTagsInTableOperations() {
    assertFollowsTag(ARN, "DescribeTable", NAME);
    assertFollowsTag(ARN, "DescribeTimeToLive", NAME);
    assertFollowsTag(ARN, "ListTagsOfResource", "{'ResourceArn':'" + ARN + "'}");
    assertFollowsTag(ARN, "TagResource", tagging(ARN, "red"));
    assertDenied(red, "DeleteTable", NAME);
  }

  @Test
  void deniesChangeThatLosesRaceWithNewTag() {
    AtomicBoolean first = new AtomicBoolean(true);
    StorageEngine racing =
        ApiServer.intercept(
            StorageEngine.class,
            far.storage(),
            (method, arguments) -> {
              if (method.equals("alter") && first.getAndSet(false)) {
                tag(ARN, "blue");
              }
            });
    try (ApiServer slow = new ApiServer(home, home.coordination(), racing)) {
      assertDenied(
          with(slow.client, conditional("Allow", RED)),
          "UpdateTable",
          "{'TableName':'Far','DeletionProtectionEnabled':true}");
    }
  }

  @Test
  void followsStreamsOwnTags() {
    String stream = enableStream();
    String describe = "{'StreamArn':'" + stream + "'}";
    assertDenied(red, "DescribeStream", describe);
    assertFollowsTag(stream, "DescribeStream", describe);
    assertFollowsTag(stream, "GetShardIterator", iteratorRequest(stream));
    assertFollowsTag(
        stream, "GetRecords", other.client.ok("GetShardIterator", iteratorRequest(stream)));
  }

  @Test
  void followsTagsOfDeletedTablesStream() {
    assertFollowsStreamAfter(this::deleteTable);
  }

  @Test
  void followsTagsOfStreamDuringDeletion() {
    assertFollowsStreamAfter(() -> {
      Map<String, Object> slow = TestEngine.properties("far");
      slow.put(BackendProperties.CONTROL_PLANE_DELAY, 60_000L);
      other.engine.backends.services().updateStorage(far.storage(), slow);
      other.client.ok("DeleteTable", NAME);
    });
  }

  /** Runs the deletion after a request has been allowed, and before it reads the stream. */
  private void assertFollowsStreamAfter(Runnable deletion) {
    String stream = enableStream();
    String request = iteratorRequest(stream);
    tag(stream, "red");
    server.client.ok("Scan", NAME);
    Caller caller =
        new Caller(Caller.DEFAULT_ACCOUNT, "host", principal("app", conditional("Allow", RED)));
    Call call =
        server
            .engine
            .operations
            .streams()
            .byName()
            .get("GetShardIterator")
            .parse(caller, TestEngine.parse(request.replace("'", "\"")));
    Authorization allowed = authorizer().check(caller, call);
    tag(stream, "blue");
    deletion.run();

    assertNull(allowed.byLatest(), "[IAM-2/cached] needs a lookup");
    assertThrows(AccessDeniedException.class, () -> run(allowed, call), "[IAM-2/denied]");
    assertAllowed(
        with(server.client, conditional("Allow", RED.replace("red", "blue"))),
        "GetShardIterator",
        request);
  }

  @Test
  void followsKeyOfRecreatedTable() {
    Client tenant =
        with(
            server.client,
            conditional("Allow", "'ForAllValues:StringEquals':{'dynamodb:LeadingKeys':'mine'}"));
    String put = "{'TableName':'Far','Item':{'h':{'S':'mine'},'k':{'S':'theirs'}}}";
    assertAllowed(tenant, "PutItem", put);
    deleteTable();
    recreate("k", "");
    assertDenied(tenant, "PutItem", put);
  }

  /** The statement scans the cached table, and would be a query of the table that replaced it. */
  @Test
  void judgesThePlanThatRunsOnRecreatedTable() {
    Client tenant =
        with(
            server.client,
            conditional("Allow", RED),
            conditional("Allow", "'StringEquals':{'dynamodb:LeadingKeys':'mine'}"));
    String select =
        "{'Statement':'SELECT * FROM Far WHERE k = ?','Parameters':[{'S':'mine'}],'Limit':1}";
    assertAllowed(tenant, "ExecuteStatement", select);
    deleteTable();
    recreate("k", "");
    other.client.ok("PutItem", "{'TableName':'Far','Item':{'k':{'S':'theirs'}}}");
    other.client.ok("PutItem", "{'TableName':'Far','Item':{'k':{'S':'others'}}}");

    assertDenied(tenant, "ExecuteStatement", select);
    assertAllowed(tenant, "ExecuteStatement", select);
  }

  @Test
  void deniesWholeBatchBeforeAnyWrite() {
    other.create("FarToo");
    other.awaitActive("FarToo");
    other.client.ok("UpdateItem", KEY);

    assertDenied(
        red,
        "BatchWriteItem",
        "{'RequestItems':{'Far':[{'DeleteRequest':{'Key':{'h':{'S':'a'}}}}],'FarToo':"
            + PUTS
            + "}}");
    assertTrue(other.client.ok("GetItem", KEY).contains("Item"), "[IAM-2/whole]");
  }

  @Test
  void cancelsTransactionAtTheStatementThatTheGuardDenies() {
    other.create("FarToo");
    other.awaitActive("FarToo");
    tag(ARN + "Too", "red");
    String transaction =
        "{'TransactStatements':[" + DELETE.replace("Far", "FarToo") + "," + DELETE + "]}";
    assertAllowed(red, "ExecuteTransaction", transaction);
    other.client.ok("UpdateItem", KEY);
    tag(ARN, "blue");

    String reply = red.fails("ExecuteTransaction", transaction);
    assertTrue(reply.matches("TransactionCanceled.*\\[None, AccessDenied]"), reply);
    assertTrue(other.client.ok("GetItem", KEY).contains("Item"), "[IAM-2/whole]");
  }

  @Test
  void leavesWritesUnprocessedIfDeniedAfterOthersWereApplied() {
    other.create("FarToo");
    other.awaitActive("FarToo");
    tag(ARN + "Too", "red");
    String batch = "{'RequestItems':{'Far':" + PUTS + ",'FarToo':" + PUTS + "}}";
    assertAllowed(red, "BatchWriteItem", batch);
    tag(ARN, "blue");

    assertEquals(
        "{'UnprocessedItems':{'Far':" + PUTS + "}}",
        red.send("BatchWriteItem", batch).text().replace('"', '\''),
        "[IAM-2/whole]");
    assertDenied(red, "BatchWriteItem", batch);
  }

  @Test
  void treatsMissingTableAsUntagged() {
    Client notRed = with(server.client, ALLOW_ALL, conditional("Deny", RED));
    for (String operation : List.of("Scan", "DescribeTable", "DeleteTable")) {
      assertDenied(red, operation, "{'TableName':'Missing'}");
      assertEquals(
          "ResourceNotFoundException", notRed.send(operation, "{'TableName':'Missing'}").type());
    }
  }

  @Test
  void guardsTableThatAppearsAfterDecision() {
    Caller caller =
        new Caller(
            Caller.DEFAULT_ACCOUNT, "host", principal("app", ALLOW_ALL, conditional("Deny", RED)));
    TableRequest request = new TableRequest(TableRef.of("Far"));
    Call call =
        Call.control(
            Access.table("DeleteTable", request.table()),
            context -> server.engine.operations.deleteTable(request, context));
    Authorization missing = authorizer().check(caller, call);
    assertThrows(AccessDeniedException.class, () -> run(missing, call), "[IAM-2/denied]");
  }

  @Test
  void looksNothingUpForCachedTable() {
    server.client.ok("Scan", NAME);
    Caller caller =
        new Caller(Caller.DEFAULT_ACCOUNT, "host", principal("app", conditional("Allow", RED)));
    TableRef table = TableRef.of("Far");
    Call call =
        Call.of(
            List.of(table),
            () -> List.of(Access.table("GetItem", table)),
            context -> Stages.completed(Bytes.EMPTY));
    assertNull(authorizer().check(caller, call).byLatest(), "[IAM-2/cached] needs a lookup");
  }

  /** Returns an authorizer that finds no table for a blocking call, unless it is cached. */
  private Authorizer authorizer() {
    return new Authorizer(
        server.engine.tables, DefinitionFinder.NONE, server.engine.clock, () -> "us-east-1");
  }

  private static void run(Authorization authorization, Call call) {
    Deadline deadline = TestEngine.deadline();
    if (authorization.byLatest() != null) {
      authorization.byLatest().accept(deadline);
    }
    try (MemoryBudget.Reservation memory = MemoryBudget.forResponses().newReservation()) {
      Stages.await(
          call.run(
              CallContext.forRequest(
                  Caller.DEFAULT_ACCOUNT,
                  deadline,
                  authorization.guard().get(),
                  RequestTimer.OFF,
                  memory)));
    }
  }

  private void deleteTable() {
    other.client.ok("DeleteTable", NAME);
    other.engine.clock.advanceUntil(
        "the table is gone", () -> !other.engine.list("{}").contains("Far"));
  }

  private void recreate(String key, String members) {
    other.client.ok(
        "CreateTable",
        "{'TableName':'Far','AttributeDefinitions':[{'AttributeName':'%s','AttributeType':'S'}],'KeySchema':[{'AttributeName':'%s','KeyType':'HASH'}],'BillingMode':'PAY_PER_REQUEST'%s}"
            .formatted(key, key, members));
    other.awaitActive("Far");
  }

  private String enableStream() {
    other.client.ok(
        "UpdateTable",
        "{'TableName':'Far','StreamSpecification':{'StreamEnabled':true,'StreamViewType':'NEW_IMAGE'}}");
    other.awaitActive("Far");
    return member("LatestStreamArn", other.describe("Far"));
  }

  private String iteratorRequest(String stream) {
    String shard =
        member("ShardId", other.client.ok("DescribeStream", "{'StreamArn':'" + stream + "'}"));
    return "{'StreamArn':'%s','ShardId':'%s','ShardIteratorType':'TRIM_HORIZON'}"
        .formatted(stream, shard);
  }

  private static String member(String name, String json) {
    return json.replaceFirst(".*?'" + name + "':'([^']*)'.*", "$1");
  }
}
