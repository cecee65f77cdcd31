package io.stillpoint.engine.dynamodb.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.format.table.IndexDefinition.Kind;
import io.stillpoint.format.table.Projection;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests PutItem, GetItem, UpdateItem and DeleteItem through the request handler. */
@Tag("DDB-2")
class ItemOperationsTest {
  private Sqlite sqlite;
  private Server server;

  @BeforeEach
  void start() {
    sqlite = Sqlite.inMemory();
    server = new Server(sqlite.storage());
    server.create("plain", false);
    server.create(
        "indexed",
        true,
        Server.index("byG", Kind.GLOBAL, 16, Server.s("g"), null, Projection.Type.KEYS_ONLY),
        Server.index(
            "byL", Kind.LOCAL, 17, Server.s("h"), Server.s("l"), Projection.Type.INCLUDE, "x"));
  }

  @AfterEach
  void stop() {
    server.close();
    sqlite.close();
  }

  @Test
  @Tag("DDB-9")
  void rejectsInvalidIndexKeys() {
    server.create(
        "named",
        false,
        Server.index("later", Kind.GLOBAL, 16, Server.s("g"), null, Projection.Type.KEYS_ONLY),
        Server.index("first", Kind.GLOBAL, 17, Server.s("g"), null, Projection.Type.KEYS_ONLY));
    String update =
        "{'TableName':'named','Key':{'h':{'S':'a'}},'UpdateExpression':'SET g = :g',"
            + "'ExpressionAttributeValues':{':g':%s}}";
    String put = "{'TableName':'named','Item':{'h':{'S':'a'},'g':%s}}";
    String type =
        "ValidationException: One or more parameter values were invalid: Type mismatch for Index"
            + " Key g Expected: S Actual: N IndexName: first";
    assertEquals(type, server.fails("PutItem", put.formatted("{'N':'1'}")));
    assertEquals(type, server.fails("UpdateItem", update.formatted("{'N':'1'}")));
    String invalid = "ValidationException: One or more parameter values are not valid. ";
    String byPut =
        invalid
            + "A value specified for a secondary index key is not supported. The AttributeValue for"
            + " a key attribute cannot contain an empty string value. IndexName: first, IndexKey:"
            + " g";
    String byUpdate =
        invalid
            + "The update expression attempted to update a secondary index key to a value that is"
            + " not supported. The AttributeValue for a key attribute cannot contain an empty"
            + " string value.";
    assertEquals(byPut, server.fails("PutItem", put.formatted("{'S':''}")));
    assertEquals(byUpdate, server.fails("UpdateItem", update.formatted("{'S':''}")));
    // In a transaction, an empty key is a validation error rather than a cancellation reason.
    String transaction = "{'TransactItems':[{'%s':%s}]}";
    assertEquals(
        byPut,
        server.fails(
            "TransactWriteItems", transaction.formatted("Put", put.formatted("{'S':''}"))));
    assertEquals(
        byUpdate,
        server.fails(
            "TransactWriteItems", transaction.formatted("Update", update.formatted("{'S':''}"))));
    assertEquals("{}", server.ok("GetItem", "{'TableName':'named','Key':{'h':{'S':'a'}}}"));
  }

  @Test
  @Tag("DDB-9")
  void countsLocalIndexEntriesTowardItemSize() {
    String item = "'h':{'S':'a'},'r':{'N':'1'},'l':{'S':'l'},'%s':{'S':'%s'}";
    // The index projects the whole item, so 7 key bytes, the name x and its value count twice.
    String half = "v".repeat(200 * 1024 - 8);
    String put = "{'TableName':'indexed','Item':{" + item + "}}";
    String error = "ValidationException: Item size has exceeded the maximum allowed size";
    server.ok("PutItem", put.formatted("x", half));
    assertEquals(error, server.fails("PutItem", put.formatted("x", half + "v")));
    assertEquals(
        error,
        server.fails(
            "BatchWriteItem",
            "{'RequestItems':{'indexed':[{'PutRequest':{'Item':{"
                + item.formatted("x", half + "v")
                + "}}}]}}"));
    assertEquals(
        "ValidationException: Item size to update has exceeded the maximum allowed size",
        server.fails(
            "UpdateItem",
            "{'TableName':'indexed','Key':{'h':{'S':'a'},'r':{'N':'1'}},"
                + "'UpdateExpression':'SET x = :x','ExpressionAttributeValues':{':x':{'S':'"
                + half
                + "v'}}}"));
    server.ok("PutItem", put.formatted("y", half + half));
  }

  @Test
  void returnsItemsInCanonicalForm() {
    assertEquals(
        "{}",
        server.ok(
            "PutItem",
            "{'TableName':'plain','Item':{'h':{'S':'a'},'n':{'N':'1.50e2'},'z':{'NULL':true}}}"));
    assertEquals(
        "{'Item':{'h':{'S':'a'},'n':{'N':'150'},'z':{'NULL':true}}}",
        server.ok("GetItem", "{'TableName':'plain','Key':{'h':{'S':'a'}}}"));
    assertEquals(
        "{'Item':{'n':{'N':'150'}}}",
        server.ok(
            "GetItem",
            "{'TableName':'plain','Key':{'h':{'S':'a'}},'ProjectionExpression':'n, q'}"));
    assertEquals(
        "{'Item':{}}",
        server.ok(
            "GetItem", "{'TableName':'plain','Key':{'h':{'S':'a'}},'ProjectionExpression':'q'}"));
    assertEquals("{}", server.ok("GetItem", "{'TableName':'plain','Key':{'h':{'S':'b'}}}"));
  }

  @Test
  void updateCreatesMissingItem() {
    assertEquals(
        "{'Attributes':{'h':{'S':'new'}}}",
        server.ok(
            "UpdateItem",
            "{'TableName':'plain','Key':{'h':{'S':'new'}},'ReturnValues':'ALL_NEW'}"));
    assertEquals(
        "{}",
        server.ok(
            "UpdateItem",
            "{'TableName':'plain','Key':{'h':{'S':'none'}},'UpdateExpression':'REMOVE q',"
                + "'ReturnValues':'ALL_NEW'}"));
    assertEquals("{}", server.ok("GetItem", "{'TableName':'plain','Key':{'h':{'S':'none'}}}"));
  }

  @Test
  void reportsConsumedCapacity() {
    String put =
        "{'TableName':'indexed','Item':{'h':{'S':'a'},'r':{'N':'1'},'g':{'S':'g%d'},'x':{'S':'%s'}},"
            + "'ReturnConsumedCapacity':'INDEXES'}";
    assertEquals(
        "{'ConsumedCapacity':{'TableName':'indexed','CapacityUnits':3.0,"
            + "'Table':{'CapacityUnits':2.0},"
            + "'GlobalSecondaryIndexes':{'byG':{'CapacityUnits':1.0}}}}",
        server.ok("PutItem", put.formatted(1, "x".repeat(1500))));
    assertEquals(
        "{'ConsumedCapacity':{'TableName':'indexed','CapacityUnits':4.0,"
            + "'Table':{'CapacityUnits':2.0},"
            + "'GlobalSecondaryIndexes':{'byG':{'CapacityUnits':2.0}}}}",
        server.ok("PutItem", put.formatted(2, "")));
    assertEquals(
        "{'ConsumedCapacity':{'TableName':'indexed','CapacityUnits':1.0,"
            + "'Table':{'CapacityUnits':1.0}}}",
        server.ok("PutItem", put.formatted(2, "")));
    assertEquals(
        "{'ConsumedCapacity':{'TableName':'plain','CapacityUnits':0.5}}",
        server.ok(
            "GetItem",
            "{'TableName':'plain','Key':{'h':{'S':'no'}},'ReturnConsumedCapacity':'TOTAL'}"));
  }

  @Test
  void reportsCollectionMetricsOnlyWithLocalIndex() {
    assertEquals(
        "{'ItemCollectionMetrics':{'ItemCollectionKey':{'h':{'S':'a'}},"
            + "'SizeEstimateRangeGB':[0.0,1.0]}}",
        server.ok(
            "PutItem",
            "{'TableName':'indexed','Item':{'h':{'S':'a'},'r':{'N':'1'}},"
                + "'ReturnItemCollectionMetrics':'SIZE'}"));
    assertEquals(
        "{}",
        server.ok(
            "PutItem",
            "{'TableName':'plain','Item':{'h':{'S':'a'}},'ReturnItemCollectionMetrics':'SIZE'}"));
  }

  @Test
  @Tag("DDB-9")
  void rejectsUpdateBeyondSizeOrDepthLimit() {
    String half = "x".repeat(250 * 1024);
    server.ok("PutItem", "{'TableName':'plain','Item':{'h':{'S':'a'},'p':{'S':'" + half + "'}}}");
    String set =
        "{'TableName':'plain','Key':{'h':{'S':'a'}},'UpdateExpression':'SET q = :q',"
            + "'ExpressionAttributeValues':{':q':%s}}";
    assertEquals(
        "ValidationException: Item size to update has exceeded the maximum allowed size",
        server.fails("UpdateItem", set.formatted("{'S':'" + half + "'}")));
    // The size of the SET operand is checked before the condition, even though p keeps its value.
    String kept =
        "{'TableName':'plain','Key':{'h':{'S':'a'}},'UpdateExpression':'SET p = if_not_exists(p,"
            + " :p)','ConditionExpression':'attribute_exists(h)',"
            + "'ExpressionAttributeValues':{':p':{'S':'%s'}}}";
    String largest = "x".repeat(400 * 1024 - 1);
    server.ok("UpdateItem", kept.formatted(largest));
    assertEquals(
        "ValidationException: Item size to update has exceeded the maximum allowed size",
        server.fails(
            "UpdateItem", kept.replace("exists(h)", "exists(nope)").formatted(largest + "x")));
    server.ok("UpdateItem", set.formatted("{'M':{}}"));
    String deep = "{'L':[".repeat(32) + "]}".repeat(32);
    server.ok("UpdateItem", set.replace("SET q", "SET w").formatted(deep));
    assertEquals(
        "ValidationException: Nesting Levels have exceeded supported limits",
        server.fails("UpdateItem", set.replace("SET q", "SET q.d").formatted(deep)));
    // A value may have one level more than an item, as long as it is only compared.
    String deeper = "{'L':[" + deep + "]}";
    assertEquals(
        "ValidationException: Nesting Levels have exceeded supported limits",
        server.fails("UpdateItem", set.formatted(deeper)));
    server.ok(
        "UpdateItem",
        set.replace("SET q = :q", "REMOVE w','ConditionExpression':'w <> :q").formatted(deeper));
  }
}
