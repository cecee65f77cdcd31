package io.stillpoint.transfer.seed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.table.lifecycle.TestEngine;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.format.table.AttachedPolicy;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.json.JsonFields;
import io.stillpoint.protocol.model.CreateTable;
import io.stillpoint.transfer.definition.Parameters;
import io.stillpoint.transfer.files.LocalFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads seeds from files. In their text, a single quote stands for a double one. */
@Tag("DEV-7")
class SeedTest {
  private static final String KEY = "'KeySchema':[{'AttributeName':'id','KeyType':'HASH'}]";
  private static final String SCHEMA =
      KEY + ",'AttributeDefinitions':[{'AttributeName':'id','AttributeType':'S'}]";
  private static final String TABLE = SCHEMA + ",'BillingMode':'PAY_PER_REQUEST'";
  private static final String PUT = "{'PutRequest':{'Item':{'id':{'S':'a'}}}}";

  /** A further property of its table is on line 18. */
  private static final String TEMPLATE =
      """
      Parameters:
        Stage: {Type: String, Default: dev, AllowedValues: [dev, prod]}
        Names: {Type: CommaDelimitedList, Default: 'one, two'}
        Open: {Type: String}
        Stored: {Type: 'AWS::SSM::Parameter::Value<String>', Default: key}
      Mappings: {Stages: {dev: {Name: mapped}}}
      Conditions:
        Prod: !Equals [!Ref Stage, prod]
        Dev: !And [!Not [!Condition Prod], !Or [!Condition Prod, !Equals [True, 'true']]]
        Loop: !Or [!Condition Loop, !Condition Loop]
      Metadata: &common {%s}
      Resources:
        Key: {Type: 'AWS::KMS::Key', Properties: {A: !ImportValue x, B: !Ref Open}}
        Orders:
          Type: AWS::DynamoDB::Table
          Properties:
            <<: *common
      """
          .formatted(TABLE);

  private static TestBackend backend;
  private static TestEngine engine;

  @TempDir Path folder;
  private Map<String, String> parameters = Map.of();

  @BeforeAll
  static void start() {
    backend = TestBackend.inMemory();
    engine = TestEngine.on(backend);
  }

  @AfterAll
  static void stop() {
    engine.close();
    backend.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          !Ref Stage                                            | dev
          !Ref AWS::NoValue                                     | Orders
          !Sub ${AWS::StackName}-${AWS::Region}-${Stage}        | local-eu-west-1-dev
          !Sub ['${a}.${AWS::AccountId}', {a: !Ref Stage}]      | dev.000000000000
          {'Fn::Join': [_, [a, {Ref: Stage}, 007]]}             | a_dev_007
          !Select [1, !Ref Names]                               | two
          !Select [0, !Split [., left.right]]                   | left
          !FindInMap [Stages, !Ref Stage, Name]                 | mapped
          !FindInMap [Stages, test, Name, DefaultValue: other]  | other
          !Select [1, !Split [/, !Ref AWS::StackId]]            | local
          !Select [4, !Split [-, !Select [2, !Split [/, !Ref AWS::StackId]]]] | 000000000000
          !If [Dev, yes, !Ref Open]                             | yes
          """)
  void resolvesFunctions(String value, String name) throws IOException {
    writeTemplate("TableName: " + value);
    assertEquals(Map.of(name, 0L), counts());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Open           | given   | !Ref Open
          Stored         | given   | !Ref Stored
          Stage          | prod    | !If [Prod, given, other]
          Names          | a,given | !Select [1, !Ref Names]
          AWS::StackName | given   | !Sub ${AWS::StackName}
          AWS::StackName | given   | !Select [1, !Split [/, !Ref AWS::StackId]]
          AWS::StackId   | given   | !Ref AWS::StackId
          Key            | given   | !Ref Key
          Key.KeyId      | given   | !Sub ${Key.KeyId}
          Key.KeyId      | given   | !GetAtt Key.KeyId
          Key.KeyId      | given   | !GetAtt [Key, KeyId]
          dev-name       | given   | !ImportValue {'Fn::Sub': '${Stage}-name'}
          ssm:/shop/name | iv      | !Sub 'g{{resolve:ssm:/shop/name}}en'
          """)
  void prefersGivenParameter(String name, String value, String function) throws IOException {
    parameters = Map.of(name, value);
    writeTemplate("TableName: " + function);
    assertEquals(Map.of("given", 0L), counts());
  }

  @Test
  void refusesValueThatTemplateDoesNotAllow() throws IOException {
    parameters = Map.of("Stage", "prd");
    writeTemplate("TableName: !If [Prod, one, other]");
    assertRefused("the parameter 'Stage' must be one of dev, prod");
  }

  @Test
  void refusesUndeclaredParameter() throws IOException {
    parameters = Map.of("stage", "prod");
    writeTemplate("TableName: !Ref Stage");
    assertRefused("No template of the seed has the parameter 'stage'");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          TableName: !Sub ${Open}-x              | 18: the parameter 'Open' has no Default
          TableName: !Ref Stored                 | 18: the value of the parameter 'Stored' is in
          TableName: !Ref Typo                   | 18: the template has no parameter 'Typo'
          TableName: !Sub ${Key.Arn}             | 18: 'Key.Arn' has a value only in a deployed stack
          TableName: !ImportValue x              | 18: 'x' has a value only in a deployed stack. Set it with --seed-parameter x=VALUE
          TableName: !Base64 x                   | 18: a seed cannot resolve Fn::Base64
          TableName: '{{resolve:ssm:x}}'         | 18: 'ssm:x' has a value only in a deployed stack
          TableName: !Sub '{{resolve:${Stage}}}' | 18: only AWS can resolve
          TableName: !If [Dev]                   | 18: the list has no element at index 1
          TableName: !If [Loop, a, b]            | 10: the functions are circular
          TableName: !Ref Orders                 | 18: the functions are circular
          TableName: &a [*a]                     | 18: the aliases are circular
          TableName: !!java.io.File [x]          | 18: not valid YAML
          TableName: a: b                        | 18: not valid YAML
          GlobalSecondaryIndex: [x]              | 18: the property 'GlobalSecondaryIndex' is unknown
          StreamSpecification: {ViewType: x}     | 18: the property 'ViewType' is unknown
          Tags: [{Key: a, Key: b, Value: c}]     | 18: 'Key' appears twice
          DeletionProtectionEnabled: maybe       | 18: expected true or false
          TimeToLiveSpecification: {Enabled: on} | 18: table 'Orders': 1 validation error
          BillingMode: PROVISIONED               | 14: table 'Orders': One or more parameter values
          SSESpecification: {SSEEnabled: true}   | 14: table 'Orders': One or more parameter values
          """)
  void refusesPropertyWithLineAndCause(String property, String message) throws IOException {
    writeTemplate(property);
    assertRefused("template.yaml, line " + message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          KinesisStreamSpecification: {StreamArn: !GetAtt S.Arn} | KinesisStreamSpecification
          StreamSpecification: {ResourcePolicy: !Ref Open}       | ResourcePolicy
          StreamSpecification: {Tags: [{Key: a, Value: b}]}      | Tags
          ProvisionedThroughput: {ReadCapacityUnits: !Ref Open}  | ProvisionedThroughput
          Tags: [{Key: owner, Value: !Ref Open}]                 | the tag 'owner'
          """)
  void namesSkippedProperty(String property, String skipped) throws IOException {
    writeTemplate(property);
    assertNoted("template.yaml, line 18: skipped " + skipped);
  }

  @Test
  void attachesResourcePolicyWithoutAllowsThatOnlyAwsCanResolve() throws IOException {
    String policy =
        """
        ResourcePolicy: {PolicyDocument: {Version: 2012-10-17, Statement: [
                {Effect: %s, Principal: {AWS: !GetAtt Role.Arn}, Action: 'dynamodb:*', Resource: '*'},
                {Effect: Deny, Principal: '*', Action: ['dynamodb:Scan'], Resource: '*'}]}}
        """;
    writeTemplate(policy.formatted("Allow"));
    assertNoted("skipped an Allow of the ResourcePolicy");
    assertEquals(
        "{'Version':'2012-10-17','Statement':[{'Effect':'Deny','Principal':'*','Action':'dynamodb:Scan','Resource':'*'}]}",
        define(read().tables().getFirst().request())
            .setting(AttachedPolicy.SETTING)
            .orElseThrow()
            .document()
            .replace('"', '\''));

    writeTemplate(policy.formatted("Deny"));
    assertRefused("--seed-parameter Role.Arn=VALUE");
  }

  @Test
  void namesEachStreamEvent() throws IOException {
    write(
        "a.yaml",
        """
        Resources:
          Orders: {Type: 'AWS::Serverless::SimpleTable'}
          Ship:
            Type: AWS::Serverless::Function
            Properties:
              Events:
                OnOrder: {Type: DynamoDB, Properties: {Stream: !GetAtt Orders.StreamArn}}
                OnCall: {Type: Api}
          Bill:
            Type: AWS::Lambda::EventSourceMapping
            Properties: {EventSourceArn: !ImportValue x, StartingPosition: LATEST}
          Queue:
            Type: AWS::Lambda::EventSourceMapping
            Properties: {EventSourceArn: !ImportValue y}
          Audit:
            Type: AWS::Pipes::Pipe
            Properties: {SourceParameters: {DynamoDBStreamParameters: {StartingPosition: LATEST}}}
          Odd: {Type: 'AWS::Serverless::Function', Properties: {Events: [x]}}
        """);
    assertEquals(
        List.of(
            "7: skipped the stream event 'OnOrder' of 'Ship'",
            "9: skipped the stream event 'Bill'",
            "15: skipped the stream event 'Audit'"),
        read().notes().stream()
            .filter(note -> note.contains("stream event"))
            .map(note -> note.replaceFirst(".*, line (.*'): .*", "$1"))
            .toList());
  }

  @ParameterizedTest
  @ValueSource(strings = {"v;id~1,5;a", "'v'\t'id'~1,5\ta", "id|v~a|1,5", "id,v,w;id~a,'1,5',"})
  void findsDelimiterOfCsv(String text) throws IOException {
    writeTemplate("");
    write("Orders.csv", text.replace('~', '\n'));
    SeedTable table = read().tables().get(0);
    try (var items =
        LocalFiles.open(table.items(), LocalFiles.BY_NAME, define(table.request())).open(0)) {
      assertEquals("{\"id\":{\"S\":\"a\"},\"v\":{\"S\":\"1,5\"}}", items.next().json().utf8());
    }
  }

  @Test
  void limitsExpansionOfAliases() throws IOException {
    StringBuilder yaml = new StringBuilder("- &a0 x\n");
    for (int i = 0; i < 40; i++) {
      yaml.append("- &a%d [*a%d, *a%d]\n".formatted(i + 1, i, i));
    }
    write("bomb.yaml", yaml.toString());
    assertRefused("too many values");
  }

  @Test
  void skipsTableWhoseConditionIsFalse() throws IOException {
    write("template.yaml", TEMPLATE + "    Condition: Prod");
    assertRefused("line 14: skipped 'Orders': the condition 'Prod' is false");
  }

  @Test
  void givesSimpleTableTheDefaultsOfSam() throws IOException {
    write("a.yml", "Resources: {Orders: {Type: 'AWS::Serverless::SimpleTable'}}");
    assertCreates(TABLE);
  }

  @Test
  void appliesPropertiesOfSimpleTable() throws IOException {
    write(
        "a.template",
        """
        Resources:
          Orders:
            Type: AWS::Serverless::SimpleTable
            Properties:
              PrimaryKey: {Name: id, Type: Number}
              ProvisionedThroughput: {ReadCapacityUnits: '2', WriteCapacityUnits: 3}
              Tags: {version: 1.10}
        """);
    assertCreates(
        SCHEMA.replace("'S'", "'N'")
            + capacity(2, 3)
            + ",'Tags':[{'Key':'version','Value':'1.10'}]");
  }

  @Test
  void reducesGlobalTableToLocalReplica() throws IOException {
    String index = "'IndexName':'byId','Projection':{'ProjectionType':'ALL'}," + KEY;
    write(
        "a.yaml",
        """
        Resources:
          Orders:
            Type: AWS::DynamoDB::GlobalTable
            Properties:
              <<: {%s}
              WriteProvisionedThroughputSettings: &w {WriteCapacityAutoScalingSettings: {MinCapacity: 2}}
              GlobalSecondaryIndexes: [{%s, WriteProvisionedThroughputSettings: *w}]
              Replicas:
                - Region: us-west-2
                - Region: !Ref AWS::Region
                  DeletionProtectionEnabled: 'true'
                  ReadProvisionedThroughputSettings: {ReadCapacityUnits: 3}
                  GlobalSecondaryIndexes:
                    - {IndexName: byId, ReadProvisionedThroughputSettings: {ReadCapacityUnits: 4}}
        """
            .formatted(SCHEMA, index));
    assertCreates(
        "%s%s,'DeletionProtectionEnabled':true,'GlobalSecondaryIndexes':[{%s%s}]"
            .formatted(SCHEMA, capacity(3, 2), index, capacity(4, 2)));
    assertNoted("line 9: skipped the replica in us-west-2");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{%s}",
        "[{%s}]",
        "{'Table':{%s}}",
        "{'TableDescription':{%s},'$metadata':{}}",
        "{'Type':'AWS::DynamoDB::Table','Properties':{%s}}"
      })
  void readsRequestsAndDescriptions(String layout) throws IOException {
    write(
        "Orders.json",
        layout.formatted(
            SCHEMA
                + capacity(0, 0)
                + ",'ItemCount':3,\n\t'Replicas':[{'RegionName':'us-west-2'}]"));
    assertCreates(TABLE);
    assertNoted("Orders.json, line 2: skipped Replicas");
  }

  @Test
  void skipsUnusedAttributeOfDescription() throws IOException {
    String table = TABLE.replace("'S'}", "'S'},{'AttributeName':'old','AttributeType':'N'}");
    write("Orders.json", "{'Table':{'TableStatus':'ACTIVE'," + table + "}}");
    assertCreates(TABLE);
    assertNoted("skipped the attribute 'old'");
  }

  @Test
  void readsOnlyTemplatesOfCdkOutput() throws IOException {
    String stack = "{'Resources':{'%s':{'Type':'AWS::DynamoDB::Table','Properties':{%s}}}}";
    write("cdk.out/Shop.template.json", stack.formatted("OrdersA1B2", TABLE));
    write("cdk.out/assembly-Dev/Auth.template.json", stack.formatted("UsersC3D4", TABLE));
    write("cdk.out/assembly-Dev/manifest.json", "{}");
    write("cdk.out/asset.1/package.json", "{}");
    write("cdk.out/tree.json", "{}");
    assertEquals(Map.of("OrdersA1B2", 0L, "UsersC3D4", 0L), counts());
    assertNoted("Skipped asset.1, tree.json in ");
  }

  @Test
  void gathersItemsOfAllFiles() throws IOException {
    writeTemplate("TableName: shop");
    write("Users.table.json", "{" + TABLE + "}");
    write(
        "a.json",
        "{'shop':[%s],'Users':[%s]}"
            .formatted(String.join(",", Collections.nCopies(30, PUT)), PUT));
    write(
        "b.jsonl",
        ("{'ReturnConsumedCapacity':'NONE','RequestItems':{'shop':[],'Users':[" + PUT + "]}}\n")
            .repeat(2));
    write("c.json", "{'Users':[]}");
    write("Orders.json", "{'id':'a','Resources':{'b':{'Type':'c'}}}");
    write("Users/part.csv", "id\na");
    write("Users.txt", "");
    Files.createSymbolicLink(folder.resolve("loop"), folder);
    assertEquals(Map.of("shop", 31L, "Users", 4L), counts());
    assertNoted("Users.txt: a seed reads only");
    assertNoted("loop: the link is circular");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a.json      | {'Orders':[PUT,~{'PutRequest':{'Item':{'id':{'N':'1'}}}}]} | line 2: One or more parameter
          a.json      | {'Orders':[PUT,~{'DeleteRequest':{}}]} | line 2: a DeleteRequest
          a.json      | {'Orders':[PUT],~'Other':[PUT]}        | line 2: the seed defines no table 'Other'
          a.json      | {'Orders':[PUT,~PUT                    | line 2: the file is truncated
          a.json      | {'Description':~hush}               | line 2: not valid JSON at column
          a.json      | [{'id':'hush'}]                     | a.json: the seed defines no table 'a'
          orders.json | [{'id':'hush'}]                     | Names are case-sensitive: rename 'orders' to 'Orders'.
          Orders.json | [{'id':'a'},~{'id':'hush'},]        | line 2: expected a value at column 15; check for an extra comma
          Orders.json | [{'id':'a'},{~'id':'hush'},]        | line 2: expected a value at column 14
          Orders.json | [{'id':'a'},{~'id':hush}]           | invalid JSON or a repeated name on line 2
          Orders.json | [{'id':'a'},~{'id':'hushé'}]        | line 2: the text is neither UTF-8 nor UTF-16
          Orders.json | {'id':{'S':'a','v':{'S':'hush'}}}   | Attribute 'id': A value has a member that is not a type
          Orders.json | {'id':{'S':'a'},'v':{'L':[{'M':{'w':{'S':'3','hush':'4'}}}]}} | Attribute 'v': A value has
          Orders.json | {'Item':{'id':{'S':'a'}},'v':{'S':'hush'}} | line 1: 'v' is outside the Item
          a.json      | {'Orders':[{'PutRequest':{'Item':{'id':'a'},'v':'hush'}}]} | 'v' is outside the Item
          a.json      | {'Orders':[{'PutRequest':{'Item':{'id':'a'}},'v':'hush'}]} | 'v' is outside the PutRequest
          Orders.json | [{'Put':{'Item':{'id':{'S':'hush'}}}}] | line 1: the item lacks the key 'id'. It has the attributes [Put]
          Orders.json | {'Responses':{'Orders':[{'id':{'S':'hush'}}]},'UnprocessedKeys':{}} | the attributes [Responses, UnprocessedKeys]
          Orders.json | {'Item':{'ID':{'S':'hush'}}}        | the attributes [ID]
          Orders.ion  | {Item:{ID:'hush'}}                  | the attributes [ID]
          Orders.csv  | hush,b~c,d                          | line 1: the first line must name the columns, and lacks the key 'id'
          Orders.yml  | Resources: {Orders: {Type: 'AWS::Serverless::SimpleTable'}} | is already defined in
          """)
  void refusesFileWithItsRealCause(String name, String text, String message) throws IOException {
    writeTemplate("");
    write(name, text.replace("PUT", PUT).replace('~', '\n'), "ISO-8859-1");
    assertRefused(name);
    assertFalse(assertRefused(message).contains("hush"));
  }

  @Test
  void saysThatItemsCannotBeYaml() throws IOException {
    writeTemplate("");
    write("Orders.yaml", "- id: a");
    assertNoted("items are read only from .json, .jsonl, .csv and .ion files");
  }

  @ParameterizedTest
  @CsvSource({"UTF-8,true", "UTF-16LE,true", "UTF-16BE,true", "UTF-16LE,false", "UTF-32LE,true"})
  void readsOtherEncodings(String charset, boolean marked) throws IOException {
    String mark = marked ? "\uFEFF" : "";
    String value = "é😀".repeat(9_000);
    write("template.yaml", mark + TEMPLATE, charset);
    write("Orders.csv", mark + "id,v\r\na," + value, charset);
    write("batch.json", mark + "{'Orders':[" + PUT + "]}", charset);
    SeedTable table = read().tables().get(0);
    assertEquals(2, table.itemCount());
    try (var items =
        LocalFiles.open(table.items(), LocalFiles.BY_NAME, define(table.request())).open(0)) {
      assertTrue(items.next().json().utf8().contains(value));
    }
  }

  @ParameterizedTest
  @CsvSource({"Orders,Other", "Orders/AWSDynamoDB/01,Other", "download,Orders"})
  void findsTableOfExport(String export, String exportedTable) throws Exception {
    writeExport(export, exportedTable);
    assertEquals(Map.of("Orders", 1L), counts());
  }

  @Test
  void refusesIncompleteExport() throws Exception {
    Files.delete(writeExport("Orders", "Orders"));
    assertRefused("Orders/data/a.json.gz is missing");
  }

  @Test
  void refusesTwoExportsOfOneTable() throws Exception {
    writeExport("first", "Orders");
    writeExport("second", "Orders");
    assertRefused("several exports");
  }

  private Path writeExport(String export, String table) throws Exception {
    write("Orders.table.json", "{" + TABLE + "}");
    Path data = write(export + "/data/a.json.gz", "");
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(data))) {
      out.write(Bytes.utf8("{\"Item\":{\"id\":{\"S\":\"a\"}}}\n").array());
    }
    byte[] md5 = MessageDigest.getInstance("MD5").digest(Files.readAllBytes(data));
    write(
        export + "/manifest-files.json",
        "{'itemCount':1,'dataFileS3Key':'x/a.json.gz','md5Checksum':'%s'}"
            .formatted(Base64.getEncoder().encodeToString(md5)));
    write(
        export + "/manifest-summary.json", "{'itemCount':1,'tableArn':'arn:table/" + table + "'}");
    return data;
  }

  private static String capacity(int read, int write) {
    return ",'ProvisionedThroughput':{'ReadCapacityUnits':%d,'WriteCapacityUnits':%d}"
        .formatted(read, write);
  }

  private void writeTemplate(String property) throws IOException {
    write("template.yaml", TEMPLATE + "      " + property);
  }

  private Path write(String name, String text) throws IOException {
    return write(name, text, "UTF-8");
  }

  private Path write(String name, String text, String charset) throws IOException {
    Files.createDirectories(folder.resolve(name).getParent());
    return Files.write(folder.resolve(name), text.replace('\'', '"').getBytes(charset));
  }

  private static TableDefinition define(CreateTable request) {
    return engine.operations.define(TestEngine.ACCOUNT, request, null);
  }

  private Seed read() {
    return Seed.read(List.of(folder), new Parameters("eu-west-1", parameters), SeedTest::define);
  }

  private Map<String, Long> counts() {
    return read().tables().stream()
        .collect(Collectors.toMap(SeedTable::name, SeedTable::itemCount));
  }

  private void assertCreates(String members) {
    String request = ("{'TableName':'Orders'," + members + "}").replace('\'', '"');
    assertEquals(
        CreateTable.from(JsonFields.parse(Bytes.utf8(request)).object()),
        read().tables().get(0).request());
  }

  private void assertNoted(String expected) {
    String notes = String.join("\n", read().notes());
    assertTrue(notes.contains(expected), notes);
  }

  private String assertRefused(String expected) {
    String message = assertThrows(AdminException.class, this::read).getMessage();
    assertTrue(message.contains(expected), message);
    return message;
  }
}
