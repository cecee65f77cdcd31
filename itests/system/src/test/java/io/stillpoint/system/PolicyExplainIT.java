package io.stillpoint.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.stillpoint.tck.history.load.SdkTable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.model.StsException;

/** Tests {@code policy:explain}, and the web console's API for the page Access. */
@Tag("IAM-7")
class PolicyExplainIT {
  private static final String AUTHORIZATION = "Authorization";
  private static final String ISSUER = "https://localhost/cluster";
  private static final String POLICY =
      json(
          """
          {'Version':'2012-10-17','Statement':[
           {'Sid':'Own','Effect':'Allow','Action':'dynamodb:*','Resource':'*','Condition':
            {'ForAnyValue:StringEquals':{'dynamodb:LeadingKeys':'${aws:PrincipalTag/tenant}'}}},
           {'Sid':'Web','Effect':'Allow','Action':'dynamodb:*','Resource':'*','Condition':
            {'StringEquals':{'localhost/cluster:sub':'ada'}}},
           {'Sid':'Office','Effect':'Allow','Action':'dynamodb:*','Resource':'*','Condition':
            {'IpAddress':{'aws:SourceIp':'10.0.0.0/8'},'Bool':{'aws:SecureTransport':'true'}}},
           {'Sid':'Keep','Effect':'Deny','Action':'dynamodb:DeleteItem','Resource':'*'}]}\
          """);
  private static final String PUT =
      json("{'TableName':'Orders','Item':{'h':{'S':'acme'},'r':{'S':'1'}}}");
  private static final String KEY =
      json("{'TableName':'Orders','Key':{'h':{'S':'acme'},'r':{'S':'1'}}}");

  @TempDir static Path data;
  private static FelixServer server;
  private static AdminClient admin;
  private static AwsCredentialsProvider batchKey;
  private static DynamoDbClient sdk;
  private static String viewer;

  @BeforeAll
  static void start() {
    server = FelixServer.start(data, "path=data/local.db");
    admin = new AdminClient(server);
    try (DynamoDbClient unsigned = SharedServer.client(server.endpoint())) {
      SdkTable.create(unsigned, "Orders", "h", "r", Duration.ofMinutes(1));
    }
    admin.shell("issuer:add", ISSUER, "--audience=stillpoint");
    admin.shell("role:create", "shop", "--policy=" + POLICY);
    JsonNode key = run("key:create", "batch", "--role=shop", "--tag=tenant=acme");
    batchKey =
        () ->
            AwsBasicCredentials.create(
                key.get("accessKeyId").asText(), key.get("secretAccessKey").asText());
    sdk =
        DynamoDbClient.builder()
            .endpointOverride(server.endpoint())
            .region(Region.US_EAST_1)
            .credentialsProvider(batchKey)
            .build();
    viewer = "Bearer " + run("operator:create", "vic").get("token").asText();
  }

  @AfterAll
  static void stop() {
    sdk.close();
    server.close();
  }

  @ParameterizedTest
  @CsvSource({
    "(Own), shop --tag=tenant=acme",
    "(Own), --key=batch",
    "no identity policy, shop --tag=tenant=globex",
    "(Web), shop --claim=sub=ada --claim=iss=" + ISSUER,
    "(Office), shop --source-ip=10.1.2.3 --tls",
    "no identity policy, shop --source-ip=10.1.2.3",
    "no identity policy, shop --tls"
  })
  void namesDecidingStatement(String expected, String sender) {
    assertContains(expected, explain(PUT, sender).at("/checks/0/decision").asText());
  }

  @Test
  void appliesSessionPolicy() {
    String narrow =
        json("{'Statement':{'Effect':'Allow','Action':'dynamodb:GetItem','Resource':'*'}}");
    JsonNode explanation = explain(PUT, "shop --tag=tenant=acme --session-policy=" + narrow);
    assertContains("no session policy", explanation.at("/checks/0/decision").asText());
  }

  @Test
  void explainsImportByTheRulesThatDecideIt() {
    String policy =
        json(
            """
            {'Statement':[
             {'Effect':'Allow','Action':'*','NotResource':'arn:aws:dynamodb:*:*:table/Pay'},
             {'Effect':'Deny','Action':'*','Resource':'arn:aws:dynamodb:*:*:table/Pay'}]}\
            """);
    admin.shell("role:create", "loader", "--policy=" + policy);
    String request =
        json(
            "{'S3BucketSource':{'S3Bucket':'files'},'InputFormat':'CSV','TableCreationParameters':{'TableName':'Fresh','BillingMode':'PAY_PER_REQUEST','KeySchema':[{'AttributeName':'h','KeyType':'HASH'}],'AttributeDefinitions':[{'AttributeName':'h','AttributeType':'S'}]}}");

    JsonNode denied =
        explain(request, "loader --operation=ImportTable")
            .get("checks")
            .valueStream()
            .filter(check -> !check.get("allowed").asBoolean())
            .findFirst()
            .orElseThrow();

    assertEquals(List.of("false", "true"), denied.findValuesAsText("matched"));
  }

  @Test
  void showsEveryPartOfTransaction() {
    String other = KEY.replace("acme", "globex");
    JsonNode explanation =
        explain(
            json("{'TransactItems':[{'Put':" + PUT + "},{'Delete':" + other + "}]}"),
            "--key=batch");
    assertFalse(explanation.get("allowed").asBoolean());
    assertEquals(
        List.of("dynamodb:PutItem", "dynamodb:DeleteItem"), explanation.findValuesAsText("action"));
    assertEquals("globex", explanation.at("/checks/1/context/dynamodb:leadingkeys/0").asText());
    assertContains("(Keep)", explanation.at("/checks/1/decision").asText());
  }

  @Test
  void doesNotRunAllowedRequest() {
    assertTrue(explain(PUT, "--key=batch").get("allowed").asBoolean());
    JsonNode deletion =
        explain(
            json("{'TableName':'Orders'}"),
            "shop --operation=delete-table --source-ip=10.1.2.3 --tls");
    assertTrue(deletion.get("allowed").asBoolean());
    assertFalse(
        sdk.getItem(get -> get.tableName("Orders").consistentRead(true).key(key("acme")))
            .hasItem());
  }

  @ParameterizedTest
  @CsvSource({
    "Cannot infer the operation, shop",
    "has no operation, shop --operation=Fetch",
    "no declared role, admin",
    "no active key, --key=nobody",
    "Give either, --key=batch --tag=tenant=acme",
    "needs the claim iss, shop --claim=sub=ada",
    "Statement, shop --session-policy={}"
  })
  void refusesInvalidQuestion(String expected, String arguments) {
    assertContains(
        expected, assertThrows(RuntimeException.class, () -> explain(KEY, arguments)).getMessage());
  }

  @Test
  void readsNoFileForRemoteOperator() throws Exception {
    String request = Files.writeString(data.resolve("request.json"), PUT).toString();
    String policy = Files.writeString(data.resolve("policy.json"), POLICY).toString();
    assertContains("PutItem", postAsViewer(PUT, POLICY));
    assertContains("cannot name a file", postAsViewer(request, POLICY));
    assertContains("cannot name a file", postAsViewer(PUT, policy));
  }

  @Test
  void requiresSignInEvenOnLoopback() {
    assertEquals(401, admin.get("/api/access").statusCode());
    assertEquals(401, admin.post("/api/access/explain", "{}").statusCode());
  }

  @Test
  void listsDenialsWithStatementButWithoutValues() {
    assertThrows(
        DynamoDbException.class,
        () -> sdk.deleteItem(delete -> delete.tableName("Orders").key(key("confidential"))));
    try (StsClient sts =
        StsClient.builder()
            .endpointOverride(server.endpoint())
            .region(Region.US_EAST_1)
            .credentialsProvider(batchKey)
            .build()) {
      assertThrows(
          StsException.class,
          () ->
              sts.assumeRole(assume ->
                  assume.roleArn("arn:aws:iam::000000000000:role/shop").roleSessionName("try")));
    }
    String page = admin.get("/api/access", AUTHORIZATION, viewer).body();
    JsonNode denials = AdminClient.parse(page).get("denials");
    assertEquals(
        List.of("sts:AssumeRole", "dynamodb:DeleteItem"), denials.findValuesAsText("action"));
    assertContains("(Keep)", denials.at("/1/decision").asText());
    assertFalse(page.contains("confidential"), page);
  }

  private static String postAsViewer(String request, String sessionPolicy) throws Exception {
    Map<String, String> form =
        Map.of("role", "shop", "request", request, "session-policy", sessionPolicy);
    return admin
        .post(
            "/api/access/explain",
            new ObjectMapper().writeValueAsString(form),
            AUTHORIZATION,
            viewer)
        .body();
  }

  private static JsonNode explain(String request, String arguments) {
    return run("policy:explain", ("--request=" + request + " " + arguments).split(" "));
  }

  private static JsonNode run(String command, String... arguments) {
    return AdminClient.parse(
        admin.shell(
            command,
            Stream.concat(Stream.of(arguments), Stream.of("--json")).toArray(String[]::new)));
  }

  private static Map<String, AttributeValue> key(String tenant) {
    return Map.of("h", AttributeValue.fromS(tenant), "r", AttributeValue.fromS("1"));
  }

  private static String json(String text) {
    return text.replace('\'', '"');
  }

  private static void assertContains(String expected, String actual) {
    assertTrue(actual.contains(expected), actual);
  }
}
