package io.stillpoint.system;

import static io.stillpoint.system.TestTable.attribute;
import static io.stillpoint.system.TestTable.hash;
import static io.stillpoint.system.TestTable.key;
import static io.stillpoint.system.TestTable.n;
import static io.stillpoint.system.TestTable.range;
import static io.stillpoint.system.TestTable.s;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndexUpdate;
import software.amazon.awssdk.services.dynamodb.model.IndexStatus;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.QueryRequest;
import software.amazon.awssdk.services.dynamodb.model.ScalarAttributeType;

/** Tests global indexes with the partition key (p, q) and the sort key (a, b, c). */
@Tag("DDB-5")
@ExtendWith(SharedServer.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MultiAttributeKeysIT {
  private static final Map<String, AttributeValue> VALUES =
      Map.of(":p", s("x"), ":q", s("yz"), ":a", s("m"), ":b", n(9), ":c", s("k"));

  private final DynamoDbClient client;
  private TestTable table;

  MultiAttributeKeysIT(DynamoDbClient client) {
    this.client = client;
  }

  @BeforeAll
  void createTable() {
    table = TestTable.withHashKey(client, "multi-attribute");
    put("0", "l", 99, "k");
    put("1", "m", -1, "z");
    put("2", "m", 9, "j");
    put("3", "m", 9, "kk");
    List<AttributeDefinition> definitions =
        Stream.of("p", "q", "a", "b", "c")
            .map(name ->
                attribute(name, name.equals("b") ? ScalarAttributeType.N : ScalarAttributeType.S))
            .toList();
    List<KeySchemaElement> schema =
        List.of(hash("p"), hash("q"), range("a"), range("b"), range("c"));
    GlobalSecondaryIndexUpdate create =
        GlobalSecondaryIndexUpdate.builder()
            .create(c -> c.indexName("multi").keySchema(schema).projection(TestTable.KEYS_ONLY))
            .build();
    client.updateTable(u ->
        u.tableName(table.name())
            .attributeDefinitions(definitions)
            .globalSecondaryIndexUpdates(create));
    table.await(t -> t.globalSecondaryIndexes().get(0).indexStatus() == IndexStatus.ACTIVE);
    assertEquals(
        schema,
        client
            .describeTable(d -> d.tableName(table.name()))
            .table()
            .globalSecondaryIndexes()
            .get(0)
            .keySchema());
    put("4", "m", 10, "a");
    put("5", "m\0", 0, "a");
    put("6", "n", 0, "a");
    table.put(
        Map.of(
            "pk",
            s("other partition"),
            "p",
            s("xy"),
            "q",
            s("z"),
            "a",
            s("m"),
            "b",
            n(9),
            "c",
            s("k")));
    table.put(
        Map.of(
            "pk", s("incomplete"), "p", s("x"), "q", s("yz"), "a", s("m".repeat(1000)), "b", n(9)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "'' | 0123456",
        "AND a = :a | 1234",
        "AND a > :a | 56",
        "AND a <= :a | 01234",
        "AND begins_with(a, :a) | 12345",
        "AND a = :a AND b < :b | 1",
        "AND a = :a AND b >= :b | 234",
        "AND a = :a AND b BETWEEN :b AND :b | 23",
        "AND a = :a AND b = :b AND begins_with(c, :c) | 3"
      })
  void pagesInSortKeyOrder(String sortCondition, String expected) {
    String condition = "p = :p AND q = :q " + sortCondition;
    assertEquals(expected, query(condition, true));
    assertEquals(new StringBuilder(expected).reverse().toString(), query(condition, false));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "p = :p | HASH key attributes q must",
        "p = :p AND q = :q AND c = :c | RANGE key attributes a, b must",
        "p = :p AND q = :q AND a > :a AND b = :b | RANGE key attributes a must",
        "p = :p AND q = :q AND z = :a | Query key condition not supported"
      })
  void rejectsConditionsThatAreNotOneRange(String condition, String message) {
    assertRejected(message, () -> query(condition, true));
  }

  @Test
  @Tag("DDB-7")
  void rejectsPartiql() {
    for (String where : List.of("", " WHERE p = 'x' AND q = 'yz'")) {
      String statement = "SELECT pk FROM \"" + table.name() + "\".multi" + where;
      assertRejected(
          "multi-attribute HASH keys", () -> client.executeStatement(r -> r.statement(statement)));
    }
  }

  @Test
  void limitsTotalSizeIncludingUnchangedAttributes() {
    assertRejected(
        "Aggregated size of all range keys",
        () ->
            client.updateItem(u ->
                u.tableName(table.name())
                    .key(key("incomplete"))
                    .updateExpression("SET c = :c")
                    .expressionAttributeValues(Map.of(":c", s("c".repeat(25))))));
  }

  private void put(String pk, String a, int b, String c) {
    table.put(Map.of("pk", s(pk), "p", s("x"), "q", s("yz"), "a", s(a), "b", n(b), "c", s(c)));
  }

  private String query(String condition, boolean forward) {
    Map<String, AttributeValue> used = new HashMap<>(VALUES);
    used.keySet().removeIf(placeholder -> !condition.contains(placeholder));
    QueryRequest request =
        table.query(condition, used).indexName("multi").scanIndexForward(forward).limit(2).build();
    return client.queryPaginator(request).items().stream()
        .map(item -> item.get("pk").s())
        .collect(Collectors.joining());
  }

  private static void assertRejected(String expected, Executable request) {
    String message = assertThrows(DynamoDbException.class, request).getMessage();
    assertTrue(message.contains(expected), message);
  }
}
