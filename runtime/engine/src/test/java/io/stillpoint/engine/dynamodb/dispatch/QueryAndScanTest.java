package io.stillpoint.engine.dynamodb.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.format.table.IndexDefinition.Kind;
import io.stillpoint.format.table.KeySchema;
import io.stillpoint.format.table.Projection;
import io.stillpoint.protocol.json.Json;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests Query and Scan through the request handler. */
@Tag("DDB-3")
class QueryAndScanTest {
  private Sqlite sqlite;
  private Server server;

  @BeforeEach
  void start() {
    sqlite = Sqlite.inMemory();
    server = new Server(sqlite.storage());
    server.create(
        "tab",
        true,
        Server.index(
            "byG", Kind.GLOBAL, 16, Server.s("g"), Server.n("gr"), Projection.Type.KEYS_ONLY),
        Server.index(
            "byL", Kind.LOCAL, 17, Server.s("h"), Server.s("l"), Projection.Type.INCLUDE, "x"),
        Server.index("all", Kind.GLOBAL, 18, Server.s("g"), null, Projection.Type.ALL));
  }

  @AfterEach
  void stop() {
    server.close();
    sqlite.close();
  }

  private void put(String h, int r, String rest) {
    server.ok(
        "PutItem",
        "{'TableName':'tab','Item':{'h':{'S':'" + h + "'},'r':{'N':'" + r + "'}" + rest + "}}");
  }

  private static String query(String condition, String values, String more) {
    return "{'TableName':'tab','KeyConditionExpression':'"
        + condition
        + "','ExpressionAttributeValues':{"
        + values
        + "}"
        + more;
  }

  @Test
  void paginatesAcrossDuplicateIndexKeys() {
    for (int h = 0; h < 8; h++) {
      for (int r = 0; r < 4; r++) {
        put("h" + h, r, ",'g':{'S':'same'},'gr':{'N':'7'}");
      }
    }
    for (int limit : List.of(1, 3, 5, 32)) {
      for (String direction : List.of("true", "false")) {
        List<Json> items =
            server.pages(
                "Query",
                query(
                    "g = :g AND gr = :n",
                    "':g':{'S':'same'},':n':{'N':'7'}",
                    ",'IndexName':'byG','Limit':" + limit + ",'ScanIndexForward':" + direction));
        assertEquals(32, items.size());
        assertEquals(32, new HashSet<>(items).size());
      }
      List<Json> scanned =
          server.pages("Scan", "{'TableName':'tab','IndexName':'byG','Limit':" + limit);
      assertEquals(32, new HashSet<>(scanned).size());
      assertEquals(32, scanned.size());
    }
  }

  @Test
  @Tag("DDB-5")
  void localIndexFetchesUnprojectedAttributes() {
    put("a", 1, ",'l':{'S':'z'},'x':{'S':'x1'},'y':{'S':'y1'}");
    put("a", 2, ",'l':{'S':'b'},'x':{'S':'x2'},'y':{'S':'y2'}");
    put("a", 3, ",'y':{'S':'y3'}");
    String a = "':h':{'S':'a'}";
    assertEquals(
        "{'Items':[{'h':{'S':'a'},'l':{'S':'b'},'r':{'N':'2'},'x':{'S':'x2'}},"
            + "{'h':{'S':'a'},'l':{'S':'z'},'r':{'N':'1'},'x':{'S':'x1'}}],"
            + "'Count':2,'ScannedCount':2}",
        server.ok("Query", query("h = :h", a, ",'IndexName':'byL'}")));
    assertEquals(
        "{'Items':[{'y':{'S':'y2'}},{'y':{'S':'y1'}}],'Count':2,'ScannedCount':2,"
            + "'ConsumedCapacity':{'TableName':'tab','CapacityUnits':3.0,"
            + "'Table':{'CapacityUnits':2.0},"
            + "'LocalSecondaryIndexes':{'byL':{'CapacityUnits':1.0}}}}",
        server.ok(
            "Query",
            query(
                "h = :h",
                a,
                ",'IndexName':'byL','ProjectionExpression':'y','ConsistentRead':true,"
                    + "'ReturnConsumedCapacity':'INDEXES'}")));
    assertTrue(
        server
            .ok("Query", query("h = :h", a, ",'IndexName':'byL','Select':'ALL_ATTRIBUTES'}"))
            .contains("'y':{'S':'y1'}"));
  }

  @Test
  @Tag("DDB-9")
  void rejectsQueryFilterOnUnprojectedAttributes() {
    put("a", 1, ",'l':{'S':'z'},'g':{'S':'a'},'gr':{'N':'1'},'x':{'S':'x1'},'y':{'S':'y1'}");
    String values = "':h':{'S':'a'},':y':{'S':'y1'}";
    String prefix =
        "ValidationException: One or more parameter values were invalid: Secondary index ";
    assertEquals(
        prefix + "byL does not project one or more filter attributes: [y, g, y]",
        server.fails(
            "Query",
            query(
                "h = :h",
                values,
                ",'IndexName':'byL','Select':'ALL_ATTRIBUTES',"
                    + "'FilterExpression':'y = :y AND attribute_exists(g) OR size(y) > :y'}")));
    assertEquals(
        prefix + "byG does not project one or more filter attributes: [x]",
        server.fails(
            "Query", query("g = :h", values, ",'IndexName':'byG','FilterExpression':'x <> :y'}")));
    // A scan's filter sees only projected attributes and does not cause items to be fetched.
    String scan =
        "{'TableName':'tab','IndexName':'byL','ExpressionAttributeValues':{':y':{'S':'y1'}},"
            + "'FilterExpression':'%s'%s}";
    assertEquals(
        "{'Items':[],'Count':0,'ScannedCount':1}", server.ok("Scan", scan.formatted("y = :y", "")));
    assertEquals(
        "{'Items':[{'h':{'S':'a'},'l':{'S':'z'},'r':{'N':'1'},'x':{'S':'x1'}}],"
            + "'Count':1,'ScannedCount':1}",
        server.ok("Scan", scan.formatted("y <> :y", "")));
    assertEquals(
        "{'Items':[{'y':{'S':'y1'}}],'Count':1,'ScannedCount':1}",
        server.ok("Scan", scan.formatted("y = :y", ",'ProjectionExpression':'y'")));
  }

  @Test
  @Tag("DDB-9")
  void rejectsUnsupportedGlobalIndexReads() {
    String g = "':g':{'S':'g'}";
    assertEquals(
        "ValidationException: Consistent reads are not supported on global secondary indexes",
        server.fails("Query", query("g = :g", g, ",'IndexName':'byG','ConsistentRead':true}")));
    assertEquals(
        "ValidationException: One or more parameter values were invalid: Select type"
            + " ALL_ATTRIBUTES is not supported for global secondary index byG because its"
            + " projection type is not ALL",
        server.fails("Query", query("g = :g", g, ",'IndexName':'byG','Select':'ALL_ATTRIBUTES'}")));
    assertEquals(
        "ValidationException: One or more parameter values were invalid: Global secondary index"
            + " byG does not project [y, x]",
        server.fails(
            "Query", query("g = :g", g, ",'IndexName':'byG','ProjectionExpression':'y, g, x'}")));
    assertEquals(
        "ValidationException: The table does not have the specified index: nope",
        server.fails("Query", query("g = :g", g, ",'IndexName':'nope'}")));
    server.storage.delete(
        server.tables.cached("000000000000", "tab").id(),
        io.stillpoint.api.storage.Deadline.after(java.time.Duration.ofSeconds(1)));
    String error = server.fails("Query", query("g = :g", g, ",'IndexName':'nope'}"));
    assertTrue(!error.startsWith("ValidationException"), error);
  }

  @Test
  @Tag("DDB-9")
  void validatesStartKeys() {
    put("a", 1, "");
    String a = "':h':{'S':'a'}";
    assertEquals(
        "ValidationException: The provided starting key is outside query boundaries based on"
            + " provided conditions",
        server.fails(
            "Query", query("h = :h", a, ",'ExclusiveStartKey':{'h':{'S':'b'},'r':{'N':'1'}}}")));
    assertEquals(
        "ValidationException: The provided starting key does not match the range key predicate",
        server.fails(
            "Query",
            query(
                "h = :h AND r < :r",
                a + ",':r':{'N':'1'}",
                ",'ExclusiveStartKey':{'h':{'S':'a'},'r':{'N':'1'}}}")));
    assertEquals(
        "ValidationException: The provided starting key is invalid",
        server.fails("Query", query("h = :h", a, ",'ExclusiveStartKey':{'h':{'S':'a'}}}")));
    assertEquals(
        "ValidationException: The provided starting key is invalid",
        server.fails("Scan", "{'TableName':'tab','ExclusiveStartKey':{'h':{'S':'a'}}}"));
  }

  /** The sizes are those at which dynalite found DynamoDB's pages to end. */
  @ParameterizedTest
  @CsvSource({
    "255, 41645, 0, 25, false",
    "1, 41645, 1, 25, true",
    "255, 43372, 15, 25, true",
    "1, 43372, 16, 24, true"
  })
  void endsPagesWhereDynamoDbDoes(int nameLength, int length, int extra, int count, boolean more) {
    server.create("sized", new KeySchema(Server.s("a"), Server.s("b")));
    for (int i = 0; i < 25; i++) {
      server.ok(
          "PutItem",
          "{'TableName':'sized','Item':{'a':{'S':'0123456789'},'b':{'S':'%02d'},'%s':{'S':'%s'}}}"
              .formatted(i, "e".repeat(nameLength), "e".repeat(length + (i == 23 ? extra : 0))));
    }
    String query =
        ",'KeyConditionExpression':'a = :a','ExpressionAttributeValues':{':a':{'S':'0123456789'}}";
    for (String select : List.of("COUNT", "ALL_ATTRIBUTES")) {
      String request = "{'TableName':'sized','Select':'" + select + "'";
      for (String page :
          List.of(server.ok("Scan", request + "}"), server.ok("Query", request + query + "}"))) {
        String end = page.substring(page.indexOf("'Count'"));
        assertTrue(end.startsWith("'Count':" + count), end);
        assertEquals(more, end.contains("LastEvaluatedKey"), end);
      }
    }
  }

  @Test
  void chargesOverheadInIndexesAndStatements() {
    server.create("flat", false);
    String value = ",'g':{'S':'g'},'v':{'S':'" + "x".repeat(43_630) + "'}";
    for (int i = 10; i < 40; i++) {
      put("a", i, value);
      server.ok("PutItem", "{'TableName':'flat','Item':{'h':{'S':'" + i + "'}" + value + "}}");
    }
    assertTrue(
        server
            .ok("Scan", "{'TableName':'tab','IndexName':'all','Select':'COUNT'}")
            .startsWith("{'Count':24,"));
    String keys =
        IntStream.range(10, 40).mapToObj(i -> "{'S':'" + i + "'}").collect(Collectors.joining(","));
    String in =
        "'SELECT h FROM flat WHERE h IN [" + "?,".repeat(29) + "?]','Parameters':[" + keys + "]";
    assertEquals(List.of(24, 6), pageSizes("'SELECT h FROM tab'"));
    assertEquals(List.of(24, 6), pageSizes(in));
    assertEquals(Collections.nCopies(30, 1), pageSizes(in + ",'Limit':1"));

    String one = query("h = :h", "':h':{'S':'10'}", ",'Limit':1,'Select':'COUNT'}");
    assertEquals(
        "{'Count':1,'ScannedCount':1}", server.ok("Query", one.replace("'tab'", "'flat'")));
  }

  private List<Integer> pageSizes(String statement) {
    List<Integer> sizes = new ArrayList<>();
    for (String token = ""; token != null; ) {
      Json.Obj page =
          server.send("ExecuteStatement", "{'Statement':" + statement + token + "}").body();
      sizes.add(((Json.Arr) page.get("Items")).elements().size());
      token =
          page.get("NextToken") instanceof Json.Str next
              ? ",'NextToken':'" + next.value() + "'"
              : null;
    }
    return sizes;
  }

  @Test
  void segmentsPartitionTheTable() {
    for (int h = 0; h < 40; h++) {
      put("h" + h, 1, "");
      put("h" + h, 2, "");
    }
    for (int total : List.of(1, 3, 16)) {
      List<Json> all = new ArrayList<>();
      for (int segment = 0; segment < total; segment++) {
        all.addAll(
            server.pages(
                "Scan",
                "{'TableName':'tab','Limit':3,'Segment':" + segment + ",'TotalSegments':" + total));
      }
      assertEquals(80, all.size());
      assertEquals(80, new HashSet<>(all).size());
    }
    Client.Reply rejected = null;
    for (int segment = 0; segment < 2; segment++) {
      Client.Reply response =
          server.send(
              "Scan",
              "{'TableName':'tab','Segment':"
                  + segment
                  + ",'TotalSegments':2,'ExclusiveStartKey':{'h':{'S':'h0'},'r':{'N':'1'}}}");
      if (response.status() != 200) {
        assertNull(rejected, "both segments rejected the key");
        rejected = response;
      }
    }
    assertTrue(
        rejected
            .message()
            .startsWith(
                "The provided starting key is invalid: Invalid ExclusiveStartKey. Please use"
                    + " ExclusiveStartKey with correct Segment. TotalSegments: 2 Segment: "),
        rejected.message());
  }
}
