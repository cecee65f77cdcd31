package io.stillpoint.system;

import static io.stillpoint.system.TestTable.key;
import static io.stillpoint.system.TestTable.n;
import static io.stillpoint.system.TestTable.s;
import static io.stillpoint.system.TestTable.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.amazonaws.AmazonServiceException;
import com.amazonaws.auth.AWSStaticCredentialsProvider;
import com.amazonaws.auth.BasicAWSCredentials;
import com.amazonaws.client.builder.AwsClientBuilder.EndpointConfiguration;
import com.amazonaws.services.dynamodbv2.AmazonDynamoDB;
import com.amazonaws.services.dynamodbv2.AmazonDynamoDBClientBuilder;
import com.amazonaws.services.dynamodbv2.datamodeling.DynamoDBHashKey;
import com.amazonaws.services.dynamodbv2.datamodeling.DynamoDBMapper;
import com.amazonaws.services.dynamodbv2.datamodeling.DynamoDBQueryExpression;
import com.amazonaws.services.dynamodbv2.datamodeling.DynamoDBRangeKey;
import com.amazonaws.services.dynamodbv2.datamodeling.DynamoDBTable;
import com.amazonaws.services.dynamodbv2.datamodeling.DynamoDBVersionAttribute;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.AttributeValueUpdate;
import software.amazon.awssdk.services.dynamodb.model.Condition;
import software.amazon.awssdk.services.dynamodb.model.ConditionalCheckFailedException;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;
import software.amazon.awssdk.services.dynamodb.model.ExpectedAttributeValue;
import software.amazon.awssdk.services.dynamodb.model.KeysAndAttributes;
import software.amazon.awssdk.services.dynamodb.model.QueryRequest;
import software.amazon.awssdk.services.dynamodb.model.ScalarAttributeType;

/** Tests the parameters that predate expressions, directly and through version 1 of the SDK. */
@Tag("DDB-2")
@Tag("DDB-3")
@ExtendWith(SharedServer.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LegacyParametersIT {
  private static final String TABLE = "legacy";

  /** A name that an expression would read as a path starting with a reserved word. */
  private static final String NAME = "size.a[0]";

  private final DynamoDbClient client;
  private TestTable table;

  LegacyParametersIT(DynamoDbClient client) {
    this.client = client;
  }

  @BeforeAll
  void createTable() {
    table = TestTable.withSortKey(client, TABLE, ScalarAttributeType.N);
    List<AttributeValue> values = List.of(s("ab"), s("b"), s("cb"), n(1), set("b", "z"));
    for (int i = 0; i < values.size(); i++) {
      table.put(with(key("read", n(i)), NAME, values.get(i)));
    }
    table.put(key("read", n(5)));
  }

  @ParameterizedTest
  @CsvSource({
    "EQ, b, 1",
    "NE, b, 02345",
    "LT, b, 0",
    "LE, b, 01",
    "GT, b, 2",
    "GE, b, 12",
    "BETWEEN, ac, 01",
    "IN, xb, 1",
    "NULL, '', 5",
    "NOT_NULL, '', 01234",
    "BEGINS_WITH, c, 2",
    "CONTAINS, b, 0124",
    "NOT_CONTAINS, a, 1234"
  })
  void filtersWithEachOperator(String operator, String operands, String expected) {
    Condition filter =
        condition(
            operator,
            operands
                .chars()
                .mapToObj(c -> s(Character.toString(c)))
                .toArray(AttributeValue[]::new));
    Condition partition = condition("EQ", s("read"));
    assertEquals(
        expected,
        sortKeys(
            client
                .query(q ->
                    q.tableName(TABLE)
                        .keyConditions(Map.of("pk", partition))
                        .queryFilter(Map.of(NAME, filter)))
                .items()));
    assertEquals(
        expected,
        sortKeys(
            client
                .scan(q -> q.tableName(TABLE).scanFilter(Map.of("pk", partition, NAME, filter)))
                .items()));
  }

  @Test
  void combinesKeyConditionsWithEitherKindOfFilter() {
    QueryRequest query =
        QueryRequest.builder()
            .tableName(TABLE)
            .keyConditions(
                Map.of("pk", condition("EQ", s("read")), "sk", condition("BETWEEN", n(1), n(3))))
            .build();
    assertEquals(
        "123",
        sortKeys(
            client.query(query.copy(q -> q.filterExpression("attribute_not_exists(x)"))).items()));
    Map<String, Condition> either = Map.of("x", condition("NOT_NULL"), NAME, condition("EQ", n(1)));
    assertEquals(
        "3",
        sortKeys(
            client
                .query(query.copy(q -> q.queryFilter(either).conditionalOperator("OR")))
                .items()));
    assertRejected(
        "QueryFilter can only contain non-primary key attributes: Primary key attribute: sk",
        () -> client.query(query.copy(q -> q.queryFilter(Map.of("sk", condition("NULL"))))));
  }

  @Test
  void returnsOnlyAttributesToGet() {
    Map<String, AttributeValue> key = key("read", n(1));
    Map<String, AttributeValue> expected = Map.of(NAME, s("b"));
    assertEquals(
        expected,
        client.getItem(g -> g.tableName(TABLE).key(key).attributesToGet(NAME, "x")).item());
    KeysAndAttributes keys =
        KeysAndAttributes.builder().keys(List.of(key)).attributesToGet(NAME).build();
    assertEquals(
        List.of(expected),
        client.batchGetItem(g -> g.requestItems(Map.of(TABLE, keys))).responses().get(TABLE));
  }

  @Test
  void writesOnlyWhatIsExpected() {
    Map<String, AttributeValue> key = key("expected", n(0));
    Map<String, ExpectedAttributeValue> absent =
        Map.of("pk", ExpectedAttributeValue.builder().exists(false).build());
    client.putItem(p -> p.tableName(TABLE).item(with(key, "v", n(1))).expected(absent));
    assertThrows(
        ConditionalCheckFailedException.class,
        () -> client.putItem(p -> p.tableName(TABLE).item(key).expected(absent)));
    assertEquals(n(1), table.get(key).get("v"));
    client.deleteItem(d -> d.tableName(TABLE).key(key).expected(Map.of()));
    assertEquals(Map.of(), table.get(key));
  }

  @Test
  void appliesAttributeUpdates() {
    assertNull(update("x", "DELETE", null));
    assertEquals(Map.of(), table.get(key("update", n(0))));
    assertEquals(n(2), update("x", "ADD", n(2)));
    assertEquals(n(5), update("x", "ADD", n(3)));
    assertRejected("Type mismatch for attribute to update", () -> update("x", "ADD", set("a")));
    assertEquals(set("a"), update("x", null, set("a")));
    assertEquals(set("a", "b"), update("x", "ADD", set("b")));
    assertEquals(set("b"), update("x", "DELETE", set("a")));
    assertNull(update("x", "DELETE", null));
    AttributeValue list = AttributeValue.fromL(List.of(n(1)));
    assertEquals(list, update(NAME, "ADD", list));
    assertEquals(List.of(n(1), n(1)), update(NAME, "ADD", list).l());
  }

  @Test
  void runsDynamoDbMapperWithItsDefaults() {
    String endpoint =
        client.serviceClientConfiguration().endpointOverride().orElseThrow().toString();
    AmazonDynamoDB v1 =
        AmazonDynamoDBClientBuilder.standard()
            .withEndpointConfiguration(new EndpointConfiguration(endpoint, "us-east-1"))
            .withCredentials(
                new AWSStaticCredentialsProvider(new BasicAWSCredentials("local", "local")))
            .build();
    try {
      DynamoDBMapper mapper = new DynamoDBMapper(v1);
      Note note = new Note();
      note.setPk("mapper");
      note.setSk(1);
      note.setText("draft");
      mapper.save(note);
      Note stale =
          mapper
              .query(Note.class, new DynamoDBQueryExpression<Note>().withHashKeyValues(note))
              .get(0);
      assertEquals("draft", stale.getText());

      note.setText(null);
      mapper.save(note);
      assertEquals(List.of(with(key("mapper", n(1)), "version", n(2))), table.partition("mapper"));
      for (Executable write :
          List.<Executable>of(() -> mapper.save(stale), () -> mapper.delete(stale))) {
        assertEquals(
            "ConditionalCheckFailedException",
            assertThrows(AmazonServiceException.class, write).getErrorCode());
      }
      mapper.delete(note);
      assertNull(mapper.load(note));
    } finally {
      v1.shutdown();
    }
  }

  /** An entity with optimistic locking. */
  @DynamoDBTable(tableName = TABLE)
  public static final class Note {
    @DynamoDBHashKey private String pk;
    @DynamoDBRangeKey private int sk;
    @DynamoDBVersionAttribute private Long version;
    private String text;

    public String getPk() {
      return pk;
    }

    public void setPk(String pk) {
      this.pk = pk;
    }

    public int getSk() {
      return sk;
    }

    public void setSk(int sk) {
      this.sk = sk;
    }

    public Long getVersion() {
      return version;
    }

    public void setVersion(Long version) {
      this.version = version;
    }

    public String getText() {
      return text;
    }

    public void setText(String text) {
      this.text = text;
    }
  }

  /** Applies one action and returns the attribute's new value. */
  private AttributeValue update(String name, String action, AttributeValue value) {
    AttributeValueUpdate update =
        AttributeValueUpdate.builder().action(action).value(value).build();
    return client
        .updateItem(u ->
            u.tableName(TABLE)
                .key(key("update", n(0)))
                .attributeUpdates(Map.of(name, update))
                .returnValues("ALL_NEW"))
        .attributes()
        .get(name);
  }

  private static void assertRejected(String message, Executable request) {
    assertEquals(
        message, assertThrows(DynamoDbException.class, request).awsErrorDetails().errorMessage());
  }

  private static Condition condition(String operator, AttributeValue... operands) {
    return Condition.builder().comparisonOperator(operator).attributeValueList(operands).build();
  }

  private static AttributeValue set(String... members) {
    return AttributeValue.fromSs(List.of(members));
  }

  private static String sortKeys(List<Map<String, AttributeValue>> items) {
    return items.stream().map(item -> item.get("sk").n()).collect(Collectors.joining());
  }
}
