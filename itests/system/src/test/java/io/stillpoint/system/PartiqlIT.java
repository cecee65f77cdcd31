package io.stillpoint.system;

import static io.stillpoint.system.TestTable.attribute;
import static io.stillpoint.system.TestTable.b;
import static io.stillpoint.system.TestTable.global;
import static io.stillpoint.system.TestTable.hash;
import static io.stillpoint.system.TestTable.key;
import static io.stillpoint.system.TestTable.local;
import static io.stillpoint.system.TestTable.n;
import static io.stillpoint.system.TestTable.range;
import static io.stillpoint.system.TestTable.s;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BatchStatementRequest;
import software.amazon.awssdk.services.dynamodb.model.BatchStatementResponse;
import software.amazon.awssdk.services.dynamodb.model.CancellationReason;
import software.amazon.awssdk.services.dynamodb.model.ConditionalCheckFailedException;
import software.amazon.awssdk.services.dynamodb.model.CreateTableRequest;
import software.amazon.awssdk.services.dynamodb.model.DuplicateItemException;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;
import software.amazon.awssdk.services.dynamodb.model.ExecuteStatementRequest;
import software.amazon.awssdk.services.dynamodb.model.ExecuteStatementResponse;
import software.amazon.awssdk.services.dynamodb.model.ExecuteTransactionRequest;
import software.amazon.awssdk.services.dynamodb.model.IdempotentParameterMismatchException;
import software.amazon.awssdk.services.dynamodb.model.ItemResponse;
import software.amazon.awssdk.services.dynamodb.model.ParameterizedStatement;
import software.amazon.awssdk.services.dynamodb.model.ResourceNotFoundException;
import software.amazon.awssdk.services.dynamodb.model.ScalarAttributeType;
import software.amazon.awssdk.services.dynamodb.model.TransactionCanceledException;

/** Tests PartiQL through the SDK. The tests share one table and use different partitions. */
@Tag("DDB-7")
@ExtendWith(SharedServer.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PartiqlIT {
  private final DynamoDbClient client;
  private TestTable table;

  PartiqlIT(DynamoDbClient client) {
    this.client = client;
  }

  @BeforeAll
  void createTable() {
    table =
        TestTable.create(
            client,
            CreateTableRequest.builder()
                .tableName("Pql")
                .attributeDefinitions(
                    attribute("pk", ScalarAttributeType.S),
                    attribute("sk", ScalarAttributeType.N),
                    attribute("g", ScalarAttributeType.S))
                .keySchema(hash("pk"), range("sk"))
                .globalSecondaryIndexes(global("by-g", TestTable.KEYS_ONLY, hash("g"), range("sk")))
                .localSecondaryIndexes(local("local", TestTable.KEYS_ONLY, hash("pk"), range("g")))
                .build());
    for (int i = 0; i < 9; i++) {
      run(
          "INSERT INTO Pql VALUE {'pk': ?, 'sk': ?, 'g': ?, 'v': ?}",
          s("p" + i / 3),
          n(i),
          s("g" + i % 2),
          n(10L * i));
    }
  }

  private List<Map<String, AttributeValue>> run(String statement, AttributeValue... parameters) {
    return client
        .executeStatement(r ->
            r.statement(statement).parameters(parameters.length == 0 ? null : List.of(parameters)))
        .items();
  }

  /** Reads all pages of two items, and returns the sort keys with a bar after each page. */
  private String pages(String statement) {
    StringBuilder keys = new StringBuilder();
    String token = null;
    do {
      ExecuteStatementResponse page =
          client.executeStatement(
              ExecuteStatementRequest.builder()
                  .statement(statement)
                  .limit(2)
                  .nextToken(token)
                  .build());
      page.items().forEach(item -> keys.append(item.get("sk").n()));
      keys.append('|');
      token = page.nextToken();
    } while (token != null);
    return keys.toString();
  }

  private static void assertInvalid(String message, Executable request) {
    DynamoDbException error = assertThrows(DynamoDbException.class, request, message);
    assertEquals("ValidationException", error.awsErrorDetails().errorCode(), error.getMessage());
    assertTrue(error.getMessage().contains(message), error.getMessage());
  }

  /** Limit counts the items evaluated, so a scan would produce empty pages. */
  @Test
  void readsOnlyTheKeysThatTheStatementNames() {
    assertEquals("4|", pages("SELECT * FROM Pql WHERE sk = 4 AND pk = 'p1'"));
    assertEquals("|", pages("SELECT * FROM Pql WHERE sk = 4 AND pk = 'p1' AND v = 0"));
    assertEquals("5|", pages("select * from Pql where pk = 'p1' and sk > 4;"));
    assertEquals("54|3|", pages("SELECT sk FROM Pql WHERE pk = 'p1' ORDER BY sk DESC"));
    assertEquals(
        "87|62|10||", pages("SELECT * FROM Pql WHERE pk IN ['p0', 'p2'] ORDER BY pk DESC"));
    assertEquals(
        "17|8|", pages("SELECT * FROM Pql WHERE pk = 'p0' AND sk = 1 OR pk = 'p2' AND sk >= 7"));
    assertEquals(
        "75|3|",
        pages(
            "SELECT * FROM \"Pql\".\"by-g\" WHERE g = 'g1' AND sk BETWEEN 2 AND 8 ORDER BY sk DESC"));
    assertEquals(
        List.of(Map.of("v", n(40))),
        run("SELECT v FROM Pql.\"local\" WHERE pk = 'p1' AND begins_with(g, 'g0')"));
  }

  @Test
  void scansWithoutPartitionKey() {
    assertEquals("7", pages("SELECT * FROM Pql WHERE v = 70").replace("|", ""));
    ExecuteStatementResponse page =
        client.executeStatement(r ->
            r.statement("SELECT * FROM Pql")
                .limit(1)
                .consistentRead(true)
                .returnConsumedCapacity("TOTAL"));
    ExecuteStatementResponse second =
        client.executeStatement(r ->
            r.statement("SELECT * FROM Pql")
                .limit(1)
                .nextToken(page.nextToken())
                .consistentRead(true)
                .returnConsumedCapacity("TOTAL"));
    assertEquals(1.0, second.consumedCapacity().capacityUnits());
    assertInvalid(
        "NextToken does not match request",
        () ->
            client.executeStatement(
                r -> r.statement("SELECT v FROM Pql").nextToken(page.nextToken())));
    assertInvalid(
        "Invalid NextToken",
        () -> client.executeStatement(r -> r.statement("SELECT * FROM Pql").nextToken("x")));
  }

  @Test
  void supportsAllTypesPathsAndFunctions() {
    run(
        "INSERT INTO Pql VALUE {'pk': 'types', 'sk': -1.5e1, 't': 'it''s', 'm': {'l': [true, null, 0]}, 'ns': <<1, 2>>, 'bs': ?}",
        AttributeValue.fromBs(List.of(b(2).b())));
    run("UPDATE Pql SET m.l[2] = ? WHERE pk = 'types' AND sk = -15", b(1));
    Map<String, AttributeValue> item = table.get(key("types", n(-15)));
    assertEquals(
        List.of(AttributeValue.fromBool(true), AttributeValue.fromNul(true), b(1)),
        item.get("m").m().get("l").l());
    assertEquals(List.of(b(2).b()), item.get("bs").bs());
    assertEquals(
        List.of(Map.of("t", s("it's"), "l[2]", b(1))),
        run("SELECT t, m.l[2], absent FROM Pql WHERE pk = 'types'"));
    for (String condition :
        List.of(
            "BEGINS_WITH(t, 'it')",
            "contains(\"ns\", 2)",
            "attribute_type(m, 'M')",
            "size(m['l']) = 3",
            "x IS MISSING",
            "t IS NOT MISSING",
            "m.l[1] IS NULL",
            "t IS STRING",
            "sk IS decimal",
            "m IS TUPLE",
            "m.l IS LIST",
            "m.l[0] IS BOOLEAN",
            "m.l[2] IS BLOB",
            "ns IS BAG",
            "x IS NOT STRING",
            "attribute_exists(t) = true",
            "false = begins_with(t, 'x')",
            "contains(t, 'x') <> m.l[0]",
            "(sk > 0 OR t = 'a') IN [false]",
            "t != 'a'",
            "sk IN <<-15, 5>>",
            "t NOT IN ('a', 'b')",
            "ns = <<2, 1>> -- comment")) {
      assertEquals(
          List.of(item), run("SELECT * FROM Pql WHERE pk = 'types' AND " + condition), condition);
      assertEquals(
          List.of(), run("SELECT * FROM Pql WHERE pk = 'types' AND NOT " + condition), condition);
    }
  }

  @Test
  void updatesAndDeletesWithReturning() {
    String where = " WHERE pk = 'write' AND sk = 1 ";
    run(
        "INSERT INTO Pql VALUE {'pk': 'write', 'sk': 1, 'c': 1, 'l': [1], 'ss': <<'a'>>, 'm': {}, 'x': 0}");
    assertEquals(
        List.of(Map.of("c", n(1))),
        run("UPDATE Pql SET c = c + ?" + where + "RETURNING MODIFIED OLD *", n(2)));
    assertEquals(
        List.of(Map.of("ss", AttributeValue.fromSs(List.of("a", "b")))),
        run("UPDATE Pql SET ss = set_add(ss, <<'b'>>)" + where + "RETURNING MODIFIED NEW *"));
    var expected =
        List.of(
            Map.of(
                "pk",
                s("write"),
                "sk",
                n(1),
                "c",
                n(3),
                "l",
                AttributeValue.fromL(List.of(n(1), n(2))),
                "ss",
                AttributeValue.fromSs(List.of("b")),
                "m",
                AttributeValue.fromM(Map.of("k", n(3)))));
    assertEquals(
        expected,
        run(
            "UPDATE Pql SET l = list_append(l, [2]), m.k = c REMOVE x SET ss = set_delete(ss, <<'a'>>)"
                + where
                + "RETURNING ALL NEW *"));
    assertThrows(
        DuplicateItemException.class, () -> run("INSERT INTO Pql VALUE {'pk': 'write', 'sk': 1}"));
    var failure =
        assertThrows(
            ConditionalCheckFailedException.class,
            () ->
                client.executeStatement(r ->
                    r.statement("DELETE FROM Pql" + where + "AND c = 0")
                        .returnValuesOnConditionCheckFailure("ALL_OLD")));
    assertEquals(expected.get(0), failure.item());
    assertEquals(expected, run("DELETE FROM Pql" + where + "RETURNING ALL OLD *"));
    assertEquals(List.of(), run("DELETE FROM Pql" + where + "AND c = 0"));
    assertThrows(ConditionalCheckFailedException.class, () -> run("UPDATE Pql SET c = 1" + where));
    assertEquals(List.of(), table.partition("write"));
  }

  @Test
  void updatesWithTheTableAndConditionFirst() {
    run("INSERT INTO Pql VALUE {'pk': 'from', 'sk': 1, 'x': 0}");
    assertEquals(
        List.of(Map.of("pk", s("from"), "sk", n(1), "c", n(2))),
        run(
            "FROM Pql WHERE pk = 'from' AND sk = ? SET c = ? REMOVE x RETURNING ALL NEW *",
            n(1),
            n(2)));
  }

  @Test
  void readsByKeyAloneInBatchesAndTransactions() {
    String select = "SELECT * FROM Pql WHERE pk = 'p0' AND sk = 0 AND attribute_exists(v)";
    assertEquals("ValidationError", batch(select).get(0).error().codeAsString());
    assertInvalid("must specify the primary key", () -> transact(null, select));
  }

  @Test
  void chargesAReplayForTheItemsOfTheFirstRequest() {
    for (int sk = 1; sk <= 2; sk++) {
      run("INSERT INTO Pql VALUE {'pk': 'replay', 'sk': ?, 'x': ?}", n(sk), s("x".repeat(9000)));
    }
    ExecuteTransactionRequest request =
        ExecuteTransactionRequest.builder()
            .clientRequestToken("replay")
            .returnConsumedCapacity("TOTAL")
            .transactStatements(
                ParameterizedStatement.builder()
                    .statement("DELETE FROM Pql WHERE pk = 'replay' AND sk = 1")
                    .build(),
                ParameterizedStatement.builder()
                    .statement("UPDATE Pql REMOVE x WHERE pk = 'replay' AND sk = 2")
                    .build())
            .build();
    client.executeTransaction(request);
    assertEquals(
        12.0, client.executeTransaction(request).consumedCapacity().get(0).readCapacityUnits());
  }

  @Test
  void rejectsInvalidStatementsAndWritesNothing() {
    var before = table.scan();
    """
    DROP TABLE Pql | Unsupported operation
    DELETE FROM Pql | mandatory equality on all key attributes
    DELETE FROM Pql WHERE pk = 'p0' AND sk = 0 OR sk = 1 | mandatory equality
    DELETE FROM Pql WHERE pk = 'p0' AND sk IN [0, 1] | mandatory equality
    DELETE FROM Pql WHERE pk = 'p0' AND sk = 0 ADN v = 1 | Unexpected token after expression
    DELETE FROM Pql WHERE pk = 'p0' AND sk = 0 RETURNING ALL NEW * | Only RETURNING ALL OLD
    DELETE FROM Pql WHERE pk = ? AND sk = 0 | Number of parameters
    UPDATE Pql SET v = set_add(v, 1) WHERE pk = 'p0' AND sk = 0 | must be a value with type SET
    UPDATE Pql SET sk = 5 WHERE pk = 'p0' AND sk = 0 | part of the key
    INSERT INTO Pql VALUE {'pk': 'x'} | should be present in the item: Key sk
    INSERT INTO Pql VALUE {'pk': 'x', 'sk': 1, 's': <<1, 1.0>>} | duplicates
    INSERT INTO Pql VALUE {'pk': 'x', 'sk': 1e999} | Number overflow
    SELECT * FROM Pql WHERE pk = 1 | data type should match
    SELECT * FROM Pql WHERE v = 1 ORDER BY sk | hash key condition
    SELECT * FROM Pql WHERE pk = 'p0' ORDER BY v | must be part of the primary key
    FROM Pql SET v = 1 | mandatory equality
    DELETE FROM Pql WHERE (pk = 'p0' AND sk = 0) = false | mandatory equality
    SELECT * FROM Pql WHERE (v IS BAG) IS BAG | Unsupported operation: IsType
    SELECT * FROM Pql WHERE v IS COLOR | Expected type name
    SELECT * FROM Pql WHERE v = 0e126 | Number overflow
    SELECT * FROM Pql.absent | does not have the specified index
    SELECT a.b, b FROM Pql | Duplicate identifiers
    EXISTS(SELECT * FROM Pql WHERE pk = 'p0' AND sk = 0 AND v = 0) | only be used in
    """
        .lines()
        .map(line -> line.split(" \\| ", 2))
        .forEach(row -> assertInvalid(row[1], () -> run(row[0])));
    assertInvalid(
        "Item size has exceeded",
        () -> run("INSERT INTO Pql VALUE {'pk': 'x', 'sk': 1, 'v': ?}", s("x".repeat(410_000))));
    assertThrows(ResourceNotFoundException.class, () -> run("SELECT * FROM PqlAbsent"));
    assertEquals(before, table.scan());
  }

  private List<BatchStatementResponse> batch(String... statements) {
    return client
        .batchExecuteStatement(r ->
            r.statements(
                Stream.of(statements)
                    .map(text -> BatchStatementRequest.builder().statement(text).build())
                    .toList()))
        .responses();
  }

  @Test
  void reportsEachStatementOfBatch() {
    String insert = "INSERT INTO Pql VALUE {'pk': 'batch', 'sk': 1}";
    String select = "SELECT sk FROM Pql WHERE pk = 'batch' AND sk = 1";
    assertInvalid("contains duplicates", () -> batch(insert, insert));
    assertInvalid("Read and write requests together", () -> batch(insert, select));
    var writes =
        batch(
            "INSERT INTO Pql VALUE {'pk': 'p0', 'sk': 0}",
            "UPDATE Pql SET v = 1 WHERE pk = 'batch' AND sk = 2",
            "DELETE",
            "DELETE FROM PqlAbsent WHERE pk = 'a'",
            insert);
    assertEquals(
        List.of(
            "DuplicateItem",
            "ConditionalCheckFailed",
            "ValidationError",
            "ResourceNotFound",
            "Pql"),
        writes.stream()
            .map(r -> r.error() == null ? r.tableName() : r.error().codeAsString())
            .toList());
    var reads = batch(select, select + "0", "SELECT * FROM Pql WHERE pk = 'batch'");
    assertEquals(Map.of("sk", n(1)), reads.get(0).item());
    assertFalse(reads.get(1).hasItem());
    assertEquals("ValidationError", reads.get(2).error().codeAsString());
  }

  private List<ItemResponse> transact(String token, String... statements) {
    return client
        .executeTransaction(r ->
            r.clientRequestToken(token)
                .transactStatements(
                    Stream.of(statements)
                        .map(text -> ParameterizedStatement.builder().statement(text).build())
                        .toList()))
        .responses();
  }

  @Test
  void appliesTransactionAtomicallyAndOnce() {
    String insert = "INSERT INTO Pql VALUE {'pk': 'txn', 'sk': 1}";
    String select = "SELECT sk FROM Pql WHERE pk = 'txn' AND sk = 1";
    String check = "EXISTS(SELECT * FROM Pql WHERE pk = 'p0' AND sk = 1 AND v = 10)";
    var canceled =
        assertThrows(
            TransactionCanceledException.class,
            () ->
                transact(
                    null,
                    insert,
                    check.replace("10", "11"),
                    "INSERT INTO Pql VALUE {'pk': 'p0', 'sk': 0}"));
    assertEquals(
        List.of("None", "ConditionalCheckFailed", "DuplicateItem"),
        canceled.cancellationReasons().stream().map(CancellationReason::code).toList());
    assertInvalid("TransactStatements[1]", () -> transact(null, insert, "DELETE FROM Pql"));
    assertInvalid("both read and write", () -> transact(null, insert, select));
    assertEquals(List.of(), table.partition("txn"));
    transact("once", insert, check);
    transact("once", insert, check);
    assertThrows(IdempotentParameterMismatchException.class, () -> transact("once", insert));
    assertEquals(
        List.of(Map.of("sk", n(1)), Map.of()),
        transact(null, select, select + "0").stream().map(ItemResponse::item).toList());
  }
}
