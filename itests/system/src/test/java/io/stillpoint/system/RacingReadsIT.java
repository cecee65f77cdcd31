package io.stillpoint.system;

import static io.stillpoint.system.TestTable.KEYS_ONLY;
import static io.stillpoint.system.TestTable.attribute;
import static io.stillpoint.system.TestTable.global;
import static io.stillpoint.system.TestTable.hash;
import static io.stillpoint.system.TestTable.key;
import static io.stillpoint.system.TestTable.local;
import static io.stillpoint.system.TestTable.n;
import static io.stillpoint.system.TestTable.range;
import static io.stillpoint.system.TestTable.s;
import static io.stillpoint.system.TestTable.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.CreateTableRequest;
import software.amazon.awssdk.services.dynamodb.model.ResourceNotFoundException;
import software.amazon.awssdk.services.dynamodb.model.ScalarAttributeType;

/** Tests queries and scans that race with writes or with DeleteTable. */
@Tag("DDB-3")
@ExtendWith(SharedServer.class)
class RacingReadsIT {
  private static final int WRITERS = 4;
  private static final int HIGH = 100;

  private final DynamoDbClient client;
  private final long seed = Long.getLong("stillpoint.seed", System.nanoTime());

  RacingReadsIT(DynamoDbClient client) {
    this.client = client;
    System.out.println("racing reads: -Dstillpoint.seed=" + seed);
  }

  /** Creates a table with a local and a global KEYS_ONLY index on {@code rank}. */
  private TestTable ranked(String name) {
    return TestTable.create(
        client,
        CreateTableRequest.builder()
            .tableName(name)
            .attributeDefinitions(
                attribute("pk", ScalarAttributeType.S),
                attribute("sk", ScalarAttributeType.N),
                attribute("rank", ScalarAttributeType.N))
            .keySchema(hash("pk"), range("sk"))
            .localSecondaryIndexes(local("Local", KEYS_ONLY, hash("pk"), range("rank")))
            .globalSecondaryIndexes(global("Global", KEYS_ONLY, hash("pk"), range("rank")))
            .build());
  }

  private static Map<String, AttributeValue> ranked(int sk, int rank) {
    return with(with(key("p", n(sk)), "rank", n(rank)), "twin", n(rank));
  }

  /**
   * Attributes that a local index does not project must come from the item version that matched the
   * query.
   */
  @Test
  @Tag("DDB-5")
  void itemFetchedThroughLocalIndexMatchesQuery() throws Exception {
    TestTable table = ranked("racing-fetch");
    int items = 12;
    IntStream.range(0, items).forEach(i -> table.put(ranked(i, HIGH + i)));
    CountDownLatch writing = new CountDownLatch(WRITERS);
    List<Integer> found =
        Clients.runConcurrently(
            2 * WRITERS,
            number -> {
              if (number >= WRITERS) {
                return readHigh(table, writing);
              }
              try {
                Random random = new Random(seed + number);
                for (int i = 0; i < 250; i++) {
                  table.put(ranked(random.nextInt(items), random.nextInt(2 * HIGH)));
                }
                return 0;
              } finally {
                writing.countDown();
              }
            });
    assertTrue(
        found.stream().mapToInt(Integer::intValue).sum() > 0,
        "queries returned items during the writes");
  }

  /** Queries high ranks until the writers finish, and returns the number of items read. */
  private int readHigh(TestTable table, CountDownLatch writing) {
    int items = 0;
    while (writing.getCount() > 0) {
      List<Map<String, AttributeValue>> found =
          client
              .query(
                  table
                      .query("pk = :p AND #r >= :high", Map.of(":p", s("p"), ":high", n(HIGH)))
                      .indexName("Local")
                      .expressionAttributeNames(Map.of("#r", "rank"))
                      .projectionExpression("#r, twin")
                      .consistentRead(true)
                      .build())
              .items();
      for (Map<String, AttributeValue> item : found) {
        assertTrue(Integer.parseInt(item.get("rank").n()) >= HIGH, () -> "found by rank: " + item);
        assertEquals(
            item.get("rank"), item.get("twin"), "both attributes come from the same version");
      }
      items += found.size();
    }
    return items;
  }

  /** Every kind of read must either succeed or fail with ResourceNotFoundException. */
  @Test
  void readRacingDeleteTableGetsResourceNotFound() throws Exception {
    for (int round = 0; round < 4; round++) {
      TestTable table = ranked("racing-delete-" + round);
      IntStream.range(0, 40).forEach(i -> table.put(ranked(i, i)));
      CountDownLatch reading = new CountDownLatch(8);
      List<Integer> pageCounts =
          Clients.runConcurrently(
              9,
              number -> {
                if (number < 8) {
                  return readUntilDeleted(table, number, reading);
                }
                assertTrue(reading.await(30, TimeUnit.SECONDS), "every reader has read once");
                client.deleteTable(d -> d.tableName(table.name()));
                return 0;
              });
      assertTrue(pageCounts.subList(0, 8).stream().allMatch(pages -> pages > 0), "" + pageCounts);
    }
  }

  private int readUntilDeleted(TestTable table, int number, CountDownLatch reading) {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    for (int pages = 0; System.nanoTime() - end < 0; pages++) {
      try {
        read(table, number);
      } catch (ResourceNotFoundException gone) {
        return pages;
      }
      if (pages == 0) {
        reading.countDown();
      }
    }
    throw new AssertionError("the table is still readable 30 s after DeleteTable");
  }

  /**
   * Runs one query or scan. The client's number selects the operation, the index and the
   * projection.
   */
  private void read(TestTable table, int number) {
    String index = number % 4 == 0 ? null : number % 4 == 3 ? "Global" : "Local";
    if (number >= 4) {
      client.scan(c -> c.tableName(table.name()).indexName(index).limit(7));
    } else {
      client.query(
          table
              .query("pk = :p", Map.of(":p", s("p")))
              .indexName(index)
              .projectionExpression(number == 2 ? "twin" : "sk")
              .limit(7)
              .build());
    }
  }

  /** An item that exists throughout the scan must be returned exactly once. */
  @Test
  void parallelScanDuringWritesHasNoGapsOrDuplicates() throws Exception {
    TestTable table = TestTable.withHashKey(client, "racing-scan");
    int segments = 4;
    int items = 240;
    IntStream.range(0, items).forEach(i -> table.put(with(key("stays" + i), "hits", n(0))));
    Set<String> permanentKeys =
        IntStream.range(0, items).mapToObj(i -> "stays" + i).collect(Collectors.toSet());
    CountDownLatch scanning = new CountDownLatch(segments);
    AtomicInteger writes = new AtomicInteger();
    List<List<String>> seen =
        Clients.runConcurrently(
            segments + WRITERS,
            number -> {
              if (number >= segments) {
                write(table, items, new Random(seed + number), scanning, writes);
                return List.of();
              }
              try {
                Waits.until("the writers have started", () -> writes.get() > 0);
                return scan(table, number, segments);
              } finally {
                scanning.countDown();
              }
            });
    List<String> all = seen.stream().flatMap(List::stream).toList();
    Set<String> distinct = new HashSet<>(all);
    assertEquals(all.size(), distinct.size(), "no item is returned twice");
    assertTrue(
        distinct.containsAll(permanentKeys), () -> "not seen: " + without(permanentKeys, distinct));
  }

  private static Set<String> without(Set<String> all, Set<String> some) {
    Set<String> rest = new HashSet<>(all);
    rest.removeAll(some);
    return rest;
  }

  private List<String> scan(TestTable table, int segment, int segments) {
    List<String> keys = new ArrayList<>();
    client
        .scanPaginator(c ->
            c.tableName(table.name())
                .segment(segment)
                .totalSegments(segments)
                .limit(5)
                .consistentRead(true))
        .items()
        .forEach(item -> keys.add(item.get("pk").s()));
    return keys;
  }

  private void write(
      TestTable table, int items, Random random, CountDownLatch scanning, AtomicInteger writes) {
    while (scanning.getCount() > 0) {
      table.put(with(key("stays" + random.nextInt(items)), "hits", n(random.nextInt())));
      String transientKey = "visitor" + random.nextInt(items);
      if (random.nextBoolean()) {
        table.put(key(transientKey));
      } else {
        client.deleteItem(d -> d.tableName(table.name()).key(key(transientKey)));
      }
      writes.incrementAndGet();
    }
  }
}
