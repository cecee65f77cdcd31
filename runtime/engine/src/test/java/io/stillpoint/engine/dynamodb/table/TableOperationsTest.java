package io.stillpoint.engine.dynamodb.table;

import static io.stillpoint.engine.testing.Waits.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.engine.table.lifecycle.TestEngine;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Tests the responses, status transitions and errors of the table operations. */
@Tag("DDB-1")
class TableOperationsTest {
  private static final String MUSIC =
      "{'TableName':'Music','BillingMode':'PAY_PER_REQUEST',"
          + "'AttributeDefinitions':[{'AttributeName':'artist','AttributeType':'S'},"
          + "{'AttributeName':'song','AttributeType':'S'},"
          + "{'AttributeName':'year','AttributeType':'N'}],"
          + "'KeySchema':[{'AttributeName':'artist','KeyType':'HASH'},"
          + "{'AttributeName':'song','KeyType':'RANGE'}],"
          + "'LocalSecondaryIndexes':[{'IndexName':'byYear','KeySchema':["
          + "{'AttributeName':'artist','KeyType':'HASH'},{'AttributeName':'year','KeyType':'RANGE'}],"
          + "'Projection':{'ProjectionType':'INCLUDE','NonKeyAttributes':['label']}}]}";

  private final TestBackend backend = TestBackend.inMemory();
  private final TestEngine engine = TestEngine.on(backend);

  @AfterEach
  void stop() {
    engine.close();
    backend.close();
  }

  @Test
  void createsDescribesListsAndDeletes() {
    Json.Obj created = (Json.Obj) engine.create(json(MUSIC)).get("TableDescription");
    assertEquals("CREATING", TestEngine.text(created, "TableStatus"));
    engine.awaitStatus("Music", "ACTIVE");

    Json.Obj table = engine.describe("Music");
    assertEquals(
        "arn:aws:dynamodb:us-east-1:000000000000:table/Music", TestEngine.text(table, "TableArn"));
    assertEquals(TestEngine.text(created, "TableId"), TestEngine.text(table, "TableId"));
    assertTrue(((Json.Num) table.get("CreationDateTime")).text().matches("\\d{10}\\.\\d{3}"));
    assertEquals("0", ((Json.Num) table.get("ItemCount")).text());
    Json.Obj index = (Json.Obj) ((Json.Arr) table.get("LocalSecondaryIndexes")).elements().get(0);
    assertEquals(
        "arn:aws:dynamodb:us-east-1:000000000000:table/Music/index/byYear",
        TestEngine.text(index, "IndexArn"));
    assertNull(index.get("IndexStatus"), "a local index has no status of its own");
    assertEquals("{\"TableNames\":[\"Music\"]}", engine.list("{}"));

    TableHandle open = engine.open("Music");
    Json.Obj deleted = (Json.Obj) engine.delete("Music").get("TableDescription");
    assertEquals("DELETING", TestEngine.text(deleted, "TableStatus"));
    assertRejected(
        ErrorType.RESOURCE_NOT_FOUND,
        "Requested resource not found",
        () -> engine.tables.latest(open.definition().name(), TestEngine.context()));
    await("Music is gone", () -> engine.list("{}").equals("{\"TableNames\":[]}"));
    assertRejected(
        ErrorType.RESOURCE_NOT_FOUND,
        "Requested resource not found: Table: Music not found",
        () -> engine.describe("Music"));
  }

  @Test
  @Tag("DROP-6")
  @Tag("DROP-10")
  void staysInEachStateUntilItIsDue() {
    engine.create(table("Busy"));
    engine.awaitStatus("Busy", "ACTIVE");
    engine.create(table("Going"));
    engine.awaitStatus("Going", "ACTIVE");
    engine.setTransitionDelay(backend.storage(), Duration.ofHours(1));
    String change = json("{'TableName':'Busy','TableClass':'STANDARD_INFREQUENT_ACCESS'}");
    engine.update(change);
    String updating =
        "Attempt to change a resource which is still in use: Table is being updated: Busy";
    assertRejected(ErrorType.RESOURCE_IN_USE, updating, () -> engine.update(change));
    assertRejected(
        ErrorType.RESOURCE_IN_USE,
        "Attempt to change a resource which is still in use: Table: Busy is in the process of being updated.",
        () -> engine.delete("Busy"));
    // An UPDATING table still serves requests.
    engine.open("Busy");
    engine.create(table("Slow"));
    assertRejected(
        ErrorType.RESOURCE_NOT_FOUND, "Requested resource not found", () -> engine.open("Slow"));
    assertRejected(
        ErrorType.RESOURCE_IN_USE,
        "Attempt to change a resource which is still in use: Table is being created: Slow",
        () -> engine.delete("Slow"));
    assertRejected(
        ErrorType.RESOURCE_IN_USE,
        "Attempt to change a resource which is still in use: Table is being created: Slow",
        () -> engine.update(json("{'TableName':'Slow','BillingMode':'PAY_PER_REQUEST'}")));
    engine.open("Going");
    engine.delete("Going");
    assertEquals("DELETING", TestEngine.text(engine.describe("Going"), "TableStatus"));
    assertEquals("{\"TableNames\":[\"Busy\",\"Going\",\"Slow\"]}", engine.list("{}"));
    assertEquals(
        engine.describe("Going"),
        engine.delete("Going").get("TableDescription"),
        "a repeated DeleteTable returns the current description");
    assertRejected(
        ErrorType.RESOURCE_IN_USE,
        "Table already exists: Going",
        () -> engine.create(table("Going")));
  }

  @Test
  void rejectsWarmThroughputBelowReportedDefault() {
    engine.create(json(MUSIC));
    engine.awaitStatus("Music", "ACTIVE");
    assertRejected(
        ErrorType.VALIDATION,
        "One or more parameter values were invalid: Requested ReadUnitsPerSecond for WarmThroughput for table is lower than current"
            + " WarmThroughput, decreasing WarmThroughput is not supported",
        () ->
            engine.update(
                json("{'TableName':'Music','WarmThroughput':{'ReadUnitsPerSecond':11999}}")));
    engine.update(json("{'TableName':'Music','WarmThroughput':{'ReadUnitsPerSecond':12000}}"));
  }

  @Test
  void rejectsDuplicateTableName() {
    engine.create(table("Twice"));
    assertRejected(
        ErrorType.RESOURCE_IN_USE,
        "Table already exists: Twice",
        () -> engine.create(table("Twice")));
  }

  @Test
  void listsPageByPage() {
    List<String> names = new ArrayList<>();
    for (int i = 0; i < 7; i++) {
      names.add("page-" + i);
      engine.create(table("page-" + i));
    }
    List<String> listed = new ArrayList<>();
    String after = null;
    do {
      Json.Obj page =
          TestEngine.parse(
              engine.list(
                  after == null
                      ? "{\"Limit\":3}"
                      : json("{'Limit':3,'ExclusiveStartTableName':'" + after + "'}")));
      ((Json.Arr) page.get("TableNames"))
          .elements()
          .forEach(name -> listed.add(((Json.Str) name).value()));
      after = TestEngine.text(page, "LastEvaluatedTableName");
    } while (after != null);
    assertEquals(names, listed);
  }

  @Test
  void updatesSettings() {
    engine.create(
        json(
            "{'TableName':'Units','ProvisionedThroughput':{'ReadCapacityUnits':5,"
                + "'WriteCapacityUnits':5},'AttributeDefinitions':[{'AttributeName':'a',"
                + "'AttributeType':'S'}],'KeySchema':[{'AttributeName':'a','KeyType':'HASH'}]}"));
    engine.awaitStatus("Units", "ACTIVE");
    assertRejected(
        ErrorType.VALIDATION,
        "The provisioned throughput for the table will not change. The requested value equals the"
            + " current value. Current ReadCapacityUnits provisioned for the table: 5. Requested"
            + " ReadCapacityUnits: 5. Current WriteCapacityUnits provisioned for the table: 5."
            + " Requested WriteCapacityUnits: 5. Refer to the Amazon DynamoDB Developer Guide for"
            + " current limits and how to request higher limits.",
        () -> engine.update(units(5, 5)));

    Json.Obj updated = (Json.Obj) engine.update(units(7, 9)).get("TableDescription");
    assertEquals("UPDATING", TestEngine.text(updated, "TableStatus"));
    engine.awaitStatus("Units", "ACTIVE");
    Json.Obj throughput = (Json.Obj) engine.describe("Units").get("ProvisionedThroughput");
    assertEquals("7", ((Json.Num) throughput.get("ReadCapacityUnits")).text());
    assertEquals("9", ((Json.Num) throughput.get("WriteCapacityUnits")).text());

    engine.update(
        json(
            "{'TableName':'Units','DeletionProtectionEnabled':true,"
                + "'TableClass':'STANDARD_INFREQUENT_ACCESS'}"));
    engine.awaitStatus("Units", "ACTIVE");
    assertRejected(
        ErrorType.VALIDATION,
        "Resource cannot be deleted as it is currently protected against deletion. Disable"
            + " deletion protection first.",
        () -> engine.delete("Units"));
  }

  @Test
  void hidesTablesOfOtherAccounts() {
    engine.create(table("Mine"));
    engine.awaitStatus("Mine", "ACTIVE");
    assertRejected(
        ErrorType.RESOURCE_NOT_FOUND,
        "Requested resource not found",
        () ->
            engine.tables.resolve(
                "Mine", CallContext.forBackground("111111111111", TestEngine.deadline())));
  }

  private static String units(int read, int write) {
    return json(
        "{'TableName':'Units','ProvisionedThroughput':{'ReadCapacityUnits':"
            + read
            + ",'WriteCapacityUnits':"
            + write
            + "}}");
  }

  private static String table(String name) {
    return json(MUSIC).replace("\"TableName\":\"Music\"", "\"TableName\":\"" + name + "\"");
  }

  private static String json(String text) {
    return text.replace('\'', '"');
  }

  /** Builds an UpdateTable request that adds the index byLabel. */
  private static String newIndex(String key, String definitions) {
    return json(
        "{'TableName':'Music','AttributeDefinitions':["
            + definitions
            + "],'GlobalSecondaryIndexUpdates':[{'Create':{'IndexName':'byLabel','KeySchema':["
            + key
            + "],'Projection':{'ProjectionType':'ALL'}}}]}");
  }

  @Test
  @Tag("DDB-5")
  void checksTypesOnlyForKeysOfNewIndex() {
    engine.create(json(MUSIC));
    engine.awaitStatus("Music", "ACTIVE");
    String label = "{'AttributeName':'label','AttributeType':'S'}";
    String song = ",{'AttributeName':'song','AttributeType':'N'}";
    assertRejected(
        ErrorType.VALIDATION,
        "One or more parameter values were invalid: Attribute song is defined as S already and"
            + " cannot be redefined as N",
        () ->
            engine.update(
                newIndex(
                    "{'AttributeName':'label','KeyType':'HASH'},"
                        + "{'AttributeName':'song','KeyType':'RANGE'}",
                    label + song)));
    engine.update(newIndex("{'AttributeName':'label','KeyType':'HASH'}", label + song));
    TableDefinition now = engine.open("Music").definition();
    assertEquals(AttributeValue.Type.S, now.key().range().type(), "the stored type stays");
  }

  private static void assertRejected(ErrorType type, String message, Executable call) {
    ServiceException error = assertThrows(ServiceException.class, call);
    assertEquals(message, error.getMessage());
    assertEquals(type, error.type());
  }
}
