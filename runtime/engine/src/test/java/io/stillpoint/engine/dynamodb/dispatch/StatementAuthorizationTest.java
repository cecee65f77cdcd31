package io.stillpoint.engine.dynamodb.dispatch;

import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.ALLOW_ALL;
import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.assertAllowed;
import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.assertDenied;
import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.conditional;
import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.engine.access.BuiltInPolicies;
import io.stillpoint.engine.policy.Principal;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.engine.request.Role;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.Projection;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how roles, table patterns and policies apply to PartiQL statements. */
@Tag("DDB-7")
class StatementAuthorizationTest {
  private final Sqlite sqlite = Sqlite.inMemory();
  private final Server server = new Server(sqlite.storage());
  private final Client owner = new Client(server.engine().handler());

  @AfterEach
  void stop() {
    server.close();
    sqlite.close();
  }

  private Client client(Role role) {
    Caller caller =
        new Caller(
            Caller.DEFAULT_ACCOUNT,
            "localhost",
            BuiltInPolicies.principal(Caller.DEFAULT_ACCOUNT, "key", role, List.of("mine*")));
    return new Client((request, reply) ->
        server.engine().handler().handle(request.authenticatedAs(caller), reply));
  }

  private static String statement(String verb, String table) {
    return "{'Statement':'%s FROM %s WHERE h = ?','Parameters':[{'S':'a'}]}".formatted(verb, table);
  }

  @Test
  void checksEveryStatement() {
    List.of("mine", "mine2", "other").forEach(table -> server.create(table, false));
    check("ExecuteStatement", null);
    check("BatchExecuteStatement", "Statements");
    check("ExecuteTransaction", "TransactStatements");
  }

  private void check(String operation, String list) {
    BinaryOperator<String> request =
        (verb, table) ->
            list == null
                ? statement(verb, table)
                : "{'%s':[%s,%s]}"
                    .formatted(list, statement(verb, "mine2"), statement(verb, table));
    Client reader = client(Role.READ_ONLY);
    Client writer = client(Role.READ_WRITE);
    reader.ok(operation, request.apply("SELECT *", "mine"));
    writer.ok(operation, request.apply("DELETE", "mine"));
    assertDenied(reader, operation, request.apply("DELETE", "mine"));
    assertDenied(reader, operation, request.apply("SELECT *", "other"));
    assertDenied(writer, operation, request.apply("DELETE", "other"));
  }

  @Test
  @Tag("IAM-3")
  void judgesEachAlternativeAlone() {
    createShop();
    Client onlyA = with(owner, conditional("Allow", partition("ForAnyValue", "a")));
    Client notB = with(owner, ALLOW_ALL, conditional("Deny", partition("ForAllValues", "b")));
    Client both =
        with(
            owner,
            conditional("Allow", partition("ForAllValues", "a")),
            conditional("Allow", partition("ForAllValues", "b")));
    for (String source :
        List.of(
            "shop WHERE h IN [`a`, `b`]",
            "shop WHERE h IN [`a`, `b`] ORDER BY h DESC",
            "shop WHERE h = `b` OR h = `a`",
            "shop WHERE (h = `a` AND r = 1) OR (h = `b` AND r = 1)",
            "shop.byG WHERE g IN [`a`, `b`]")) {
      String select = text("SELECT * FROM " + source);
      assertDenied(onlyA, "ExecuteStatement", select);
      assertDenied(notB, "ExecuteStatement", select);
      assertAllowed(both, "ExecuteStatement", select);
    }
    assertAllowed(
        onlyA, "ExecuteStatement", text("SELECT * FROM shop WHERE h = `a` AND r IN [1, 2]"));
  }

  /** Each comparison of the attributes reads the variable once. */
  @Test
  @Tag("IAM-3")
  void doesNotCompareAttributesForEachAlternative() {
    createShop();
    Principal app =
        PolicyClients.principal(
            "app",
            conditional(
                "Allow",
                "'ForAllValues:StringLike':{'dynamodb:Attributes':['${aws:username}','*'],'dynamodb:LeadingKeys':'?'}"));
    AtomicInteger comparisons = new AtomicInteger();
    Principal counting =
        new Principal(
            app.name(),
            app.arn(),
            app.policies(),
            key -> {
              if (key.equals("aws:username")) {
                comparisons.incrementAndGet();
              }
              return List.of();
            });
    assertAllowed(
        PolicyClients.as(owner, counting),
        "ExecuteStatement",
        text("SELECT * FROM shop WHERE h IN [`a`, `b`, `c`, `d`, `e`]"));
    assertEquals(2, comparisons.get());
  }

  @Test
  @Tag("IAM-3")
  void namesTheEnclosingBatch() {
    createShop();
    Client client =
        with(
            owner,
            ALLOW_ALL,
            conditional(
                "Deny", "'StringEquals':{'dynamodb:EnclosingOperation':'BatchExecuteStatement'}"));
    assertDenied(client, "BatchExecuteStatement", list("Statements", update("a")));
    assertFalse(isUpdated("a"));
    assertAllowed(client, "ExecuteStatement", text(update("a")));
  }

  @Test
  @Tag("IAM-3")
  void hasFullTableScanOnlyInSingleStatement() {
    createShop();
    Client absent = with(owner, conditional("Allow", "'Null':{'dynamodb:FullTableScan':'true'}"));
    String select = "SELECT * FROM shop WHERE h = `a` AND r = 1";
    assertAllowed(absent, "BatchExecuteStatement", list("Statements", select));
    assertAllowed(absent, "ExecuteTransaction", list("TransactStatements", select));
    assertAllowed(
        absent,
        "ExecuteTransaction",
        list("TransactStatements", "EXISTS(" + select + " AND g = `a`)", update("b")));
    assertDenied(absent, "ExecuteStatement", text(select));
  }

  @Test
  @Tag("IAM-3")
  void countsTheTablesKeysAmongTheAttributes() {
    createShop();
    String allowed = "'ForAllValues:StringEquals':{'dynamodb:Attributes':['h','g'%s]}";
    Client withKeys = with(owner, conditional("Allow", allowed.formatted(",'r'")));
    Client withoutSortKey = with(owner, conditional("Allow", allowed.formatted("")));
    for (String source :
        List.of("shop WHERE g = `a`", "shop WHERE h = `a`", "shop.byG WHERE g = `a`")) {
      assertDenied(withoutSortKey, "ExecuteStatement", text("SELECT h FROM " + source));
      assertAllowed(withKeys, "ExecuteStatement", text("SELECT h FROM " + source));
    }
    String read =
        "{'TableName':'shop','AttributesToGet':['h'],'KeyConditions':{'h':{'ComparisonOperator':'EQ','AttributeValueList':[{'S':'a'}]}}}";
    for (String operation : List.of("Query", "Scan")) {
      assertDenied(withoutSortKey, operation, read);
      assertAllowed(withKeys, operation, read);
    }
  }

  @Test
  @Tag("IAM-3")
  void givesInsertReturnValuesOfNone() {
    createShop();
    assertAllowed(
        with(owner, conditional("Allow", "'StringEquals':{'dynamodb:ReturnValues':'NONE'}")),
        "ExecuteStatement",
        text("INSERT INTO shop VALUE {`h`: `c`, `r`: 1}"));
  }

  /** Only the first denial needs the table's definition. */
  @Test
  @Tag("IAM-2")
  void runsTheAllowedStatementsOfBatch() {
    createShop();
    String reply = mayOnlyUpdateA().ok("BatchExecuteStatement", list("Statements", mixedWrites()));
    assertFalse(isUpdated("b"), "[IAM-2/part]");
    assertTrue(owner.ok("Scan", "{'TableName':'shop'}").contains("'c'"), "[IAM-2/part]");
    assertTrue(isUpdated("a"), "[IAM-2/others] " + reply);
    assertTrue(
        reply.matches(
            ".*'AccessDenied'.*PartiQLUpdate.*\\{'TableName':'shop'}.*'AccessDenied'.*PartiQLDelete.*"),
        reply);
  }

  @Test
  @Tag("IAM-2")
  void cancelsTransactionWithDeniedStatements() {
    createShop();
    Client.Reply reply =
        mayOnlyUpdateA().send("ExecuteTransaction", list("TransactStatements", mixedWrites()));
    assertFalse(isUpdated("a") || isUpdated("b"), "[IAM-2/part]");
    assertEquals("TransactionCanceledException", reply.type());
    assertTrue(reply.message().endsWith("[AccessDenied, None, AccessDenied]"), reply.text());
  }

  private Client mayOnlyUpdateA() {
    return with(
        owner,
        PolicyClients.statement("Deny", "PartiQLDelete", "*"),
        conditional("Allow", partition("ForAllValues", "a")));
  }

  private static String[] mixedWrites() {
    return new String[] {update("b"), update("a"), "DELETE FROM shop WHERE h = `c` AND r = 2"};
  }

  private void createShop() {
    server.create(
        "shop",
        true,
        Server.index(
            "byG", IndexDefinition.Kind.GLOBAL, 16, Server.s("g"), null, Projection.Type.ALL));
    for (String item : List.of("`a`, `r`: 1, `g`: `a`", "`b`, `r`: 1, `g`: `b`", "`c`, `r`: 2")) {
      owner.ok("ExecuteStatement", text("INSERT INTO shop VALUE {`h`: " + item + "}"));
    }
  }

  private static String partition(String quantifier, String value) {
    return "'%s:StringEquals':{'dynamodb:LeadingKeys':['%s']}".formatted(quantifier, value);
  }

  private static String update(String partition) {
    return "UPDATE shop SET updated = 1 WHERE h = `" + partition + "` AND r = 1";
  }

  private boolean isUpdated(String partition) {
    return owner
        .ok("ExecuteStatement", text("SELECT * FROM shop WHERE h = `" + partition + "`"))
        .contains("updated");
  }

  /** A backtick stands for PartiQL's single quote. */
  private static String text(String statement) {
    return "{'Statement':'" + statement.replace("`", "\\u0027") + "'}";
  }

  private static String list(String member, String... statements) {
    return Stream.of(statements)
        .map(StatementAuthorizationTest::text)
        .collect(Collectors.joining(",", "{'" + member + "':[", "]}"));
  }
}
