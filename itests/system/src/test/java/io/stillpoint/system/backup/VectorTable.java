package io.stillpoint.system.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromL;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromN;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromS;

import io.stillpoint.system.Waits;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.SearchResultItem;
import software.amazon.awssdk.services.dynamodb.model.SearchSchemaElement;
import software.amazon.awssdk.services.dynamodb.model.VectorIndex;
import software.amazon.awssdk.services.dynamodb.model.VectorIndexUpdate;

/**
 * A table of random vectors, and a model of it on which searches are repeated by brute force. Its
 * indexes are named after their distance functions, and only EUCLIDEAN has a HASH element.
 */
final class VectorTable {
  private static final int ITEMS = 120;
  private static final int DIMENSIONS = 19;
  private static final int WRITERS = 2;

  /** Makes a search of an index that projects all attributes read several pages. */
  private static final AttributeValue PADDING = fromS("x".repeat(20_000));

  /** An item. Any component except the key is null if the item lacks the attribute. */
  private record Row(int key, List<Float> vector, String group, Integer size) {}

  private record Filter(String expression, Predicate<Integer> test) {}

  private static final List<Filter> FILTERS =
      List.of(
          new Filter(null, size -> true),
          new Filter("s = :a", size -> size != null && size == 3),
          new Filter("s <> :a", size -> size == null || size != 3),
          new Filter("s BETWEEN :a AND :b", size -> size != null && size >= 3 && size <= 6),
          new Filter(
              "(s IN (:a, :b) OR attribute_not_exists(s))",
              size -> size == null || size == 3 || size == 6),
          new Filter("NOT s < :b AND attribute_exists(s)", size -> size != null && size >= 6));

  final String name;
  private final DynamoDbClient sdk;
  private final Random random;
  private final Map<Integer, Row> rows = new ConcurrentHashMap<>();

  /** Creates and fills a table that lacks the index DOT_PRODUCT. */
  VectorTable(DynamoDbClient sdk, String name) {
    this.sdk = sdk;
    this.name = name;
    long seed = Long.getLong("stillpoint.seed", System.nanoTime());
    System.out.println("seed " + seed);
    random = new Random(seed);
    sdk.createTable(t ->
        t.tableName(name)
            .billingMode("PAY_PER_REQUEST")
            .keySchema(KeySchemaElement.builder().attributeName("k").keyType("HASH").build())
            .attributeDefinitions(
                BackupClient.attribute("k", "N"),
                BackupClient.attribute("g", "S"),
                BackupClient.attribute("s", "N"))
            .vectorIndexes(
                index("COSINE", element("s", "INLINE_FILTER")),
                index("EUCLIDEAN", element("g", "HASH"), element("s", "INLINE_FILTER"))));
    new BackupClient(sdk).awaitActive(name);
    IntStream.range(0, ITEMS).forEach(key -> put(key, random));
  }

  private static VectorIndex index(String function, SearchSchemaElement... schema) {
    return VectorIndex.builder()
        .indexName(function)
        .distanceFunction(function)
        .dimensions((long) DIMENSIONS)
        .vectorAttribute(v -> v.attributeName("v"))
        .searchSchema(schema)
        .projection(p -> p.projectionType("ALL"))
        .build();
  }

  private static SearchSchemaElement element(String attribute, String type) {
    return SearchSchemaElement.builder()
        .attributeName(attribute)
        .searchSchemaElementType(type)
        .build();
  }

  /** Adds the third index, and restores a backup as the table NAME-copy, checking each. */
  void checkBackfillAndRestore() {
    whileWriting(() -> {
      sdk.updateTable(t ->
          t.tableName(name)
              .attributeDefinitions(BackupClient.attribute("s", "N"))
              .vectorIndexUpdates(
                  VectorIndexUpdate.builder()
                      .create(c ->
                          c.indexName("DOT_PRODUCT")
                              .distanceFunction("DOT_PRODUCT")
                              .dimensions((long) DIMENSIONS)
                              .vectorAttribute(v -> v.attributeName("v"))
                              .searchSchema(element("s", "INLINE_FILTER"))
                              .projection(p -> p.projectionType("KEYS_ONLY")))
                      .build()));
      Waits.until(
          "the index is ACTIVE",
          () ->
              sdk.describeTable(t -> t.tableName(name)).table().vectorIndexes().stream()
                  .allMatch(index -> index.indexStatusAsString().equals("ACTIVE")));
    });
    BackupClient backups = new BackupClient(sdk);
    backups.restore(backups.backUp(name), name + "-copy");
    assertMatchesModel(name + "-copy");
  }

  /** Runs an action while other threads write and search, and then compares with the model. */
  void whileWriting(Runnable action) {
    AtomicBoolean done = new AtomicBoolean();
    List<CompletableFuture<Void>> writers = new ArrayList<>();
    for (int i = 0; i < WRITERS; i++) {
      int writer = i;
      Random own = new Random(random.nextLong());
      writers.add(
          CompletableFuture.runAsync(
              () -> writeAndSearch(writer, own, done), task -> new Thread(task).start()));
    }
    try {
      action.run();
    } finally {
      done.set(true);
      writers.forEach(CompletableFuture::join);
    }
    assertMatchesModel(name);
  }

  private void writeAndSearch(int writer, Random own, AtomicBoolean done) {
    for (int round = 0; round < 3 || !done.get(); round++) {
      for (int i = 0; i < 4; i++) {
        put(own.nextInt(ITEMS / WRITERS) * WRITERS + writer, own);
      }
      int key = own.nextInt(ITEMS / WRITERS) * WRITERS + writer;
      retry(() -> sdk.deleteItem(d -> d.tableName(name).key(Map.of("k", fromN("" + key)))));
      rows.remove(key);
      List<Integer> found = keys(search(name, "COSINE", vector(own), 100, null));
      assertEquals(found.stream().distinct().toList(), found);
    }
  }

  private void put(int key, Random own) {
    Row row =
        new Row(
            key,
            own.nextInt(10) == 0 ? null : vector(own),
            own.nextInt(10) == 0 ? null : own.nextInt(5) == 0 ? "b" : "a",
            own.nextInt(5) == 0 ? null : own.nextInt(10));
    Map<String, AttributeValue> item = new HashMap<>(Map.of("k", fromN("" + key), "x", PADDING));
    Optional.ofNullable(row.vector()).ifPresent(vector -> item.put("v", fromL(numbers(vector))));
    Optional.ofNullable(row.group()).ifPresent(group -> item.put("g", fromS(group)));
    Optional.ofNullable(row.size()).ifPresent(size -> item.put("s", fromN("" + size)));
    retry(() -> sdk.putItem(p -> p.tableName(name).item(item)));
    rows.put(key, row);
  }

  private void assertMatchesModel(String table) {
    for (String function : List.of("COSINE", "EUCLIDEAN", "DOT_PRODUCT")) {
      for (Filter filter : FILTERS) {
        List<Float> query = vector(random);
        int limit = filter.expression() == null ? 100 : 1 + random.nextInt(40);
        boolean hashed = function.equals("EUCLIDEAN");
        String condition =
            !hashed
                ? filter.expression()
                : filter.expression() == null ? "g = :g" : filter.expression() + " AND :g = g";
        int sign = function.equals("DOT_PRODUCT") ? -1 : 1;
        List<Row> expected =
            rows.values().stream()
                .filter(row -> row.vector() != null && filter.test().test(row.size()))
                .filter(row -> !hashed || "a".equals(row.group()))
                .sorted(
                    Comparator.comparingDouble(row -> sign * score(function, query, row.vector())))
                .limit(limit)
                .toList();
        List<SearchResultItem> found = search(table, function, query, limit, condition);
        assertEquals(
            expected.stream().map(Row::key).toList(),
            keys(found),
            function + " of " + table + " where " + condition);
        for (int i = 0; i < found.size(); i++) {
          assertEquals(
              score(function, query, expected.get(i).vector()), found.get(i).score(), 1e-9);
        }
      }
    }
  }

  private static double score(String function, List<Float> a, List<Float> b) {
    return switch (function) {
      case "COSINE" -> 1 - dot(a, b) / Math.sqrt(dot(a, a)) / Math.sqrt(dot(b, b));
      case "EUCLIDEAN" -> Math.sqrt(dot(a, a) - 2 * dot(a, b) + dot(b, b));
      default -> dot(a, b);
    };
  }

  private static double dot(List<Float> a, List<Float> b) {
    return IntStream.range(0, DIMENSIONS).mapToDouble(i -> (double) a.get(i) * b.get(i)).sum();
  }

  private List<SearchResultItem> search(
      String table, String index, List<Float> query, int limit, String condition) {
    Map<String, AttributeValue> values =
        new HashMap<>(Map.of(":a", fromN("3"), ":b", fromN("6"), ":g", fromS("a")));
    values.keySet().removeIf(placeholder -> condition == null || !condition.contains(placeholder));
    return retry(() ->
            sdk.searchVectors(s ->
                s.tableName(table)
                    .indexName(index)
                    .searchVector(numbers(query))
                    .topK(limit)
                    .projectionExpression("k")
                    .searchConditionExpression(condition)
                    .expressionAttributeValues(values.isEmpty() ? null : values)))
        .searchResults();
  }

  /** Repeats a request that was not applied, as an SDK does by default. */
  private static <T> T retry(Supplier<T> request) {
    for (int attempt = 0; ; attempt++) {
      try {
        return request.get();
      } catch (DynamoDbException e) {
        if (e.statusCode() != 503 || attempt == 5) {
          throw e;
        }
      }
    }
  }

  private static List<Integer> keys(List<SearchResultItem> results) {
    return results.stream().map(result -> Integer.valueOf(result.item().get("k").n())).toList();
  }

  private static List<Float> vector(Random random) {
    return Stream.generate(() -> (float) random.nextGaussian()).limit(DIMENSIONS).toList();
  }

  private static List<AttributeValue> numbers(List<Float> vector) {
    return vector.stream().map(element -> fromN(element.toString())).toList();
  }
}
