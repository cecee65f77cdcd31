package io.stillpoint.bench.load;

import io.stillpoint.bench.server.Client;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Creates, loads and verifies the table {@code bench} over HTTP.
 *
 * <p>The items must match those of wrk/dynamodb.lua. Each is 450 bytes by DynamoDB's size rules,
 * counting the names and values of pk (2 + 5), sk (2 + 4) and data (4 + 433).
 */
public final class BenchTable {
  /** Number of items per partition key, and so per Query response. */
  public static final int PER_PARTITION = 100;

  private static final int DATA_BYTES = 433;
  private static final int BATCH_SIZE = 25;
  private static final Duration ACTIVE_TIMEOUT = Duration.ofSeconds(20);

  private BenchTable() {}

  /** Creates the table and waits until it is ACTIVE. */
  public static void createTable(Client client) throws IOException, InterruptedException {
    String unused =
        client.call(
            "CreateTable",
            """
            {"TableName":"bench","BillingMode":"PAY_PER_REQUEST",
             "AttributeDefinitions":[{"AttributeName":"pk","AttributeType":"S"},
                                     {"AttributeName":"sk","AttributeType":"S"}],
             "KeySchema":[{"AttributeName":"pk","KeyType":"HASH"},
                          {"AttributeName":"sk","KeyType":"RANGE"}]}\
            """);
    awaitActive(client, "bench");
  }

  /**
   * Creates the table {@code indexed}, which also has two global indexes that project all
   * attributes.
   */
  public static void createIndexedTable(Client client) throws IOException, InterruptedException {
    String unused =
        client.call(
            "CreateTable",
            """
            {"TableName":"indexed","BillingMode":"PAY_PER_REQUEST",
             "AttributeDefinitions":[{"AttributeName":"pk","AttributeType":"S"},{"AttributeName":"sk","AttributeType":"S"},
                                     {"AttributeName":"a","AttributeType":"S"},{"AttributeName":"b","AttributeType":"S"}],
             "KeySchema":[{"AttributeName":"pk","KeyType":"HASH"},{"AttributeName":"sk","KeyType":"RANGE"}],
             "GlobalSecondaryIndexes":[
               {"IndexName":"byA","KeySchema":[{"AttributeName":"a","KeyType":"HASH"}],"Projection":{"ProjectionType":"ALL"}},
               {"IndexName":"byB","KeySchema":[{"AttributeName":"b","KeyType":"HASH"}],"Projection":{"ProjectionType":"ALL"}}]}
            """);
    awaitActive(client, "indexed");
  }

  private static void awaitActive(Client client, String table)
      throws IOException, InterruptedException {
    long start = System.nanoTime();
    while (!client
        .call("DescribeTable", "{\"TableName\":\"" + table + "\"}")
        .contains("\"TableStatus\":\"ACTIVE\"")) {
      if (System.nanoTime() - start > ACTIVE_TIMEOUT.toNanos()) {
        throw new IOException(
            "Table '" + table + "' did not become ACTIVE within " + ACTIVE_TIMEOUT);
      }
      TimeUnit.MILLISECONDS.sleep(20);
    }
  }

  /** Fills the given number of partitions. */
  public static void load(Client client, int partitions) throws IOException, InterruptedException {
    for (int partition = 0; partition < partitions; partition++) {
      for (int from = 0; from < PER_PARTITION; from += BATCH_SIZE) {
        StringBuilder requests = new StringBuilder();
        for (int sort = from; sort < from + BATCH_SIZE; sort++) {
          requests.append(requests.isEmpty() ? "" : ",");
          requests.append("{\"PutRequest\":{\"Item\":").append(item(partition, sort)).append("}}");
        }
        String response =
            client.call("BatchWriteItem", "{\"RequestItems\":{\"bench\":[" + requests + "]}}");
        if (response.contains("\"PutRequest\"")) {
          throw new IOException("BatchWriteItem left items unprocessed: " + response);
        }
      }
    }
  }

  public static void put(Client client, int partition, int sort)
      throws IOException, InterruptedException {
    String unused = client.call("PutItem", putRequest(partition, sort));
  }

  /** Returns the JSON body of a PutItem request. */
  static String putRequest(int partition, int sort) {
    return "{\"TableName\":\"bench\",\"Item\":" + item(partition, sort) + "}";
  }

  /**
   * Verifies that GetItem returns the complete item.
   *
   * @return the response length in bytes
   */
  public static int requireItem(Client client, int partition, int sort)
      throws IOException, InterruptedException {
    String response =
        client.call("GetItem", "{\"TableName\":\"bench\",\"Key\":{" + key(partition, sort) + "}}");
    if (!response.contains(data())) {
      throw new IOException("GetItem did not return the item: " + response);
    }
    return response.length();
  }

  /**
   * Verifies that Query returns every item of a partition.
   *
   * @return the response length in bytes
   */
  public static int requirePartition(Client client, int partition)
      throws IOException, InterruptedException {
    String response = query(client, partition);
    int complete = countCompleteItems(response);
    if (complete != PER_PARTITION || !response.contains("\"Count\":" + PER_PARTITION)) {
      throw new IOException("Query returned " + complete + " items instead of " + PER_PARTITION);
    }
    return response.length();
  }

  /** Verifies that a partition has at least one item and that all of its items are complete. */
  public static void requireAnyItem(Client client, int partition)
      throws IOException, InterruptedException {
    String response = query(client, partition);
    int complete = countCompleteItems(response);
    if (complete == 0 || !response.contains("\"Count\":" + complete)) {
      throw new IOException(
          "A partition is empty or damaged after the run; it has "
              + complete
              + " complete items: "
              + response);
    }
  }

  private static String query(Client client, int partition)
      throws IOException, InterruptedException {
    return client.call(
        "Query",
        "{\"TableName\":\"bench\",\"KeyConditionExpression\":\"pk = :p\","
            + "\"ExpressionAttributeValues\":{\":p\":{\"S\":\""
            + partitionKey(partition)
            + "\"}}}");
  }

  private static int countCompleteItems(String response) {
    return response.split(data(), -1).length - 1;
  }

  private static String item(int partition, int sort) {
    return "{" + key(partition, sort) + ",\"data\":{\"S\":\"" + data() + "\"}}";
  }

  private static String key(int partition, int sort) {
    return String.format(
        Locale.ROOT,
        "\"pk\":{\"S\":\"%s\"},\"sk\":{\"S\":\"s%03d\"}",
        partitionKey(partition),
        sort);
  }

  private static String partitionKey(int partition) {
    return String.format(Locale.ROOT, "p%04d", partition);
  }

  private static String data() {
    return "x".repeat(DATA_BYTES);
  }
}
