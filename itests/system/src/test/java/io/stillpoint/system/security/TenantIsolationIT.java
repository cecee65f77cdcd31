package io.stillpoint.system.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.stillpoint.system.Waits;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tries to reach another tenant's items and a hidden attribute by every operation. Also pins the
 * leaks that AWS's rules allow, of which docs/operating/policy-reference.md warns.
 */
@Tag("IAM-3")
class TenantIsolationIT {
  private static final String DENIED = "AccessDenied";
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String PARTITION = "'dynamodb:LeadingKeys':'${aws:PrincipalTag/tenant}'";
  private static final String ATTRIBUTES =
      "'dynamodb:Attributes':['h','r','k','note','place','seller']";
  private static final String NO_WHOLE_ITEMS =
      """
      'StringEqualsIfExists':{'dynamodb:Select':'SPECIFIC_ATTRIBUTES',
                              'dynamodb:ReturnValues':['NONE','UPDATED_OLD','UPDATED_NEW']}\
      """;
  private static final String OWN_ITEM = "'TableName':'$SHOP','Key':{'h':$OWN,'r':{'N':'1'}}";
  private static final String OWN_QUERY =
      """
      'TableName':'$SHOP','KeyConditionExpression':'h = :h','ExpressionAttributeValues':{':h':$OWN},
      'ProjectionExpression':'note'\
      """;

  @TempDir static Path data;
  private static SecuredServer server;
  private static List<SharedTable> tables;
  private static SharedTable shop;

  @BeforeAll
  static void start() throws Exception {
    server = new SecuredServer(data);
    server.createKeys();
    server.createResources();
    String own = "'ForAllValues:StringEquals':{" + PARTITION + "," + ATTRIBUTES + "}";
    createKey("tenant", own, NO_WHOLE_ITEMS, "'Null':{'dynamodb:LeadingKeys':'false'}");
    createKey("analyst", "'ForAllValues:StringEquals':{" + ATTRIBUTES + "}", NO_WHOLE_ITEMS);
    createKey("careless", own);
    tables = Stream.of("S", "N", "B").map(type -> new SharedTable(server, type)).toList();
    tables.forEach(SharedTable::create);
    shop = tables.get(0);
    shop.ok(
        "owner",
        "PutItem",
        "{'TableName':'$NAME','Item':{'k':{'N':'1'},'e':{'L':[{'N':'1'}]},'secret':{'S':'classified'}}}");
  }

  /** Creates a key whose role allows every action, so that only the conditions restrain it. */
  private static void createKey(String name, String... conditions) throws Exception {
    String policy =
        """
        {'Version':'2012-10-17',
         'Statement':{'Effect':'Allow','Action':'dynamodb:*','Resource':'*','Condition':{%s}}}\
        """
            .formatted(String.join(",", conditions));
    Path file = Files.writeString(data.resolve(name + ".json"), policy.replace('\'', '"'));
    String account = "--account=" + SecuredServer.ACCOUNT;
    server.process.command("role:create", name, account, "--policy", file.toString());
    server.addKey(
        server.process.command(
            "key:create",
            name,
            account,
            "--json",
            "--role=" + name,
            "--tag=tenant=" + SharedTable.OWN));
  }

  @AfterAll
  static void stop() {
    if (server != null) {
      server.close();
    }
  }

  @BeforeEach
  void resetItems() {
    shop.resetItems();
  }

  @TestFactory
  Stream<DynamicTest> allowsRequestsAndDeniesTheirHostileVariants() throws IOException {
    return AttackTemplate.load().stream()
        .map(template ->
            DynamicTest.dynamicTest(
                template.operation() + " " + template.legitimate(),
                () -> tables.forEach(table -> attack(table, template))));
  }

  @Test
  void keepsTenantsApartAcrossASwap() throws Exception {
    server.process.command("instance:add spare --backend sqlite path=spare.db");
    String table = " shopS --account=" + SecuredServer.ACCOUNT;
    for (String step : List.of("swap:start" + table + " --to spare", "swap:finish" + table)) {
      server.process.command(step);
      server.process.command("swap:status" + table + " --wait");
      AttackTemplate.load().forEach(template -> assertAttacksDenied(shop, template));
      shop.ok("tenant", "Query", "{" + OWN_QUERY + "}");
    }
  }

  private static void attack(SharedTable table, AttackTemplate template) {
    assertAttacksDenied(table, template);
    String response = table.ok(template.key(), template.operation(), template.legitimate());
    assertFalse(response.contains("classified"), response);
  }

  private static void assertAttacksDenied(SharedTable table, AttackTemplate template) {
    table.resetItems();
    String before = table.items();
    assertFalse(template.attacks().isEmpty());
    for (String attack : template.attacks()) {
      ApiRequest request = table.request(template.key(), template.operation(), attack);
      assertEquals(DENIED, request.outcome(), request.body());
    }
    assertEquals(before, table.items());
  }

  /**
   * The samples name the items of others, or whole tables with their streams, backups and exports.
   */
  @Test
  void deniesEveryOperationOutsideThePartition() throws IOException {
    Set<String> unattacked = new TreeSet<>(server.targets.keySet());
    for (Sample sample : Sample.load()) {
      unattacked.remove(sample.operation());
      assertEquals(
          DENIED,
          shop.request("tenant", sample.operation(), sample.body()).outcome(),
          sample.toString());
    }
    for (String operation : unattacked) {
      assertEquals(
          "UnknownOperation",
          shop.request("owner", operation, "{}").outcome(),
          operation + " needs a row in security/operations.tsv");
    }
  }

  @Test
  void hasTemplatesForEveryOperationOnItems() throws IOException {
    Set<String> attacked =
        AttackTemplate.load().stream().map(AttackTemplate::operation).collect(Collectors.toSet());
    for (Sample sample : Sample.load()) {
      boolean namesItems = sample.body().matches(".*('k':|'Statement'|Expression').*");
      assertTrue(
          !namesItems || attacked.contains(sample.operation()),
          sample.operation() + " needs a row in security/tenants.tsv");
    }
  }

  @Test
  void rejectsStartKeyInOtherPartition() {
    String query = "{" + OWN_QUERY + ",'ExclusiveStartKey':{'h':%s,'r':{'N':'0'}}}";
    assertContains("visible", shop.ok("tenant", "Query", query.formatted("$OWN")));
    assertEquals(
        "Validation", shop.request("tenant", "Query", query.formatted("$OTHER")).outcome());
  }

  @Test
  void rejectsStolenAndForgedNextTokens() throws IOException {
    String select =
        "{'Statement':'SELECT note FROM $SHOP WHERE h = ?','Limit':1,'Parameters':[%s]%s}";
    BiFunction<String, String, String> resume =
        (tenant, token) ->
            shop.request(
                    "tenant",
                    "ExecuteStatement",
                    select.formatted(tenant, ",'NextToken':'" + token + "'"))
                .outcome();
    String own =
        member("NextToken", shop.ok("tenant", "ExecuteStatement", select.formatted("$OWN", "")));
    String stolen =
        member("NextToken", shop.ok("owner", "ExecuteStatement", select.formatted("$OTHER", "")));
    byte[] forged =
        new String(Base64.getDecoder().decode(own), StandardCharsets.ISO_8859_1)
            .replace(SharedTable.OWN, SharedTable.OTHER)
            .getBytes(StandardCharsets.ISO_8859_1);
    assertEquals("OK", resume.apply("$OWN", own));
    assertEquals(DENIED, resume.apply("$OTHER", stolen));
    assertEquals("Validation", resume.apply("$OWN", stolen));
    assertEquals("Validation", resume.apply("$OWN", Base64.getEncoder().encodeToString(forged)));
  }

  @Test
  void deniesReplayOfOtherTenantsTransaction() {
    String write = deleteWithToken("replayed", "$OTHER");
    shop.ok("owner", "TransactWriteItems", write);
    assertEquals(DENIED, shop.request("tenant", "TransactWriteItems", write).outcome());
  }

  @Test
  void leaksThatTokenIsInUse() {
    shop.ok("owner", "TransactWriteItems", deleteWithToken("guessed", "$OTHER"));
    assertEquals(
        "IdempotentParameterMismatch",
        shop.request("tenant", "TransactWriteItems", deleteWithToken("guessed", "$OWN")).outcome());
  }

  private static String deleteWithToken(String token, String tenant) {
    return """
    {'ClientRequestToken':'%s',
     'TransactItems':[{'Delete':{'TableName':'$SHOP','Key':{'h':%s,'r':{'N':'1'}}}}]}\
    """
        .formatted(token, tenant);
  }

  @Test
  void neverRunsStatementsThatHaveNoKeys() {
    String before = shop.items();
    for (String statement : List.of("SELECT * FROM $SHOP", "DELETE FROM $SHOP WHERE r = 1")) {
      String list = "[{'Statement':'" + statement + "'}]}";
      assertContains(
          "ValidationError",
          shop.request("careless", "BatchExecuteStatement", "{'Statements':" + list).send());
      assertContains(
          "TransactStatements[0]",
          shop.request("careless", "ExecuteTransaction", "{'TransactStatements':" + list).send());
    }
    assertEquals(before, shop.items());
  }

  @Test
  void allowsVectorSearchOnlyWithoutConditionsOnItems() {
    String search = "{'TableName':'$NAME','IndexName':'near','SearchVector':[{'N':'1'}],'TopK':1}";
    for (String key : List.of("tenant", "analyst", "careless")) {
      assertEquals(DENIED, shop.request(key, "SearchVectors", search).outcome(), key);
    }
    assertContains("classified", shop.ok("read-only", "SearchVectors", search));
  }

  @Test
  void leaksWholeTableUnlessLeadingKeysMustExist() {
    assertContains("classified item", shop.ok("careless", "Scan", "{'TableName':'$SHOP'}"));
    assertContains(
        "classified item",
        shop.ok("careless", "ExecuteStatement", "{'Statement':'SELECT note FROM $SHOP'}"));
    Waits.until(
        "the stream shows the item",
        () ->
            shop.ok("careless", "GetRecords", "{'ShardIterator':'$ITERATOR'}")
                .contains("classified"));
    shop.ok("careless", "ExportTableToPointInTime", "{'TableArn':'$ARN','S3Bucket':'files'}");
  }

  @Test
  void leaksAttributeUnlessSelectAndReturnValuesAreRestricted() {
    assertContains("classified attribute", shop.ok("careless", "GetItem", "{" + OWN_ITEM + "}"));
    assertContains(
        "classified attribute",
        shop.ok("careless", "UpdateItem", "{" + OWN_ITEM + ",'ReturnValues':'ALL_NEW'}"));
  }

  @Test
  void leaksIndexKeyInLastEvaluatedKey() {
    assertContains(
        "classified attribute",
        shop.ok("tenant", "Query", "{" + OWN_QUERY + ",'IndexName':'bySecret','Limit':1}"));
  }

  @Test
  void leaksItemIntoOtherPartitionOfGlobalIndex() {
    shop.ok(
        "tenant",
        "UpdateItem",
        "{" + OWN_ITEM + ",'AttributeUpdates':{'seller':{'Value':$OTHER}}}");
    shop.ok(
        "owner",
        "ExecuteStatement",
        "{'Statement':'UPDATE $SHOP SET seller = ? WHERE h = ? AND r = 1','Parameters':[$OWN,$OTHER]}");
    assertContains(
        "classified item",
        shop.ok(
            "tenant",
            "ExecuteStatement",
            "{'Statement':'SELECT note FROM $SHOP.bySellerAlone WHERE seller = ? AND place = 1','Parameters':[$OWN]}"));
  }

  @Test
  void letsPutEraseHiddenAttribute() {
    shop.ok("tenant", "PutItem", "{'TableName':'$SHOP','Item':{'h':$OWN,'r':{'N':'1'}}}");
    assertFalse(shop.items().contains("classified attribute"));
  }

  private static String member(String name, String response) throws IOException {
    return JSON.readTree(response).required(name).asText();
  }

  private static void assertContains(String expected, String response) {
    assertTrue(response.contains(expected), response);
  }
}
