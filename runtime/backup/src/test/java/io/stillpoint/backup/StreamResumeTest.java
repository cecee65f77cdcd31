package io.stillpoint.backup;

import static io.stillpoint.backup.BackupServer.TABLE;
import static io.stillpoint.backup.BackupServer.assertContains;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.engine.backend.settings.EngineSettings;
import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.engine.dynamodb.table.TableOperations;
import io.stillpoint.engine.table.lifecycle.TestEngine;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.protocol.model.CreateTable;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests consumers that resume after a rollback of the database, or after an idle day. */
@Tag("DDB-6")
class StreamResumeTest extends BackupFixture {
  private static final String TRIMMED = "TrimmedDataAccessException";

  private String arn;
  private String shard;

  @BeforeEach
  void createTable() {
    String response =
        server.client.ok(
            "CreateTable",
            "{'TableName':'Music','StreamSpecification':{'StreamEnabled':true,'StreamViewType':'KEYS_ONLY'},"
                + BackupServer.SCHEMA
                + "}");
    server.engine.awaitStatus(TABLE, "ACTIVE");
    arn = values("LatestStreamArn", response).get(0);
    shard = values("ShardId", describe()).get(0);
  }

  /** After a clock was ahead, the lost and the new records also have the same times. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void neverReusesNumbersOrSkipsWritesAfterRollback(boolean clockWasAhead) throws IOException {
    server.engine.clock.setWallClockError(Duration.ofHours(clockWasAhead ? 1 : 0));
    String kept = write(0, 1).get(0);
    server.engine.clock.setWallClockError(Duration.ZERO);
    copyDatabase("local.db", "replica.db");
    List<String> lost = write(1, 3);
    String lostIterator = iterator("'LATEST'");
    copyDatabase("replica.db", "local.db");

    List<String> added = write(4, 5);
    assertTrue(Collections.disjoint(lost, added), "[DDB-6/reused] " + lost + added);
    for (String number : lost) {
      assertContains(TRIMMED, server.client.fails("GetShardIterator", request(after(number))));
    }
    assertContains(
        TRIMMED, server.client.fails("GetRecords", "{'ShardIterator':'" + lostIterator + "'}"));
    assertEquals(added, read(iterator(after(kept))));
    List<BigInteger> all = read(iterator("'TRIM_HORIZON'")).stream().map(BigInteger::new).toList();
    assertEquals(all.stream().sorted().distinct().toList(), all);
    if (!clockWasAhead) {
      assertTrue(new BigInteger(added.get(0)).compareTo(new BigInteger(lost.get(2))) > 0);
    }
  }

  @Test
  void resumesAfterIdleDayUnlessRecordWasMissed() {
    List<String> old = write(0, 2);
    String start = values("StartingSequenceNumber", describe()).get(0);
    assertEquals(old, read(iterator("'AT_SEQUENCE_NUMBER','SequenceNumber':'" + start + "'")));
    server.engine.clock.advance(Duration.ofHours(25));
    server.engine.clock.advanceUntil(
        "the records are trimmed",
        () -> {
          server.engine.clock.advance(Duration.ofSeconds(5));
          return !values("StartingSequenceNumber", describe()).contains(start);
        });

    assertEquals(List.of(), read(iterator(after(old.get(1)))));
    assertEquals(write(2, 1), read(iterator(after(old.get(1)))));
    assertContains(TRIMMED, server.client.fails("GetShardIterator", request(after(old.get(0)))));
  }

  @Test
  void letsHandlerSkipRepeatsByStoringSequenceNumberAsNumber() {
    List<String> numbers = write(0, 2);
    server.createTable("Seen", 0, 0);
    String update =
        "{'TableName':'Seen','Key':{'k':{'N':'1'}},'UpdateExpression':'SET seen = :n',"
            + "'ConditionExpression':'attribute_not_exists(seen) OR seen < :n',"
            + "'ExpressionAttributeValues':{':n':{'N':'%s'}},'ReturnValues':'UPDATED_NEW'}";

    for (String number : numbers) {
      assertEquals(
          List.of(number), values("N", server.client.ok("UpdateItem", update.formatted(number))));
    }
    for (String repeated : numbers) {
      assertContains(
          "ConditionalCheckFailed", server.client.fails("UpdateItem", update.formatted(repeated)));
    }
  }

  @Test
  void ordersSequenceNumbersAlikeAsTextAndAsNumbers() {
    List<String> numbers = new ArrayList<>(values("StartingSequenceNumber", describe()));
    numbers.addAll(write(0, 3));

    numbers.forEach(number -> assertTrue(number.matches("[1-9][0-9]{37}"), number));
    assertEquals(numbers.stream().sorted().distinct().toList(), numbers);
  }

  /** Some of the ten shards stay empty. */
  @ParameterizedTest
  @CsvSource({"0,false", "1,false", "8,false", "8,true"})
  void endsEachClosedShardAtItsLastRecord(int items, boolean deleted) {
    SettingsSource settings = new SettingsSource(EngineSettings.of(Map.of("streamShards", "10")));
    String request =
        "{'TableName':'Wide','StreamSpecification':{'StreamEnabled':true,'StreamViewType':'KEYS_ONLY'},%s}"
            .formatted(BackupServer.SCHEMA)
            .replace('\'', '"');
    server
        .engine
        .deployment
        .create(TableOperations.class, settings)
        .createTable(CreateTable.from(TestEngine.parse(request)), TestEngine.context());
    server.engine.awaitStatus("Wide", "ACTIVE");
    arn = TestEngine.text(server.engine.describe("Wide"), "LatestStreamArn");
    List<String> shards = values("ShardId", describe());
    shard = shards.get(0);
    for (int i = 0; i < 2 * items; i++) {
      server.put("Wide", i % items, "v" + i);
      // Gives the record a chunk of its own.
      iterator("'LATEST'");
    }
    if (deleted) {
      server.client.ok("DeleteTable", "{'TableName':'Wide'}");
      server.awaitAbsent("Wide");
    } else {
      server.client.ok(
          "UpdateTable", "{'TableName':'Wide','StreamSpecification':{'StreamEnabled':false}}");
      server.engine.awaitStatus("Wide", "ACTIVE");
    }
    List<String> endings = values("EndingSequenceNumber", describe());
    for (int i = 0; i < shards.size(); i++) {
      shard = shards.get(i);
      String ending = endings.get(i);
      assertFalse(ending.startsWith("9"), ending);
      List<String> all = read(iterator("'TRIM_HORIZON'"));
      assertEquals(
          all.subList(Math.max(0, all.size() - 1), all.size()),
          read(iterator("'AT_SEQUENCE_NUMBER','SequenceNumber':'" + ending + "'")));
      assertTrue(all.isEmpty() || all.contains(ending), ending);
      assertEquals(List.of(), read(iterator(after(ending))));
    }
  }

  private void copyDatabase(String from, String to) throws IOException {
    stop();
    Files.copy(folder.resolve(from), folder.resolve(to), REPLACE_EXISTING);
    backend = TestBackend.inFile(folder.resolve("local.db"));
    server = new BackupServer(folder, backend);
    server.engine.awaitStatus(TABLE, "ACTIVE");
  }

  /** Writes items, and returns their sequence numbers. Each gets a chunk of its own. */
  private List<String> write(int firstKey, int count) {
    List<String> numbers = new ArrayList<>();
    for (int key = firstKey; key < firstKey + count; key++) {
      String iterator = iterator("'LATEST'");
      server.put(TABLE, key, "v");
      numbers.addAll(read(iterator));
    }
    assertEquals(count, numbers.size());
    return numbers;
  }

  private List<String> read(String iterator) {
    return values(
        "SequenceNumber", server.client.ok("GetRecords", "{'ShardIterator':'" + iterator + "'}"));
  }

  private String describe() {
    return server.client.ok("DescribeStream", "{'StreamArn':'" + arn + "'}");
  }

  private static String after(String number) {
    return "'AFTER_SEQUENCE_NUMBER','SequenceNumber':'" + number + "'";
  }

  private String request(String type) {
    return "{'StreamArn':'%s','ShardId':'%s','ShardIteratorType':%s}".formatted(arn, shard, type);
  }

  private String iterator(String type) {
    return values("ShardIterator", server.client.ok("GetShardIterator", request(type))).get(0);
  }
}
