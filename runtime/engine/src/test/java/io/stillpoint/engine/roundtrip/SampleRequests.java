package io.stillpoint.engine.roundtrip;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.engine.dynamodb.dispatch.Client;
import io.stillpoint.engine.silence.Eventually;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The requests whose round trips are counted. In a body, FRESH stands for a new value. */
final class SampleRequests {
  /**
   * One row of the documented table.
   *
   * @param body prepares the tables for the request, and returns its body
   */
  record Sample(String name, Function<Client, String> body) {
    String operation() {
      return name.split(",", -1)[0];
    }
  }

  private static final String PLAIN = "Plain";
  private static final String PRODUCTION = "Orders";
  private static final List<String> ONE = List.of(PRODUCTION);
  private static final List<String> THREE = List.of(PRODUCTION, "Customers", "Invoices");

  private static final String NAME = "'TableName':'TABLE'";
  private static final String KEY = "{'h':{'S':'ITEM'}}";
  private static final String ITEM =
      "'Item':{'h':{'S':'ITEM'},'a':{'S':'FRESH'},'b':{'S':'b'},'expires':{'N':'9000000000'}}";
  private static final String BY_KEY = NAME + ",'Key':" + KEY;
  private static final String PUT = NAME + "," + ITEM;
  private static final String UPDATE =
      BY_KEY
          + ",'UpdateExpression':'SET a = :a','ConditionExpression':'a <> :a',"
          + "'ExpressionAttributeValues':{':a':{'S':'FRESH'}}";
  private static final String QUERY =
      NAME + ",'KeyConditionExpression':'h = :h','ExpressionAttributeValues':{':h':{'S':'ITEM'}}";
  private static final String INDEX_QUERY =
      NAME
          + ",'IndexName':'by_b','KeyConditionExpression':'b = :b',"
          + "'ExpressionAttributeValues':{':b':{'S':'b'}}";
  private static final String SELECT =
      "'Statement':'SELECT * FROM TABLE WHERE h = ?','Parameters':[{'S':'ITEM'}]";
  private static final String SELECT_IN =
      "'Statement':'SELECT * FROM TABLE WHERE h IN [?,?,?]',"
          + "'Parameters':[{'S':'0'},{'S':'1'},{'S':'2'}]";
  private static final String SET =
      "'Statement':'UPDATE TABLE SET a = ? WHERE h = ?','Parameters':[{'S':'FRESH'},{'S':'ITEM'}]";
  private static final String TOKEN = "'ClientRequestToken':'FRESH',";

  static final List<Sample> ALL =
      List.of(
          single("GetItem", PRODUCTION, BY_KEY),
          single("GetItem, consistent", PRODUCTION, BY_KEY + ",'ConsistentRead':true"),
          single("Query", PRODUCTION, QUERY),
          single("Query, global index", PRODUCTION, INDEX_QUERY),
          single("Scan", PRODUCTION, NAME),
          single("PutItem, plain table", PLAIN, PUT),
          single("PutItem", PRODUCTION, PUT),
          single("UpdateItem, plain table", PLAIN, UPDATE),
          single("UpdateItem", PRODUCTION, UPDATE),
          delete("DeleteItem, plain table", PLAIN),
          delete("DeleteItem", PRODUCTION),
          of("BatchGetItem, 24 items", batchGet(ONE)),
          of("BatchGetItem, 24 items of three tables", batchGet(THREE)),
          of("BatchWriteItem, 24 items of a plain table", batchWrite(List.of(PLAIN))),
          of("BatchWriteItem, 24 items", batchWrite(ONE)),
          of("BatchWriteItem, 24 items of three tables", batchWrite(THREE)),
          of("TransactGetItems, 3 items", actions("Get", BY_KEY, ONE)),
          of("TransactGetItems, 3 items of three tables", actions("Get", BY_KEY, THREE)),
          of("TransactWriteItems, 3 items", TOKEN + actions("Update", UPDATE, ONE)),
          of(
              "TransactWriteItems, 3 items of three tables",
              TOKEN + actions("Update", UPDATE, THREE)),
          single("ExecuteStatement, SELECT", PRODUCTION, SELECT),
          single("ExecuteStatement, SELECT of three partitions", PRODUCTION, SELECT_IN),
          single("ExecuteStatement, UPDATE", PRODUCTION, SET),
          of(
              "BatchExecuteStatement, 3 SELECTs of three tables",
              array("Statements", SELECT, THREE, 3)),
          of(
              "BatchExecuteStatement, 3 UPDATEs of three tables",
              array("Statements", SET, THREE, 3)),
          of("BatchExecuteStatement, 24 SELECTs", array("Statements", SELECT, ONE, 24)),
          of("BatchExecuteStatement, 24 UPDATEs", array("Statements", SET, ONE, 24)),
          of("ExecuteTransaction, 3 UPDATEs", TOKEN + array("TransactStatements", SET, ONE, 3)),
          new Sample("GetRecords, no records", SampleRequests::latestRecords),
          new Sample("GetRecords, records in the log", SampleRequests::sequencedRecords),
          new Sample("GetRecords, records not yet sequenced", SampleRequests::pendingRecords),
          single("DescribeTable", PRODUCTION, NAME));

  private SampleRequests() {}

  private static Sample of(String name, String members) {
    return new Sample(name, client -> body(members));
  }

  private static Sample single(String name, String table, String members) {
    return of(name, on(table, members.replace("ITEM", "0")));
  }

  private static Sample delete(String name, String table) {
    return new Sample(
        name,
        client -> {
          String item = UUID.randomUUID().toString();
          client.ok("PutItem", body(on(table, PUT.replace("ITEM", item))));
          return body(on(table, BY_KEY.replace("ITEM", item)));
        });
  }

  private static String body(String members) {
    return "{" + members.replace("FRESH", UUID.randomUUID().toString()) + "}";
  }

  private static String on(String table, String template) {
    return template.replace("TABLE", table);
  }

  private static String perTable(List<String> tables, String template) {
    return tables.stream().map(table -> on(table, template)).collect(Collectors.joining(","));
  }

  private static String perItem(int items, String template) {
    return IntStream.range(0, items)
        .mapToObj(item -> template.replace("ITEM", Integer.toString(item)))
        .collect(Collectors.joining(","));
  }

  private static String batchGet(List<String> tables) {
    String keys = perItem(24 / tables.size(), KEY);
    return "'RequestItems':{" + perTable(tables, "'TABLE':{'Keys':[" + keys + "]}") + "}";
  }

  private static String batchWrite(List<String> tables) {
    String puts = perItem(24 / tables.size(), "{'PutRequest':{" + ITEM + "}}");
    return "'RequestItems':{" + perTable(tables, "'TABLE':[" + puts + "]") + "}";
  }

  private static String actions(String action, String members, List<String> tables) {
    return array("TransactItems", "'" + action + "':{" + members + "}", tables, 3);
  }

  private static String array(String name, String members, List<String> tables, int items) {
    String ofTable = perItem(items / tables.size(), "{" + members + "}");
    return "'" + name + "':[" + perTable(tables, ofTable) + "]";
  }

  private static String latestRecords(Client client) {
    String table = client.ok("DescribeTable", body(on(PRODUCTION, NAME)));
    String stream = member("StreamArn", table.replace("LatestStreamArn", "StreamArn"));
    String shard = member("ShardId", client.ok("DescribeStream", body(stream)));
    return client.ok(
        "GetShardIterator", body(stream + "," + shard + ",'ShardIteratorType':'LATEST'"));
  }

  private static String pendingRecords(Client client) {
    String request = latestRecords(client);
    fill(client, PRODUCTION);
    return request;
  }

  private static String sequencedRecords(Client client) {
    String request = pendingRecords(client);
    assertTrue(client.ok("GetRecords", request).contains("MODIFY"));
    return request;
  }

  private static String member(String name, String json) {
    Matcher member = Pattern.compile("'" + name + "':'[^']+'").matcher(json);
    assertTrue(member.find(), json);
    return member.group();
  }

  static void createTables(Client client) {
    String attribute = "{'AttributeName':'%s','AttributeType':'S'}";
    String schema = "'KeySchema':[{'AttributeName':'%1$s','KeyType':'HASH'}]";
    String index = "{'IndexName':'by_%1$s'," + schema + ",'Projection':{'ProjectionType':'ALL'}}";
    String common = NAME + ",'BillingMode':'PAY_PER_REQUEST'," + schema.formatted("h");
    create(client, PLAIN, common + ",'AttributeDefinitions':[" + attribute.formatted("h") + "]");
    String production =
        String.join(
            ",",
            common,
            "'AttributeDefinitions':[%s,%s,%s]"
                .formatted(
                    attribute.formatted("h"), attribute.formatted("a"), attribute.formatted("b")),
            "'GlobalSecondaryIndexes':[%s,%s]"
                .formatted(index.formatted("a"), index.formatted("b")),
            "'StreamSpecification':{'StreamEnabled':true,'StreamViewType':'NEW_AND_OLD_IMAGES'}");
    THREE.forEach(table -> create(client, table, production));
    THREE.forEach(table -> enableExpiry(client, table));
    THREE.forEach(table -> Eventually.run("the items must be written", () -> fill(client, table)));
  }

  private static void create(Client client, String table, String members) {
    Eventually.run(
        table + " must become active",
        () -> {
          String reply = client.send("CreateTable", body(on(table, members))).text();
          String description = client.send("DescribeTable", body(on(table, NAME))).text();
          assertTrue(description.contains("\"TableStatus\":\"ACTIVE\""), reply);
        });
  }

  private static void enableExpiry(Client client, String table) {
    String members = NAME + ",'TimeToLiveSpecification':{'Enabled':true,'AttributeName':'expires'}";
    Eventually.run(
        "TTL must be enabled",
        () -> {
          String reply = client.send("UpdateTimeToLive", body(on(table, members))).text();
          assertTrue(
              client.ok("DescribeTimeToLive", body(on(table, NAME))).contains("ENABLED"), reply);
        });
  }

  private static void fill(Client client, String table) {
    assertFalse(
        client.ok("BatchWriteItem", body(batchWrite(List.of(table)))).contains("PutRequest"));
  }
}
