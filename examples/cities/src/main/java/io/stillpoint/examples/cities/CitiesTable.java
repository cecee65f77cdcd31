package io.stillpoint.examples.cities;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BatchWriteItemResponse;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndex;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.KeyType;
import software.amazon.awssdk.services.dynamodb.model.ProjectionType;
import software.amazon.awssdk.services.dynamodb.model.PutRequest;
import software.amazon.awssdk.services.dynamodb.model.QueryRequest;
import software.amazon.awssdk.services.dynamodb.model.QueryResponse;
import software.amazon.awssdk.services.dynamodb.model.ResourceInUseException;
import software.amazon.awssdk.services.dynamodb.model.ScalarAttributeType;
import software.amazon.awssdk.services.dynamodb.model.Select;
import software.amazon.awssdk.services.dynamodb.model.VectorDistanceFunction;
import software.amazon.awssdk.services.dynamodb.model.VectorIndex;
import software.amazon.awssdk.services.dynamodb.model.WriteRequest;

/** Creates, loads and queries the table of places. */
public final class CitiesTable {
  private static final int BATCH_SIZE = 25;
  private static final int LOADER_THREADS = 8;
  private static final int MAX_ATTEMPTS = 100;

  private final DynamoDbClient client;
  private final String name;

  public CitiesTable(DynamoDbClient client, String name) {
    this.client = client;
    this.name = name;
  }

  /**
   * Creates the table and its indexes, and waits until the table is ACTIVE. Reuses a table left by
   * an earlier run.
   */
  public void create() {
    GlobalSecondaryIndex byName =
        GlobalSecondaryIndex.builder()
            .indexName("ByName")
            .keySchema(key("name", KeyType.HASH), key("country", KeyType.RANGE))
            .projection(p -> p.projectionType(ProjectionType.ALL))
            .build();
    VectorIndex byPosition =
        VectorIndex.builder()
            .indexName("ByPosition")
            .vectorAttribute(v -> v.attributeName("position"))
            .dimensions(3L)
            .distanceFunction(VectorDistanceFunction.EUCLIDEAN)
            .projection(p -> p.projectionType(ProjectionType.INCLUDE).nonKeyAttributes("name"))
            .build();
    try {
      client.createTable(t ->
          t.tableName(name)
              .billingMode(BillingMode.PAY_PER_REQUEST)
              .attributeDefinitions(
                  stringAttribute("country"), stringAttribute("place"), stringAttribute("name"))
              .keySchema(key("country", KeyType.HASH), key("place", KeyType.RANGE))
              .globalSecondaryIndexes(byName)
              .vectorIndexes(byPosition));
    } catch (ResourceInUseException e) {
      System.out.println("Table " + name + " already exists; overwriting its places.");
    }
    // By default, the SDK polls only every 20 seconds.
    client
        .waiter()
        .waitUntilTableExists(
            t -> t.tableName(name),
            w ->
                w.waitTimeout(Duration.ofSeconds(30))
                    .maxAttempts(300)
                    .backoffStrategyV2(
                        BackoffStrategy.fixedDelayWithoutJitter(Duration.ofMillis(100))));
  }

  private static AttributeDefinition stringAttribute(String attribute) {
    return AttributeDefinition.builder()
        .attributeName(attribute)
        .attributeType(ScalarAttributeType.S)
        .build();
  }

  private static KeySchemaElement key(String attribute, KeyType type) {
    return KeySchemaElement.builder().attributeName(attribute).keyType(type).build();
  }

  /**
   * Loads places in concurrent batches of 25.
   *
   * @param progress receives the number loaded so far; called from several threads
   */
  public void load(List<Place> places, IntConsumer progress) throws InterruptedException {
    ExecutorService loaders = Executors.newFixedThreadPool(LOADER_THREADS);
    try {
      AtomicInteger loaded = new AtomicInteger();
      List<Future<?>> batches = new ArrayList<>();
      for (int from = 0; from < places.size(); from += BATCH_SIZE) {
        List<Place> batch = places.subList(from, Math.min(from + BATCH_SIZE, places.size()));
        batches.add(
            loaders.submit(() -> {
              write(batch);
              progress.accept(loaded.addAndGet(batch.size()));
            }));
      }
      for (Future<?> batch : batches) {
        batch.get();
      }
    } catch (ExecutionException e) {
      throw new IllegalStateException("Cannot load a batch into table " + name, e.getCause());
    } finally {
      loaders.shutdownNow();
    }
  }

  /** Writes one batch and retries any unprocessed items. */
  private void write(List<Place> batch) {
    Map<String, List<WriteRequest>> unprocessed =
        Map.of(
            name,
            batch.stream()
                .map(place -> PutRequest.builder().item(place.item()).build())
                .map(put -> WriteRequest.builder().putRequest(put).build())
                .toList());
    for (int i = 0; i < MAX_ATTEMPTS && !unprocessed.isEmpty(); i++) {
      Map<String, List<WriteRequest>> request = unprocessed;
      BatchWriteItemResponse response = client.batchWriteItem(b -> b.requestItems(request));
      unprocessed = response.unprocessedItems();
    }
    if (!unprocessed.isEmpty()) {
      throw new IllegalStateException(
          "Items remain unprocessed after " + MAX_ATTEMPTS + " attempts");
    }
  }

  /** Counts a country's places on the server. */
  public int count(String country) {
    return client
        .queryPaginator(q ->
            q.tableName(name)
                .select(Select.COUNT)
                .keyConditionExpression("country = :c")
                .expressionAttributeValues(Map.of(":c", AttributeValue.fromS(country))))
        .stream()
        .mapToInt(QueryResponse::count)
        .sum();
  }

  /** Returns the names of a region's places in key order. */
  public List<String> namesInRegion(String country, String admin1) {
    return client
        .queryPaginator(q ->
            q.tableName(name)
                .keyConditionExpression("country = :c AND begins_with(place, :r)")
                .projectionExpression("#n")
                .expressionAttributeNames(Map.of("#n", "name"))
                .expressionAttributeValues(
                    Map.of(
                        ":c", AttributeValue.fromS(country),
                        ":r", AttributeValue.fromS(admin1 + "#"))))
        .items()
        .stream()
        .map(item -> string(item, "name"))
        .toList();
  }

  /** A result of {@link #nearest}. */
  public record Neighbor(String name, double kilometers) {}

  /** Searches the ByPosition index for the places nearest to one, which comes first itself. */
  public List<Neighbor> nearest(Place place, int count) {
    return client
        .searchVectors(s ->
            s.tableName(name).indexName("ByPosition").searchVector(place.position()).topK(count))
        .searchResults()
        .stream()
        .map(
            result -> new Neighbor(string(result.item(), "name"), Place.kilometers(result.score())))
        .toList();
  }

  /** Pages through the ByName index and returns the keys of all places with the given name. */
  public List<String> findByName(String placeName, int pageSize) {
    List<String> places = new ArrayList<>();
    Map<String, AttributeValue> start = Map.of();
    do {
      QueryRequest.Builder page =
          QueryRequest.builder()
              .tableName(name)
              .indexName("ByName")
              .limit(pageSize)
              .keyConditionExpression("#n = :n")
              .expressionAttributeNames(Map.of("#n", "name"))
              .expressionAttributeValues(Map.of(":n", AttributeValue.fromS(placeName)));
      if (!start.isEmpty()) {
        page.exclusiveStartKey(start);
      }
      QueryResponse response = client.query(page.build());
      response
          .items()
          .forEach(item -> places.add(string(item, "country") + "#" + string(item, "place")));
      start = response.lastEvaluatedKey();
    } while (!start.isEmpty());
    return places;
  }

  private static String string(Map<String, AttributeValue> item, String attribute) {
    return Objects.requireNonNull(item.get(attribute), attribute).s();
  }
}
