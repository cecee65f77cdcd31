package io.stillpoint.backup;

import static io.stillpoint.backup.BackupServer.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.backup.job.BackupStep;
import io.stillpoint.engine.backend.settings.EngineSettings;
import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.TableLocator;
import io.stillpoint.engine.dynamodb.table.TableOperations;
import io.stillpoint.engine.table.lifecycle.TestEngine;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.protocol.model.CreateTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what tables and streams report in each status. Transitions wait for the test's clock. */
@Tag("DDB-1")
@Tag("DDB-6")
class TableDescriptionTest extends BackupFixture {
  private static final String NAME = "{'TableName':'Music'}";
  private static final String STREAM =
      "'StreamSpecification':{'StreamEnabled':true,'StreamViewType':'KEYS_ONLY'}";

  @BeforeEach
  void holdTransitions() {
    server.engine.setTransitionDelay(backend.storage(), Duration.ofMinutes(1));
  }

  @Test
  void keepsOldValuesUntilUpdateIsComplete() {
    create(
        BackupServer.SCHEMA
            .replace("'BillingMode':'PAY_PER_REQUEST'", units(2))
            .replace("'Projection':", units(3) + ",'Projection':"));
    String response =
        update(
            units(7)
                + ",'TableClass':'STANDARD_INFREQUENT_ACCESS','GlobalSecondaryIndexUpdates':[{'Update':{'IndexName':'byG',"
                + units(1)
                + "}}]");
    for (String updating : List.of(response, describe())) {
      assertEquals(List.of("3", "2"), values("ReadCapacityUnits", updating));
      assertEquals(List.of("0", "0"), values("NumberOfDecreasesToday", updating));
      assertEquals(List.of(), values("TableClass", updating));
    }
    finish();
    assertEquals(List.of("1", "7"), values("ReadCapacityUnits", describe()));
    assertEquals(List.of("STANDARD_INFREQUENT_ACCESS"), values("TableClass", describe()));
    assertContains(
        "'ReadUnitsPerSecond':7,'WriteUnitsPerSecond':7,'Status':'UPDATING'",
        update("'WarmThroughput':{'ReadUnitsPerSecond':9}"));
  }

  @Test
  void rejectsWarmThroughputOfIndexInRestoreAndImport() {
    String indexes =
        "[{'IndexName':'byG','KeySchema':[{'AttributeName':'g','KeyType':'HASH'}],"
            + "'Projection':{'ProjectionType':'KEYS_ONLY'},'WarmThroughput':{'ReadUnitsPerSecond':20000}}]";
    String target = ",'TargetTableName':'Copy','GlobalSecondaryIndexOverride':" + indexes + "}";
    Map.of(
            "RestoreTableFromBackup",
            "{'BackupArn':'" + backUpNewTable() + "'" + target,
            "RestoreTableToPointInTime",
            "{'SourceTableName':'Music','UseLatestRestorableTime':true" + target,
            "ImportTable",
            "{'InputFormat':'ION','S3BucketSource':{'S3Bucket':'bucket'},'TableCreationParameters':{'TableName':'Copy',"
                + BackupServer.SCHEMA.replace(
                    "'Projection'", "'WarmThroughput':{'ReadUnitsPerSecond':20000},'Projection'")
                + "}}")
        .forEach((operation, request) ->
            assertContains(
                "WarmThroughput is not supported on Global Secondary Indexes via " + operation,
                server.client.fails(operation, request)));
  }

  @Test
  void namesTheCapacityThatProvisionedRestoreLacks() {
    String request =
        "{'BackupArn':'%s','TargetTableName':'Copy','BillingModeOverride':'PROVISIONED'"
            .formatted(backUpNewTable());
    assertContains(
        "must both be specified when BillingMode is PROVISIONED",
        server.client.fails("RestoreTableFromBackup", request + "}"));
    assertContains(
        "ProvisionedThroughput is not specified for index: byG",
        server.client.fails(
            "RestoreTableFromBackup",
            request
                + ",'ProvisionedThroughputOverride':{'ReadCapacityUnits':1,'WriteCapacityUnits':1}}"));
  }

  /** Returns the ARN of a backup of an on-demand table with an index. */
  private String backUpNewTable() {
    create(BackupServer.SCHEMA);
    server.expect(server.backups.create(TestEngine.ACCOUNT, "Music", "nightly", 0), "COMPLETED");
    return values("BackupArn", server.client.ok("ListBackups", "{}")).get(0);
  }

  @Test
  void changesProtectionAndMaximumsAtOnce() {
    create(BackupServer.SCHEMA + ",'OnDemandThroughput':{},'WarmThroughput':{}");
    update("'TableClass':'STANDARD_INFREQUENT_ACCESS'");
    String updating = update("'DeletionProtectionEnabled':true");
    assertEquals(List.of("UPDATING"), values("TableStatus", updating));
    assertEquals(List.of(), values("TableClass", updating));
    finish();
    assertContains("'DeletionProtectionEnabled':true", describe());
    update("'OnDemandThroughput':{'MaxReadRequestUnits':5}");
    update("'DeletionProtectionEnabled':false");
    assertContains("'MaxReadRequestUnits':5", server.client.ok("DeleteTable", NAME));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "'BillingMode'|'ReadUnitsPerSecond':11999|ReadUnitsPerSecond for WarmThroughput for table is lower",
        "'Projection'|'WriteUnitsPerSecond':3999|WriteUnitsPerSecond for WarmThroughput for index byG is lower"
      })
  void rejectsWarmThroughputBelowDefault(String member, String units, String message) {
    String schema =
        BackupServer.SCHEMA.replace(member, "'WarmThroughput':{" + units + "}," + member);
    assertContains(
        message, server.client.fails("CreateTable", "{'TableName':'Music'," + schema + "}"));
  }

  @Test
  void reportsStreamAsChangingUntilTableAcceptsChanges() {
    create(BackupServer.SCHEMA);
    String arn = values("LatestStreamArn", update(STREAM)).get(0);
    assertContains("'ENABLING'", describeStream(arn));
    finish();
    update("'TableClass':'STANDARD_INFREQUENT_ACCESS'");
    assertContains("'ENABLED'", describeStream(arn));
    finish();
    update("'StreamSpecification':{'StreamEnabled':false}");
    assertContains("'DISABLING'", describeStream(arn));
    finish();
    assertContains("'DISABLED'", describeStream(arn));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {"'Tags':[]|[]", "'TableClass':'STANDARD'|[STANDARD]"})
  void omitsMembersThatDynamoDbOmits(String member, String tableClass) {
    assertFalse(
        create(BackupServer.SCHEMA + "," + member).matches(".*(WarmThroughput|LastUpdate).*"));
    assertEquals(tableClass, values("TableClass", describe()).toString());
    for (String deleting : List.of(server.client.ok("DeleteTable", NAME), describe())) {
      assertContains("'DELETING'", deleting);
      assertFalse(
          deleting.matches(".*(KeySchema|AttributeDef|CreationDate|Indexes|Warm).*"), deleting);
    }
  }

  @Test
  void givesStreamOneShardUnlessConfigured() {
    create(BackupServer.SCHEMA + "," + STREAM);
    String arn = values("LatestStreamArn", describe()).get(0);
    assertEquals(1, values("ShardId", describeStream(arn)).size());

    LocatedTable table = LocatedTable.of("local", server.stored("Music"));
    String wider =
        table
            .stored()
            .document()
            .utf8()
            .replace("\"shards\":{\"N\":\"1\"},", "\"shards\":{\"N\":\"4\"},");
    server
        .engine
        .deployment
        .get(TableLocator.class)
        .alter(table, TableDocument.decode(Bytes.utf8(wider)), TestEngine.deadline());
    assertEquals(4, values("ShardId", describeStream(arn)).size());
    String page = server.client.ok("DescribeStream", "{'StreamArn':'" + arn + "','Limit':3}");
    String rest =
        server.client.ok(
            "DescribeStream",
            "{'StreamArn':'%s','ExclusiveStartShardId':'%s'}"
                .formatted(arn, values("LastEvaluatedShardId", page).get(0)));
    assertEquals(values("ShardId", describeStream(arn)).subList(3, 4), values("ShardId", rest));

    TestEngine engine = server.engine;
    SettingsSource settings = new SettingsSource(EngineSettings.of(Map.of("streamShards", "10")));
    String request =
        "{'TableName':'Wide',%s,%s}".formatted(BackupServer.SCHEMA, STREAM).replace('\'', '"');
    engine
        .deployment
        .create(TableOperations.class, settings)
        .createTable(CreateTable.from(TestEngine.parse(request)), TestEngine.context());
    finish();
    engine.awaitStatus("Wide", "ACTIVE");
    assertEquals(
        10,
        values(
                "ShardId",
                describeStream(TestEngine.text(engine.describe("Wide"), "LatestStreamArn")))
            .size());
    assertEquals(4, values("ShardId", describeStream(arn)).size());
  }

  @Test
  void keepsTagsOfStreamApart() {
    create(BackupServer.SCHEMA + "," + STREAM + ",'Tags':[{'Key':'table','Value':''}]");
    String stream = "{'ResourceArn':'" + values("LatestStreamArn", describe()).get(0) + "'";
    assertEquals("{'Tags':[]}", server.client.ok("ListTagsOfResource", stream + "}"));
    server.client.ok(
        "TagResource",
        IntStream.range(0, 50)
            .mapToObj("{'Key':'k%d','Value':''}"::formatted)
            .collect(Collectors.joining(",", stream + ",'Tags':[", "]}")));
    assertContains(
        "Number of Tags",
        server.client.fails("TagResource", stream + ",'Tags':[{'Key':'more','Value':''}]}"));
    server.client.ok("UntagResource", stream + ",'TagKeys':['k0']}");
    update("'StreamSpecification':{'StreamEnabled':false}");
    assertEquals(49, values("Key", server.client.ok("ListTagsOfResource", stream + "}")).size());
    assertEquals(
        List.of("table"),
        values(
            "Key",
            server.client.ok("ListTagsOfResource", stream.replaceFirst("/stream/.*", "'}"))));
    assertContains(
        "ResourceNotFound",
        server.client.fails("ListTagsOfResource", stream.replace("/stream/2", "/stream/1") + "}"));
  }

  @Test
  void rejectsRepeatedRestoreAsInUseUntilTargetIsActive() {
    create(BackupServer.SCHEMA);
    String request =
        "{'TargetTableName':'Copy','BackupArn':'"
            + server.service.jobs().find(server.backUp()).orElseThrow().job().arn()
            + "'}";
    List<String> repeated = new ArrayList<>();
    server.onStep =
        step -> {
          if (step == BackupStep.VERIFIED) {
            repeated.add(server.client.fails("RestoreTableFromBackup", request));
            repeated.add(server.client.send("DeleteBackup", request).message());
          }
        };
    assertContains("'RestoreInProgress':true", server.client.ok("RestoreTableFromBackup", request));
    server.awaitIdle();
    assertContains("TableInUseException", repeated.get(0));
    assertContains("Backup is being used to restore table: arn:", repeated.get(1));
    assertContains(
        "TableAlreadyExistsException", server.client.fails("RestoreTableFromBackup", request));
  }

  private String create(String members) {
    String response = server.client.ok("CreateTable", "{'TableName':'Music'," + members + "}");
    finish();
    return response;
  }

  private String update(String members) {
    return server.client.ok("UpdateTable", "{'TableName':'Music'," + members + "}");
  }

  private void finish() {
    server.engine.clock.advance(Duration.ofMinutes(1));
    server.engine.awaitStatus("Music", "ACTIVE");
  }

  private String describe() {
    return server.client.ok("DescribeTable", NAME);
  }

  private String describeStream(String arn) {
    return server.client.ok("DescribeStream", "{'StreamArn':'" + arn + "'}");
  }

  private static String units(int units) {
    return "'ProvisionedThroughput':{'ReadCapacityUnits':%d,'WriteCapacityUnits':%1$d}"
        .formatted(units);
  }
}
