package io.stillpoint.engine.dynamodb.dispatch;

import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.ALLOW_ALL;
import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.TABLES;
import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.as;
import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.assertAllowed;
import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.assertDenied;
import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.statement;
import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.access.BuiltInPolicies;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Items;
import io.stillpoint.engine.admin.Servers;
import io.stillpoint.engine.deployment.ServerDetails;
import io.stillpoint.engine.deployment.ServerRegistry;
import io.stillpoint.engine.deployment.ServerRegistry.Report;
import io.stillpoint.engine.dynamodb.partiql.ItemAdmin;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.engine.request.Role;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.protocol.json.JsonFields;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Attaches each policy through one server, and sends the requests to another. */
@Tag("IAM-8")
class ResourcePolicyTest {
  private static final String ARN = TABLES + "Far";
  private static final String OWN = "{'ResourceArn':'" + ARN + "'}";
  private static final String NAME = "{'TableName':'Far'}";
  private static final String KEY = "{'TableName':'Far','Key':{'h':{'S':'a'}}}";
  private static final String SELECT =
      "{'Statement':'SELECT * FROM Far WHERE h = ?','Parameters':[{'S':'a'}]}";
  private static final String APP = "{'AWS':'arn:aws:iam::000000000000:user/app'}";
  private static final String DENY_ALL = rule("Deny", "'*'", "*");
  private static final String CONFIRM = ",'ConfirmRemoveSelfResourceAccess':true";
  private static final Items.Sender OPERATOR =
      new Items.Sender("shell", "ada", "", Caller.DEFAULT_ACCOUNT);

  private static final List<Map.Entry<String, String>> REQUESTS =
      List.of(
          Map.entry("GetItem", KEY),
          Map.entry("UpdateItem", KEY),
          Map.entry("DeleteItem", KEY),
          Map.entry("PutItem", KEY.replace("Key", "Item")),
          Map.entry("Scan", NAME),
          Map.entry("BatchGetItem", "{'RequestItems':{'Far':{'Keys':[{'h':{'S':'a'}}]}}}"),
          Map.entry(
              "BatchWriteItem",
              "{'RequestItems':{'Far':[{'PutRequest':{'Item':{'h':{'S':'a'}}}}]}}"),
          Map.entry("TransactGetItems", "{'TransactItems':[{'Get':" + KEY + "}]}"),
          Map.entry("TransactWriteItems", "{'TransactItems':[{'Delete':" + KEY + "}]}"),
          Map.entry("ExecuteStatement", SELECT),
          Map.entry("BatchExecuteStatement", "{'Statements':[" + SELECT + "]}"),
          Map.entry("ExecuteTransaction", "{'TransactStatements':[" + SELECT + "]}"),
          Map.entry("DescribeTable", NAME),
          Map.entry("ListTagsOfResource", OWN));

  private final TestBackend home = TestBackend.inMemory();
  private final TestBackend far = TestBackend.inMemory();
  private final ApiServer server = new ApiServer(home, home.coordination(), far.storage());
  private final ApiServer other = new ApiServer(home, home.coordination(), far.storage());
  private final Client admin =
      as(
          server.client,
          BuiltInPolicies.principal(Caller.DEFAULT_ACCOUNT, "app", Role.ADMIN, List.of()));
  private final Client stranger = with(server.client, statement("Allow", "ListTables", "*"));

  @BeforeEach
  void createTable() {
    other.create("Far");
    other.awaitActive("Far");
  }

  @AfterEach
  void stop() {
    server.close();
    other.close();
    far.close();
    home.close();
  }

  private static String rule(String effect, String principal, String action) {
    return "{'Effect':'%s','Principal':%s,'Action':'dynamodb:%s','Resource':'*'}"
        .formatted(effect, principal, action);
  }

  private static String when(String rule, String condition) {
    return rule.replace("'Resource'", "'Condition':{" + condition + "},'Resource'");
  }

  private static String document(String rules) {
    return "'" + ("{'Version':'2012-10-17','Statement':[" + rules + "]}").replace("'", "\\'") + "'";
  }

  private static String put(String arn, String rules, String more) {
    return "{'ResourceArn':'" + arn + "','Policy':" + document(rules) + more + "}";
  }

  /** Returns the revision. The first server has cached the definition from before. */
  private String attach(String rules) {
    other.client.ok("DeleteResourcePolicy", OWN);
    server.client.ok("Scan", NAME);
    return text(other.client.ok("PutResourcePolicy", put(ARN, rules, CONFIRM)), "RevisionId");
  }

  private static JsonFields parse(String response) {
    return JsonFields.parse(Bytes.utf8(response.replace('\'', '"')));
  }

  private static String text(String response, String member) {
    return parse(response).text(member);
  }

  private static void assertFails(Client client, String operation, String body, String expected) {
    Client.Reply reply = client.send(operation, body);
    assertTrue(reply.status() == 400 && reply.text().contains(expected), reply.text());
  }

  @Test
  void deniesEveryRequestWithAndWithoutKeys() {
    for (Client client : List.of(admin, server.client)) {
      REQUESTS.forEach(request -> {
        attach(DENY_ALL);
        assertDenied(client, request.getKey(), request.getValue());
        // Now the policy is cached.
        assertDenied(client, request.getKey(), request.getValue());
        other.client.ok("DeleteResourcePolicy", OWN);
        assertAllowed(client, request.getKey(), request.getValue());
      });
    }
  }

  @Test
  void refusesPolicyWhileServerWithoutPoliciesRuns() {
    String rule = rule("Deny", "'*'", "DeleteItem");
    String create =
        """
        {'TableName':'New','AttributeDefinitions':[{'AttributeName':'h','AttributeType':'S'}],
         'KeySchema':[{'AttributeName':'h','KeyType':'HASH'}],'BillingMode':'PAY_PER_REQUEST',
         'ResourcePolicy':%s}
        """
            .formatted(document(rule));
    admin.ok("PutResourcePolicy", put(ARN, rule, ""));
    reportPeer(/* enforcesPolicies= */ false);

    assertFails(admin, "PutResourcePolicy", put(ARN, rule, ""), "Upgrade peer");
    assertFails(admin, "CreateTable", create, "Upgrade peer");
    admin.ok("DeleteResourcePolicy", OWN);
    server.create("Plain");

    reportPeer(/* enforcesPolicies= */ true);
    admin.ok("PutResourcePolicy", put(ARN, rule, ""));
    admin.ok("CreateTable", create);
  }

  private void reportPeer(boolean enforcesPolicies) {
    var idle = new Servers.Activity(List.of(), Map.of(), 0, List.of(), List.of());
    var details = new ServerDetails("", "", "", 3, enforcesPolicies, Map.of(), "", List.of(), idle);
    var instances = Map.of(ServerRegistry.ANY_OTHER, ServerRegistry.Reach.SERVING);
    server.engine.deployment.servers.put(
        new Report("peer", Instant.EPOCH, instances, Map.of(), details),
        Deadline.after(Duration.ofSeconds(30)));
  }

  @Test
  void grantsWhatCallersOwnPoliciesLeaveOut() {
    REQUESTS.forEach(request -> {
      attach(rule("Allow", APP, "*"));
      server.engine.clock.advance(Duration.ofSeconds(1));
      assertAllowed(stranger, request.getKey(), request.getValue());
      server.client.ok("Scan", NAME);
      other.client.ok("DeleteResourcePolicy", OWN);
      assertDenied(stranger, request.getKey(), request.getValue());
    });
  }

  @Test
  void looksForNewGrantOncePerSecond() {
    AtomicInteger lookups = new AtomicInteger();
    StorageEngine counting =
        ApiServer.intercept(
            StorageEngine.class,
            far.storage(),
            (method, arguments) -> {
              if (method.equals("describe")
                  && Thread.currentThread().getName().startsWith("stillpoint-call")) {
                lookups.incrementAndGet();
              }
            });
    try (ApiServer counted = new ApiServer(home, home.coordination(), counting)) {
      counted.client.ok("Scan", NAME);
      Client denied = with(counted.client, statement("Allow", "ListTables", "*"));
      lookups.set(0);
      for (int i = 0; i < 20; i++) {
        assertDenied(denied, "GetItem", KEY);
      }
      assertEquals(1, lookups.get());
    }
  }

  @Test
  void neverOverridesCallersOwnDeny() {
    attach(rule("Allow", "'*'", "*"));
    assertDenied(with(server.client, ALLOW_ALL, statement("Deny", "GetItem", "*")), "GetItem", KEY);
  }

  @Test
  void grantsNothingToAccountsOrServices() {
    attach(
        String.join(
            ",",
            rule("Allow", "{'AWS':['000000000000','arn:aws:iam::111122223333:user/app']}", "*"),
            when(
                rule("Allow", "{'Service':'glue.amazonaws.com'}", "*"),
                "'ArnLike':{'aws:SourceArn':'*'}")));
    assertDenied(stranger, "GetItem", KEY);
  }

  @Test
  void deniesOnlyNamedPrincipalAndItems() {
    attach(when(rule("Deny", APP, "*"), "'ForAnyValue:StringEquals':{'dynamodb:LeadingKeys':'b'}"));
    String hidden = KEY.replace("'a'", "'b'");
    assertAllowed(admin, "GetItem", KEY);
    assertFails(admin, "GetItem", hidden, "with an explicit deny in a resource-based policy");
    assertAllowed(server.client, "GetItem", hidden);
    assertDenied(
        admin,
        "ExecuteStatement",
        "{'Statement':'SELECT * FROM Far WHERE h IN [?, ?]','Parameters':[{'S':'a'},{'S':'b'}]}");
    String batch =
        admin.ok(
            "BatchExecuteStatement",
            "{'Statements':[" + SELECT + "," + SELECT.replace("'a'", "'b'") + "]}");
    assertEquals(2, batch.split("AccessDenied", -1).length, batch);
  }

  @Test
  void judgesStreamByItsOwnPolicy() {
    String stream =
        parse(
                other.client.ok(
                    "UpdateTable",
                    "{'TableName':'Far','StreamSpecification':{'StreamEnabled':true,'StreamViewType':'NEW_IMAGE'}}"))
            .child("TableDescription")
            .text("LatestStreamArn");
    other.awaitActive("Far");
    String describe = "{'StreamArn':'" + stream + "'}";
    attach(DENY_ALL);
    assertAllowed(admin, "DescribeStream", describe);
    other.client.ok("DeleteResourcePolicy", OWN);
    String shard =
        parse(admin.ok("DescribeStream", describe))
            .child("StreamDescription")
            .children("Shards")
            .getFirst()
            .text("ShardId");
    String iterator =
        admin.ok(
            "GetShardIterator",
            "{'StreamArn':'%s','ShardId':'%s','ShardIteratorType':'LATEST'}"
                .formatted(stream, shard));
    assertAllowed(admin, "GetRecords", iterator);

    other.client.ok(
        "PutResourcePolicy",
        put(stream, DENY_ALL.replace("'Resource':'*'", "'Resource':'" + stream + "'"), CONFIRM));
    assertDenied(admin, "GetRecords", iterator);
    assertDenied(server.client, "DescribeStream", describe);
    assertAllowed(admin, "GetItem", KEY);
    assertTrue(isRefusedByEarlierVersion());
  }

  private boolean isRefusedByEarlierVersion() {
    return far.tables().stream()
        .anyMatch(table -> table.document().utf8().contains("\"format\":{\"N\":\"9\"}"));
  }

  @Test
  void raisesFormatOnlyWhileTableHasPolicy() {
    attach(DENY_ALL);
    assertTrue(isRefusedByEarlierVersion());
    other.client.ok("DeleteResourcePolicy", OWN);
    assertFalse(isRefusedByEarlierVersion());
  }

  @Test
  void changesPolicyOnlyAtExpectedRevision() {
    String first = attach(rule("Allow", APP, "Scan"));
    String expecting = ",'ExpectedRevisionId':'" + first + "'";
    assertEquals(
        first,
        text(
            admin.ok("PutResourcePolicy", put(ARN, " " + rule("Allow", APP, "Scan"), "")),
            "RevisionId"));
    String next =
        put(
            ARN,
            "{'Resource':['*'],'Action':['dynamodb:Query'],'Principal':'*','Effect':'Deny'}",
            expecting);
    String second = text(admin.ok("PutResourcePolicy", next), "RevisionId");
    assertNotEquals(first, second);
    assertFails(admin, "PutResourcePolicy", next, "has revision id " + second);
    assertFails(
        admin,
        "DeleteResourcePolicy",
        OWN.replace("}", ",'ExpectedRevisionId':'NO_POLICY'}"),
        "PolicyNotFound");
    assertEquals(
        ("{'Version':'2012-10-17','Statement':[" + rule("Deny", "'*'", "Query") + "]}")
            .replace('\'', '"'),
        text(other.client.ok("GetResourcePolicy", OWN), "Policy"));
    assertEquals(second, text(admin.ok("DeleteResourcePolicy", OWN), "RevisionId"));
    assertFails(admin, "GetResourcePolicy", OWN, "PolicyNotFound");
  }

  @Test
  void refusesWhatItCannotEvaluate() {
    String allow = rule("Allow", "'*'", "Scan");
    for (String rules :
        List.of(
            when(allow, "'StringEquals':{'aws:SourceVpce':'a'}"),
            allow.replace("Scan", "Scna"),
            allow.replace("dynamodb:Scan", "s3:GetObject"),
            allow.replace("'Principal':'*',", ""),
            DENY_ALL.replace("Principal", "NotPrincipal"),
            DENY_ALL.replace("'Resource':'*'", "'Resource':'" + TABLES + "Near'"),
            DENY_ALL.replace("'Resource':'*'", "'Resource':'" + ARN + "/stream/*'"),
            "{")) {
      assertFails(admin, "PutResourcePolicy", put(ARN, rules, CONFIRM), "Invalid policy document");
    }
    assertFails(admin, "GetResourcePolicy", OWN, "PolicyNotFound");
  }

  @Test
  void locksOutOnlyOnRequestAndNeverTheOperator() {
    assertFails(admin, "PutResourcePolicy", put(ARN, DENY_ALL, ""), "will not allow you to update");
    assertAllowed(admin, "GetItem", KEY);
    admin.ok("PutResourcePolicy", put(ARN, DENY_ALL, CONFIRM));
    assertDenied(admin, "DeleteResourcePolicy", OWN);

    ItemAdmin items = new ItemAdmin(server.client.handler());
    Items.Query select = new Items.Query("SELECT * FROM Far", null, 1, null);
    assertThrows(AdminException.class, () -> items.select(OPERATOR, select));
    assertTrue(items.deleteResourcePolicy(OPERATOR, ARN));
    assertAllowed(admin, "GetItem", KEY);
  }

  @Test
  void createsTableWithPolicyThatCoversItsIndex() {
    String create =
        """
        {'TableName':'New','BillingMode':'PAY_PER_REQUEST','ResourcePolicy':%s,
         'AttributeDefinitions':[{'AttributeName':'h','AttributeType':'S'}],
         'KeySchema':[{'AttributeName':'h','KeyType':'HASH'}],
         'GlobalSecondaryIndexes':[{'IndexName':'all','Projection':{'ProjectionType':'ALL'},
           'KeySchema':[{'AttributeName':'h','KeyType':'HASH'}]}]}
        """;
    String valid =
        create.replace(
            "%s",
            document(DENY_ALL.replace("'Resource':'*'", "'Resource':'" + TABLES + "New/index/*'")));
    assertDenied(with(server.client, statement("Allow", "CreateTable", "*")), "CreateTable", valid);
    assertFails(
        admin,
        "CreateTable",
        create.replace("%s", document(DENY_ALL)),
        "will not allow you to update");
    admin.ok("CreateTable", valid);
    server.awaitActive("New");
    assertAllowed(admin, "Scan", "{'TableName':'New'}");
    assertDenied(admin, "Scan", "{'TableName':'New','IndexName':'all'}");
  }
}
