package io.stillpoint.engine.dynamodb.dispatch;

import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.ALLOW_ALL;
import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.TABLES;
import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.as;
import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.assertAllowed;
import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.assertDenied;
import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.conditional;
import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.principal;
import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.statement;
import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.tagging;
import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.access.BuiltInPolicies;
import io.stillpoint.engine.admin.Usage;
import io.stillpoint.engine.dynamodb.Call;
import io.stillpoint.engine.dynamodb.authorization.Authorizer;
import io.stillpoint.engine.dynamodb.authorization.DefinitionFinder;
import io.stillpoint.engine.policy.AccessRequest;
import io.stillpoint.engine.policy.Policy;
import io.stillpoint.engine.policy.Principal;
import io.stillpoint.engine.policy.RequestContext;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.engine.request.Role;
import io.stillpoint.engine.testing.TestBackend;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the resources, condition keys and errors of requests, and the built-in roles. */
@Tag("IAM-2")
class AuthorizationTest {
  private static final String MUSIC = "{'TableName':'Music'}";

  private final TestBackend home = TestBackend.inMemory();
  private final TestBackend far = TestBackend.inMemory();
  private final ApiServer server = new ApiServer(home, home.coordination(), far.storage());
  private final Client owner = server.client;

  @BeforeEach
  void createTable() {
    server.create("Music");
    server.awaitActive("Music");
  }

  @AfterEach
  void stop() {
    server.close();
    far.close();
    home.close();
  }

  private static Principal builtIn(Role role, String... patterns) {
    return BuiltInPolicies.principal(Caller.DEFAULT_ACCOUNT, "key", role, List.of(patterns));
  }

  @Test
  void deniesInDynamoDbsWords() {
    String start =
        "AccessDeniedException: User: arn:aws:iam::000000000000:user/app is not authorized to perform: dynamodb:DeleteTable on resource: "
            + TABLES
            + "Music ";
    assertEquals(
        start + "because no identity-based policy allows the dynamodb:DeleteTable action",
        with(owner, statement("Allow", "Scan", "*")).fails("DeleteTable", MUSIC));
    assertEquals(
        start + "with an explicit deny in an identity-based policy",
        with(owner, statement("Deny", "*", "*")).fails("DeleteTable", MUSIC));
  }

  @Test
  void judgesArnAsTheTablesName() {
    Client client = with(owner, ALLOW_ALL, statement("Deny", "*", TABLES + "Music"));
    assertDenied(client, "DescribeTable", "{'TableName':'" + TABLES + "Music'}");
  }

  @Test
  void keepsSessionPolicyOffTheTransportsThreadUnlessRequestIsSmall() {
    String json = "{'Statement':" + conditional("Deny", "'Null':{'aws:userid':'true'}") + "}";
    Policy policy = Policy.parse(Policy.Kind.SESSION, "session", json.replace('\'', '"'), "", "");
    AtomicReference<Thread> evaluator = new AtomicReference<>();
    RequestContext spy =
        key -> {
          evaluator.set(Thread.currentThread());
          return List.of();
        };
    Client session = PolicyClients.as(owner, new Principal("me", "me", List.of(policy), spy));

    assertDenied(session, "Scan", MUSIC);
    assertEquals(Thread.currentThread(), evaluator.get());
    assertDenied(session, "Scan", MUSIC + " ".repeat(5_000));
    assertNotEquals(Thread.currentThread(), evaluator.get(), "[IAM-2/thread]");
  }

  @Test
  void deniesOtherAccounts() {
    assertDenied(
        with(owner, ALLOW_ALL),
        "DescribeTable",
        "{'TableName':'arn:aws:dynamodb:us-east-1:111111111111:table/Music'}");
  }

  @Test
  void refusesCallThatDeclaresNothing() {
    Authorizer authorizer =
        new Authorizer(
            server.engine.tables, DefinitionFinder.NONE, server.engine.clock, () -> "us-east-1");
    Caller caller = new Caller(Caller.DEFAULT_ACCOUNT, "host", builtIn(Role.READ_ONLY));
    Call call = Call.control(List.of(), context -> Bytes.EMPTY);
    assertThrows(
        IllegalStateException.class, () -> authorizer.check(caller, call), "[IAM-2/undeclared]");
  }

  @Test
  void suppliesGlobalKeys() {
    for (String condition :
        List.of(
            "'IpAddress':{'aws:SourceIp':'192.0.2.0/24'}",
            "'Bool':{'aws:SecureTransport':'false'}",
            "'StringEquals':{'aws:RequestedRegion':'us-east-1','aws:ResourceAccount':'000000000000'}",
            "'DateGreaterThan':{'aws:CurrentTime':'2020-01-01T00:00:00Z'}",
            "'NumericLessThan':{'aws:EpochTime':'9999999999'}")) {
      assertAllowed(with(owner, conditional("Allow", condition)), "Scan", MUSIC);
    }
  }

  @Test
  void suppliesTagsOfRequest() {
    String create =
        "{'TableName':'New','AttributeDefinitions':[{'AttributeName':'h','AttributeType':'S'}],'KeySchema':[{'AttributeName':'h','KeyType':'HASH'}],'BillingMode':'PAY_PER_REQUEST','Tags':[{'Key':'team','Value':'%s'}]}";
    assertDenied(
        with(owner, statement("Allow", "CreateTable", "*")),
        "CreateTable",
        create.formatted("red"));
    Client notBlue =
        with(
            owner, ALLOW_ALL, conditional("Deny", "'StringEquals':{'aws:RequestTag/team':'blue'}"));
    assertDenied(notBlue, "CreateTable", create.formatted("blue"));
    assertAllowed(notBlue, "CreateTable", create.formatted("red"));
    assertDenied(notBlue, "TagResource", tagging(TABLES + "Music", "blue"));

    Client notes =
        with(owner, conditional("Allow", "'ForAllValues:StringEquals':{'aws:TagKeys':'note'}"));
    String untag = "{'ResourceArn':'" + TABLES + "Music','TagKeys':['%s']}";
    assertDenied(notes, "UntagResource", untag.formatted("team"));
    assertAllowed(notes, "UntagResource", untag.formatted("note"));
  }

  @Test
  void matchesPatternsOnlyWithTableNames() {
    Client client = as(owner, builtIn(Role.ADMIN, "*-test", "*stream*"));
    assertDenied(client, "Scan", "{'TableName':'Music','IndexName':'by-test'}");
    assertDenied(client, "DescribeStream", "{'StreamArn':'" + TABLES + "Music/stream/1'}");
    assertDenied(client, "ListStreams", MUSIC);
    assertAllowed(client, "DescribeLimits", "{}");
  }

  @Test
  void keepsReadersFromWriteTransactions() {
    String check =
        "{'TransactItems':[{'ConditionCheck':{'TableName':'Music','Key':{'h':{'S':'a'}},'ConditionExpression':'attribute_not_exists(h)'}}]}";
    assertDenied(as(owner, builtIn(Role.READ_ONLY)), "TransactWriteItems", check);
    assertAllowed(as(owner, builtIn(Role.READ_WRITE)), "TransactWriteItems", check);
  }

  @Test
  void filtersListingsOnlyByTableName() {
    server.create("Other");
    assertEquals(
        "{'TableNames':['Other']}",
        as(owner, builtIn(Role.READ_ONLY, "O*")).ok("ListTables", "{}"),
        "[IAM-2/listed]");
    assertEquals(
        "{'TableNames':['Music','Other']}",
        with(owner, statement("Allow", "ListTables", TABLES + "*")).ok("ListTables", "{}"));
    assertDenied(with(owner, statement("Allow", "*", TABLES + "Music")), "ListTables", "{}");
  }

  @Test
  void judgesListStreamsByTheTableThatItNames() {
    String streams = TABLES + "Music/stream/*";
    assertDenied(
        with(owner, ALLOW_ALL, statement("Deny", "ListStreams", streams)), "ListStreams", MUSIC);
    Client limited = with(owner, statement("Allow", "ListStreams", streams));
    assertAllowed(limited, "ListStreams", MUSIC);
    assertDenied(limited, "ListStreams", "{'TableName':'Other'}");
    assertDenied(limited, "ListStreams", "{}");
  }

  @Test
  void givesBuiltInRolesNoOtherRole() {
    AccessRequest assume =
        new AccessRequest(
            "sts:AssumeRole", "arn:aws:iam::000000000000:role/shop", RequestContext.EMPTY);
    assertFalse(builtIn(Role.ADMIN).evaluate(assume).isAllowed(), "[IAM-2/assume]");
  }

  @Test
  void countsSessionsByRole() {
    List.of("shop/ann", "shop/bob")
        .forEach(name -> as(owner, principal(name, ALLOW_ALL)).ok("Scan", MUSIC));
    assertEquals(
        List.of("shop/*"),
        server.service.usage().accessKeys().stream().map(Usage.Traffic::name).toList(),
        "[IAM-2/bounded]");
  }
}
