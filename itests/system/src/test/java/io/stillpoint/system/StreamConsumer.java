package io.stillpoint.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.GetRecordsResponse;
import software.amazon.awssdk.services.dynamodb.model.Record;
import software.amazon.awssdk.services.dynamodb.model.Shard;
import software.amazon.awssdk.services.dynamodb.model.ShardIteratorType;
import software.amazon.awssdk.services.dynamodb.model.StreamDescription;
import software.amazon.awssdk.services.dynamodb.streams.DynamoDbStreamsClient;

/** Reads all shards of a table's latest stream from the beginning. Not thread-safe. */
public final class StreamConsumer implements AutoCloseable {
  final DynamoDbStreamsClient streams;
  final String arn;
  private final Map<String, String> iterators = new TreeMap<>();
  private final Map<String, List<Record>> records = new TreeMap<>();

  public StreamConsumer(DynamoDbClient client, String table) {
    streams =
        DynamoDbStreamsClient.builder()
            .endpointOverride(client.serviceClientConfiguration().endpointOverride().orElseThrow())
            .region(Region.US_EAST_1)
            .credentialsProvider(client.serviceClientConfiguration().credentialsProvider())
            .httpClientBuilder(Apache5HttpClient.builder())
            .build();
    arn = client.describeTable(d -> d.tableName(table)).table().latestStreamArn();
    for (Shard shard : describe().shards()) {
      iterators.put(
          shard.shardId(), iterator(shard.shardId(), ShardIteratorType.TRIM_HORIZON, null));
    }
  }

  StreamDescription describe() {
    return streams.describeStream(d -> d.streamArn(arn)).streamDescription();
  }

  String iterator(String shard, ShardIteratorType type, String sequenceNumber) {
    return streams
        .getShardIterator(g ->
            g.streamArn(arn).shardId(shard).shardIteratorType(type).sequenceNumber(sequenceNumber))
        .shardIterator();
  }

  /** Reads one page of each open shard, and returns all records so far, shard by shard. */
  public List<Record> poll() {
    for (String shard : List.copyOf(iterators.keySet())) {
      GetRecordsResponse page = streams.getRecords(g -> g.shardIterator(iterators.get(shard)));
      page.records()
          .forEach(record -> records.computeIfAbsent(shard, id -> new ArrayList<>()).add(record));
      iterators.compute(shard, (id, used) -> page.nextShardIterator());
    }
    return records.values().stream().flatMap(List::stream).toList();
  }

  /** Waits for exactly this number of records. */
  List<Record> await(int count) {
    Waits.until("the stream has " + count + " records", () -> poll().size() >= count);
    List<Record> all = poll();
    assertEquals(count, all.size());
    return all;
  }

  /** Reads a disabled stream to its end. */
  public List<Record> drain() {
    Waits.until(
        "all shards have ended",
        () -> {
          poll();
          return iterators.isEmpty();
        });
    return poll();
  }

  List<String> shardsWithRecords() {
    return List.copyOf(records.keySet());
  }

  /**
   * Rebuilds the table, asserting that each record's old image is the previous new image of its
   * key.
   */
  public Set<Map<String, AttributeValue>> replay() {
    Map<Map<String, AttributeValue>, Map<String, AttributeValue>> items = new HashMap<>();
    for (List<Record> shard : records.values()) {
      BigInteger previous = BigInteger.ZERO;
      for (Record record : shard) {
        BigInteger number = new BigInteger(record.dynamodb().sequenceNumber());
        assertTrue(number.compareTo(previous) > 0, "sequence numbers increase");
        previous = number;
        assertEquals(
            items.getOrDefault(record.dynamodb().keys(), Map.of()),
            record.dynamodb().oldImage(),
            record::toString);
        items.put(record.dynamodb().keys(), record.dynamodb().newImage());
      }
    }
    return items.values().stream().filter(item -> !item.isEmpty()).collect(Collectors.toSet());
  }

  @Override
  public void close() {
    streams.close();
  }
}
