package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.tck.history.load.WorkloadSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;

/** Puts 4 KB items under unique keys and records the outcome of each put. */
final class PutRecorder {
  private static final int THREADS = 8;
  private static final String TEXT = "x".repeat(4000);

  private final DynamoDbClient sdk;
  private final String table;
  private final AtomicInteger numbers = new AtomicInteger();
  private final Set<Integer> acknowledged = ConcurrentHashMap.newKeySet();

  /**
   * The HTTP status of each failed put, by item number. A 503 guarantees that it was not applied.
   */
  private final Map<Integer, Integer> failures = new ConcurrentHashMap<>();

  PutRecorder(DynamoDbClient sdk, String table) {
    this.sdk = sdk;
    this.table = table;
  }

  /** Puts one item and returns whether the put was acknowledged. */
  boolean tryPut() {
    int number = numbers.incrementAndGet();
    Map<String, AttributeValue> item =
        Map.of(
            WorkloadSchema.HASH,
            AttributeValue.fromS("p" + number),
            WorkloadSchema.RANGE,
            AttributeValue.fromS("r"),
            WorkloadSchema.VALUE,
            AttributeValue.fromS("v" + number),
            "text",
            AttributeValue.fromS(TEXT));
    try {
      sdk.putItem(p -> p.tableName(table).item(item));
      acknowledged.add(number);
      return true;
    } catch (DynamoDbException e) {
      failures.put(number, e.statusCode());
      return false;
    }
  }

  /** Puts items, which must succeed. */
  void put(int count) {
    for (int i = 0; i < count; i++) {
      assertTrue(tryPut(), () -> "a put failed: " + failures);
    }
  }

  /**
   * Puts from several threads until each has seen an error. Fails if a thread reaches the limit
   * first.
   */
  void putUntilFailure(int limit) throws Exception {
    ExecutorService pool = Executors.newFixedThreadPool(THREADS);
    try {
      List<Future<Boolean>> threads = new ArrayList<>();
      for (int t = 0; t < THREADS; t++) {
        threads.add(
            pool.submit(() -> {
              for (int i = 0; i < limit; i++) {
                if (!tryPut()) {
                  return true;
                }
              }
              return false;
            }));
      }
      for (Future<Boolean> thread : threads) {
        assertTrue(
            thread.get(Workloads.TIMEOUT.toSeconds(), TimeUnit.SECONDS),
            () -> "no failure in " + numbers + " puts");
      }
    } finally {
      pool.shutdownNow();
    }
  }

  /** Returns the distinct HTTP statuses of the failed puts. */
  Set<Integer> failures() {
    return new TreeSet<>(failures.values());
  }

  /** Asserts that every acknowledged item exists and that no item rejected with 503 does. */
  void assertDurable(DynamoDbClient reader) {
    Set<String> lost = new TreeSet<>();
    Set<String> appeared = new TreeSet<>();
    for (int number = 1; number <= numbers.get(); number++) {
      Map<String, AttributeValue> item = item(reader, number);
      if (acknowledged.contains(number) && item.isEmpty()) {
        lost.add("p" + number);
      } else if (Integer.valueOf(503).equals(failures.get(number)) && !item.isEmpty()) {
        appeared.add("p" + number);
      }
      if (!item.isEmpty()) {
        assertEquals(AttributeValue.fromS("v" + number), item.get(WorkloadSchema.VALUE));
      }
    }
    assertEquals(Set.of(), lost, "acknowledged but missing");
    assertEquals(Set.of(), appeared, "rejected with 503 but present");
  }

  private Map<String, AttributeValue> item(DynamoDbClient reader, int number) {
    Map<String, AttributeValue> key =
        Map.of(
            WorkloadSchema.HASH,
            AttributeValue.fromS("p" + number),
            WorkloadSchema.RANGE,
            AttributeValue.fromS("r"));
    return reader.getItem(g -> g.tableName(table).key(key).consistentRead(true)).item();
  }
}
