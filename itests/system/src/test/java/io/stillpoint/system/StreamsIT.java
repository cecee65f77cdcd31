package io.stillpoint.system;

import static io.stillpoint.system.TestTable.key;
import static io.stillpoint.system.TestTable.n;
import static io.stillpoint.system.TestTable.s;
import static io.stillpoint.system.TestTable.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.CreateTableRequest;
import software.amazon.awssdk.services.dynamodb.model.DescribeTableRequest;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;
import software.amazon.awssdk.services.dynamodb.model.GetRecordsResponse;
import software.amazon.awssdk.services.dynamodb.model.ListStreamsResponse;
import software.amazon.awssdk.services.dynamodb.model.Record;
import software.amazon.awssdk.services.dynamodb.model.ScalarAttributeType;
import software.amazon.awssdk.services.dynamodb.model.ShardIteratorType;
import software.amazon.awssdk.services.dynamodb.model.StreamStatus;
import software.amazon.awssdk.services.dynamodb.model.StreamViewType;
import software.amazon.awssdk.services.dynamodb.model.TableStatus;
import software.amazon.awssdk.services.dynamodb.model.TransactWriteItem;
import software.amazon.awssdk.services.dynamodb.streams.DynamoDbStreamsClient;

/** Tests DynamoDB Streams through the SDK. */
@Tag("DDB-6")
@ExtendWith(SharedServer.class)
class StreamsIT {
  private final DynamoDbClient client;

  StreamsIT(DynamoDbClient client) {
    this.client = client;
  }

  @Test
  void recordsEachChangeInEveryViewTypeAcrossDisableAndEnable() {
    TestTable table = TestTable.withHashKey(client, "stream-views");
    List<String> arns = new ArrayList<>();
    for (StreamViewType view : StreamViewType.knownValues()) {
      setStream(table, view);
      assertError("ValidationException", () -> setStream(table, view));
      try (StreamConsumer consumer = new StreamConsumer(client, table.name())) {
        // The repeated put and delete change nothing.
        List.of(1, 1, 2).forEach(value -> table.put(item("a", value)));
        delete(table, "a");
        delete(table, "a");
        setStream(table, null);
        table.put(item("unrecorded", arns.size()));
        List<Record> records = consumer.drain();
        assertEquals(
            List.of("INSERT", "MODIFY", "REMOVE"),
            records.stream().map(Record::eventNameAsString).toList());
        assertEquals(key("a"), records.get(1).dynamodb().keys());
        assertEquals(
            view.name().contains("OLD") ? item("a", 1) : Map.of(),
            records.get(1).dynamodb().oldImage());
        assertEquals(
            view.name().contains("NEW") ? item("a", 2) : Map.of(),
            records.get(1).dynamodb().newImage());
        assertNull(records.get(2).userIdentity());
        assertEquals(StreamStatus.DISABLED, consumer.describe().streamStatus());
        assertEquals(
            records.get(2).dynamodb().sequenceNumber(),
            consumer.describe().shards().get(0).sequenceNumberRange().endingSequenceNumber());
        arns.addFirst(consumer.arn);
        assertEquals(arns, listOneByOne(consumer.streams, table.name()));
      }
    }
    assertError("ValidationException", () -> setStream(table, null));
  }

  private static List<String> listOneByOne(DynamoDbStreamsClient streams, String table) {
    List<String> arns = new ArrayList<>();
    ListStreamsResponse page = ListStreamsResponse.builder().build();
    do {
      String start = page.lastEvaluatedStreamArn();
      page = streams.listStreams(l -> l.tableName(table).limit(1).exclusiveStartStreamArn(start));
      arns.add(page.streams().get(0).streamArn());
    } while (page.lastEvaluatedStreamArn() != null);
    return arns;
  }

  @Test
  void positionsEveryIteratorTypeAndRejectsMalformedOnes() {
    TestTable table = create("stream-iterators");
    try (StreamConsumer consumer = new StreamConsumer(client, table.name())) {
      DynamoDbStreamsClient streams = consumer.streams;
      List.of(1, 2).forEach(value -> table.put(item("a", value)));
      String second = consumer.await(2).get(1).dynamodb().sequenceNumber();
      String shard = consumer.shardsWithRecords().get(0);
      Instant between = Instant.now().plusMillis(1);
      Waits.until("the clock has advanced", () -> Instant.now().isAfter(between));
      table.put(item("a", 3));
      String latest = consumer.iterator(shard, ShardIteratorType.LATEST, null);
      table.put(item("a", 4));
      List<Record> all = consumer.await(4);
      List<String> iterators =
          List.of(
              consumer.iterator(shard, ShardIteratorType.TRIM_HORIZON, null),
              consumer.iterator(shard, ShardIteratorType.AT_SEQUENCE_NUMBER, second),
              consumer.iterator(shard, ShardIteratorType.AFTER_SEQUENCE_NUMBER, second),
              latest);
      for (int i = 0; i < iterators.size(); i++) {
        String iterator = iterators.get(i);
        GetRecordsResponse first = streams.getRecords(g -> g.shardIterator(iterator).limit(1));
        assertEquals(all.subList(i, i + 1), first.records());
        assertEquals(
            all.subList(i + 1, 4),
            streams.getRecords(g -> g.shardIterator(first.nextShardIterator())).records());
      }
      assertTrue(
          streams.listStreams().streams().stream()
              .anyMatch(stream -> stream.streamArn().equals(consumer.arn)));
      String timed =
          streams
              .getShardIterator(g ->
                  g.streamArn(consumer.arn)
                      .shardId(shard)
                      .shardIteratorType("AT_TIMESTAMP")
                      .timestamp(between))
              .shardIterator();
      assertEquals(all.subList(2, 4), streams.getRecords(g -> g.shardIterator(timed)).records());
      assertEquals(1, consumer.describe().shards().size());

      for (String malformed : List.of("", "x", latest + "0", latest.replace("000-", "001-"))) {
        assertError(
            "ValidationException", () -> streams.getRecords(g -> g.shardIterator(malformed)));
      }
      assertError(
          "ValidationException",
          () -> streams.getRecords(g -> g.shardIterator(latest).limit(1_001)));
      assertError(
          "ValidationException",
          () -> consumer.iterator(shard, ShardIteratorType.AT_SEQUENCE_NUMBER, null));
      assertError(
          "ValidationException",
          () -> consumer.iterator(shard, ShardIteratorType.AT_SEQUENCE_NUMBER, "9".repeat(40)));
      assertError(
          "ValidationException", () -> streams.describeStream(d -> d.streamArn("x".repeat(40))));
      assertError(
          "ResourceNotFoundException",
          () -> consumer.iterator(shard + "0", ShardIteratorType.LATEST, null));
      assertError(
          "ResourceNotFoundException",
          () -> streams.describeStream(d -> d.streamArn(consumer.arn + "0")));
    }
  }

  @Test
  @Tag("DDB-4")
  void rebuildsDeletedTableFromConcurrentWritesAndLargeTransaction() throws Exception {
    TestTable table = create("stream-replica");
    try (StreamConsumer consumer = new StreamConsumer(client, table.name())) {
      client.transactWriteItems(t ->
          t.transactItems(
              IntStream.range(0, 8)
                  .mapToObj(i -> with(key("k" + i), "v", s("x".repeat(200_000))))
                  .map(item ->
                      TransactWriteItem.builder()
                          .put(p -> p.tableName(table.name()).item(item))
                          .build())
                  .toList()));
      Clients.runConcurrently(
          4,
          number -> {
            for (int i = 0; i < 20; i++) {
              delete(table, "k" + (i + number) % 10);
              table.put(item("k" + i % 10, 100 * number + i));
              if (number == 0 && i % 4 == 0) {
                consumer.poll();
              }
            }
            return null;
          });
      var items = Set.copyOf(table.scan());
      client.deleteTable(d -> d.tableName(table.name()));
      client
          .waiter()
          .waitUntilTableNotExists(
              DescribeTableRequest.builder().tableName(table.name()).build(), Waits.fastPolling());
      assertEquals(
          8 + 4 * 20,
          consumer.drain().stream().filter(record -> record.dynamodb().hasNewImage()).count());
      assertEquals(items, consumer.replay());
    }
  }

  @Test
  void attributesExpiryToService() {
    TestTable table = create("stream-ttl");
    table.put(item("a", Instant.now().getEpochSecond() - 60));
    client.updateTimeToLive(u ->
        u.tableName(table.name()).timeToLiveSpecification(t -> t.attributeName("v").enabled(true)));
    try (StreamConsumer consumer = new StreamConsumer(client, table.name())) {
      Record removal = consumer.await(2).get(1);
      assertEquals("REMOVE", removal.eventNameAsString());
      assertEquals("Service", removal.userIdentity().type());
      assertEquals("dynamodb.amazonaws.com", removal.userIdentity().principalId());
    }
  }

  private TestTable create(String name) {
    return TestTable.create(
        client,
        CreateTableRequest.builder()
            .tableName(name)
            .attributeDefinitions(TestTable.attribute("pk", ScalarAttributeType.S))
            .keySchema(TestTable.hash("pk"))
            .streamSpecification(
                s -> s.streamEnabled(true).streamViewType(StreamViewType.NEW_AND_OLD_IMAGES))
            .build());
  }

  private void setStream(TestTable table, StreamViewType view) {
    client.updateTable(u ->
        u.tableName(table.name())
            .streamSpecification(s -> s.streamEnabled(view != null).streamViewType(view)));
    table.await(description -> description.tableStatus() == TableStatus.ACTIVE);
  }

  private void delete(TestTable table, String pk) {
    client.deleteItem(d -> d.tableName(table.name()).key(key(pk)));
  }

  private static Map<String, AttributeValue> item(String pk, long value) {
    return with(key(pk), "v", n(value));
  }

  private static void assertError(String code, Executable request) {
    DynamoDbException error = assertThrows(DynamoDbException.class, request);
    assertEquals("400 " + code, error.statusCode() + " " + error.awsErrorDetails().errorCode());
  }
}
