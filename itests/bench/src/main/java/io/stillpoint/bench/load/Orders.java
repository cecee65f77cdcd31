package io.stillpoint.bench.load;

import static io.stillpoint.bench.load.Json.json;

import io.stillpoint.bench.server.Client;
import io.stillpoint.format.item.AttributeValue;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Fills the table {@code bench} with orders of about 1 KB, and builds requests for them. An order
 * has a list of ten maps, {@code lines}, and scalars whose names sort before and after that name.
 */
public final class Orders {
  public static final int PARTITIONS = 20;
  private static final int PER_PARTITION = 200;
  public static final int COUNT = PARTITIONS * PER_PARTITION;

  private Orders() {}

  public static void create(Client client) throws IOException, InterruptedException {
    BenchTable.createTable(client);
    BenchTable.load(client, "bench", Orders::order, COUNT / BenchTable.PER_PARTITION);
  }

  private static Map<String, AttributeValue> order(int number) {
    SplittableRandom random = new SplittableRandom(number);
    List<AttributeValue> lines = IntStream.range(0, 10).mapToObj(i -> line(random)).toList();
    return Map.of(
        "pk", AttributeValue.s(String.format(Locale.ROOT, "p%04d", number / PER_PARTITION)),
        "sk", AttributeValue.s(String.format(Locale.ROOT, "s%03d", number % PER_PARTITION)),
        "created", AttributeValue.n(1_800_000_000L + number),
        "customer", AttributeValue.s("C-" + random.nextInt(100_000, 1_000_000)),
        "lines", new AttributeValue.L(lines),
        "stage", AttributeValue.s(number % 10 == 0 ? "pending" : "shipped"),
        "total", AttributeValue.n(random.nextInt(10_000, 100_000)),
        "updated", AttributeValue.n(1_800_000_000L));
  }

  private static AttributeValue line(SplittableRandom random) {
    return new AttributeValue.M(
        Map.of(
            "sku", AttributeValue.s("SKU-" + random.nextInt(100_000, 1_000_000)),
            "title",
                AttributeValue.s(
                    "Stainless steel water bottle, model " + random.nextInt(1_000, 10_000)),
            "quantity", AttributeValue.n(random.nextInt(1, 10)),
            "price", AttributeValue.n(random.nextInt(10, 100) + ".99"),
            "gift", AttributeValue.bool(random.nextBoolean())));
  }

  /** Returns a Query of a whole partition. */
  public static String query(int partition) {
    return query(partition, "", "");
  }

  /** Projects one attribute from each side of the list. */
  public static String projectedQuery(int partition) {
    return query(
        partition,
        ",'ProjectionExpression':'customer,#t','ExpressionAttributeNames':{'#t':'total'}",
        "");
  }

  /** Passes one order in ten, by an attribute that follows the list. */
  public static String filteredQuery(int partition) {
    return query(partition, ",'FilterExpression':'stage = :s'", ",':s':{'S':'pending'}");
  }

  public static String countQuery(int partition) {
    return query(partition, ",'Select':'COUNT'", "");
  }

  private static String query(int partition, String moreParameters, String moreValues) {
    return json(
        "{'TableName':'bench','KeyConditionExpression':'pk = :p'%s,'ExpressionAttributeValues':{':p':{'S':'p%04d'}%s}}",
        json(moreParameters), partition, json(moreValues));
  }

  /**
   * Returns an UpdateItem that sets one top-level attribute to a value that no other number has.
   */
  public static String update(int number) {
    return json(
        "{'TableName':'bench','Key':%s,'UpdateExpression':'SET updated = :u','ExpressionAttributeValues':{':u':{'N':'%d'}}}",
        key(number % COUNT), 1_800_000_001L + number);
  }

  /** Returns a BatchGetItem of 100 random orders. */
  public static String batchGet(int seed) {
    String keys =
        new SplittableRandom(seed)
            .ints(0, COUNT)
            .distinct()
            .limit(100)
            .mapToObj(Orders::key)
            .collect(Collectors.joining(","));
    return json("{'RequestItems':{'bench':{'Keys':[%s]}}}", keys);
  }

  private static String key(int number) {
    return "{" + BenchTable.key(number / PER_PARTITION, number % PER_PARTITION) + "}";
  }
}
