package io.stillpoint.bench.load;

import static io.stillpoint.bench.load.Json.json;

import io.stillpoint.bench.server.Await;
import io.stillpoint.bench.server.Client;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.StringJoiner;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A table with two global indexes, a stream, TTL and point-in-time recovery, and its requests. */
public record ProductionTable(Client client, String name) {
  public static final int BATCH_ITEMS = 25;

  /** The most clients that can have {@linkplain #ownKey keys of their own}. */
  private static final int MAX_CLIENTS = 1_000;

  /** Few, so that nearly every put after a short warm-up replaces an item. */
  private static final int KEYS_PER_CLIENT = 4;

  private static final Instant DISTANT = Instant.parse("2100-01-01T00:00:00Z");
  private static final AtomicLong VERSIONS = new AtomicLong();
  private static final Pattern LAST_KEY = Pattern.compile("\"LastEvaluatedKey\":(\\{.*?}})");

  public static ProductionTable create(Client client, String name) throws Exception {
    BenchTable.createIndexedTable(client, name);
    BenchTable.enableFeatures(client, name);
    ProductionTable table = new ProductionTable(client, name);
    Await.until("TTL is enabled", () -> table.describe("DescribeTimeToLive").contains("ENABLED"));
    table.awaitArchive();
    return table;
  }

  /** Returns one of the keys that only this client uses. */
  public static int ownKey(int client, long slot) {
    return Math.toIntExact(slot * MAX_CLIENTS + client);
  }

  /**
   * Returns an item of about 450 bytes as canonical JSON. The version, in the attribute {@code v},
   * determines the keys in both indexes. It also seeds the data, which is random so that
   * compression cannot flatter a result.
   */
  public static String item(int key, long version, Instant expiry) {
    return item(key, version, expiry, version);
  }

  private static String item(int key, long version, Instant expiry, long dataSeed) {
    byte[] data = new byte[300];
    new SplittableRandom(dataSeed).nextBytes(data);
    Map<String, AttributeValue> item = new HashMap<>(BulkLoader.indexedItem(key));
    item.put("data", AttributeValue.s(Base64.getUrlEncoder().encodeToString(data)));
    item.put("v", AttributeValue.s(Long.toString(version)));
    item.put("t", AttributeValue.n(expiry.getEpochSecond()));
    return CanonicalJson.encode(item).utf8();
  }

  /** Returns an item that outlasts the benchmark. Each version has another expiry time. */
  public static String item(int key, long version) {
    return item(key, version, DISTANT.plusSeconds(version));
  }

  /** Returns a version of an item that no earlier call has returned. */
  public static String newVersion(int key) {
    return item(key, VERSIONS.getAndIncrement());
  }

  /** Returns an item's key as JSON. */
  public static String key(int key) {
    return "{"
        + BenchTable.key(key / BenchTable.PER_PARTITION, key % BenchTable.PER_PARTITION)
        + "}";
  }

  public String putRequest(String item) {
    return "{\"TableName\":\"" + name + "\",\"Item\":" + item + "}";
  }

  public String getRequest(int key) {
    return json("{'TableName':'%s','ConsistentRead':true,'Key':%s}", name, key(key));
  }

  /**
   * Returns puts that share no item between clients, which are numbered from {@code firstClient}.
   */
  public Load.Request puts(int firstClient) {
    return puts(firstClient, ProductionTable::newVersion);
  }

  private Load.Request puts(int firstClient, IntFunction<String> items) {
    return (connection, sender, number) -> {
      connection.call(
          "PutItem",
          putRequest(items.apply(ownKey(firstClient + sender, number % KEYS_PER_CLIENT))));
      return 1;
    };
  }

  /** Like {@link #puts}, but each changes only its item's index keys and expiry time. */
  public Load.Request smallChanges() {
    return puts(
        0,
        key -> {
          long version = VERSIONS.getAndIncrement();
          return item(key, version, DISTANT.plusSeconds(version), key);
        });
  }

  /** Like {@link #puts}, but in full batches. Unprocessed items do not count. */
  public Load.Request batches(int firstClient) {
    return (connection, sender, number) -> {
      StringJoiner puts = new StringJoiner(",");
      for (int i = 0; i < BATCH_ITEMS; i++) {
        int key = ownKey(firstClient + sender, number % KEYS_PER_CLIENT * BATCH_ITEMS + i);
        puts.add("{\"PutRequest\":{\"Item\":" + newVersion(key) + "}}");
      }
      String response =
          connection.call("BatchWriteItem", json("{'RequestItems':{'%s':[%s]}}", name, puts));
      return BATCH_ITEMS - Json.values("PutRequest", response).size();
    };
  }

  /** Returns consistent gets of the first so many keys. A get fails if its item is missing. */
  public Load.Request gets(int keys) {
    return (connection, sender, number) -> {
      String response = connection.call("GetItem", getRequest((int) (number % keys)));
      if (!response.contains("\"data\"")) {
        throw new IOException("GetItem did not return the item: " + response);
      }
      return 1;
    };
  }

  /**
   * Returns all pages of a Scan.
   *
   * @param parameters one or more JSON members of the request
   */
  public List<String> scan(String parameters) throws IOException, InterruptedException {
    List<String> pages = new ArrayList<>();
    String start = "";
    do {
      String page = client.call("Scan", json("{'TableName':'%s',%s%s}", name, parameters, start));
      pages.add(page);
      Matcher last = LAST_KEY.matcher(page);
      start = last.find() ? ",\"ExclusiveStartKey\":" + last.group(1) : "";
    } while (!start.isEmpty());
    return pages;
  }

  public long countItems() throws IOException, InterruptedException {
    return scan(json("'Select':'COUNT'")).stream()
        .mapToLong(page -> Long.parseLong(Json.values("Count", page).get(0)))
        .sum();
  }

  /** Waits until the present is restorable, so that all writes are sequenced and archived. */
  public void awaitArchive() throws Exception {
    double now = System.currentTimeMillis() / 1e3;
    Await.until(
        "the archive has caught up",
        () ->
            Json.values("LatestRestorableDateTime", describe("DescribeContinuousBackups")).stream()
                .anyMatch(time -> Double.parseDouble(time) >= now));
  }

  /** Restores the latest restorable time into a new table, and waits for it. */
  public ProductionTable restoreAs(String target) throws Exception {
    client.call(
        "RestoreTableToPointInTime",
        json(
            "{'SourceTableName':'%s','TargetTableName':'%s','UseLatestRestorableTime':true}",
            name, target));
    ProductionTable restored = new ProductionTable(client, target);
    Await.until(
        "the table is restored", () -> !restored.describe("DescribeTable").contains("CREATING"));
    return restored;
  }

  private String describe(String operation) throws IOException, InterruptedException {
    return client.call(operation, json("{'TableName':'%s'}", name));
  }
}
