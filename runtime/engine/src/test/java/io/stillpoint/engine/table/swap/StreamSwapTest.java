package io.stillpoint.engine.table.swap;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.cassandra.CassandraInstance;
import io.stillpoint.cassandra.CassandraInstances;
import io.stillpoint.cassandra.cql.Interceptor;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.changelog.ChangeLogs;
import io.stillpoint.engine.changelog.LogHead;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.fixtures.cassandra.CassandraTestServer;
import io.stillpoint.fixtures.mongodb.MongoTestServer;
import io.stillpoint.format.entry.WriteTimes;
import io.stillpoint.format.table.ChangeLogSettings;
import io.stillpoint.mongodb.MongoInstance;
import io.stillpoint.mongodb.MongoInstances;
import io.stillpoint.mongodb.database.StepListener;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reads a stream through one server while another moves its table away and back. */
@Tag("DDB-6")
@Tag("RT-5")
class StreamSwapTest {
  private static final String TABLE = "Orders";

  private final List<String> written = new CopyOnWriteArrayList<>();
  private SwapServer reader;
  private SwapServer writer;

  @Test
  void iteratorsSurviveSwapAndReturnEachChangeOnce() {
    run(UnaryOperator.identity(), () -> {});
  }

  @Test
  @Tag("slow")
  void iteratorsSurviveSwapToMongo() {
    String database = MongoTestServer.createDatabase();
    try (MongoInstance mongo =
        MongoInstances.open(
            MongoInstances.settings(MongoTestServer.config("token", database)),
            StepListener.NONE)) {
      run(unused -> mongo.storage(), this::writeUntilHeadMoves);
    } finally {
      MongoTestServer.dropDatabase(database);
    }
  }

  @Test
  @Tag("slow")
  void iteratorsSurviveSwapToCassandra() {
    String keyspace = CassandraTestServer.newKeyspace();
    try (CassandraInstance cassandra =
        CassandraInstances.open(
            CassandraInstances.settings(CassandraTestServer.config("token", keyspace)),
            Interceptor.NONE)) {
      run(unused -> cassandra.storage(), this::writeUntilHeadMoves);
    } finally {
      CassandraTestServer.releaseKeyspace(keyspace);
    }
  }

  private void run(UnaryOperator<StorageEngine> targetStorage, Runnable beforeEachSwap) {
    try (TestBackend home = TestBackend.inMemory();
        TestBackend left = TestBackend.inMemory();
        TestBackend target = TestBackend.inMemory()) {
      Map<String, TestBackend> instances =
          Map.of("local", home, "left", left, "token", target.decorate(targetStorage));
      try (SwapServer first = new SwapServer(instances, this::write);
          SwapServer second = new SwapServer(instances, this::write)) {
        reader = first;
        writer = second;
        List.of(first, second)
            .forEach(server -> server.setProperty("token", BackendProperties.PAUSE_BUDGET, 2_000L));
        swapThereAndBack(beforeEachSwap);
      }
    }
  }

  private synchronized void write(String table, SwapStep step) {
    if (step != SwapStep.PAUSED && step != SwapStep.DRAINED && step != SwapStep.RECORDED) {
      String value = step + "-" + written.size();
      reader.delete(table, 1);
      writer.put(table, 1, value);
      written.add(value);
    }
  }

  /** The way back reuses the first copy, which must then lose its outdated head. */
  private synchronized void writeUntilHeadMoves() {
    EntryKey before = sequence().key();
    do {
      String value = "filler-" + written.size();
      writer.put(TABLE, 1, value);
      written.add(value);
    } while (sequence().key().equals(before));
  }

  private LogHead sequence() {
    ChangeLogs logs = writer.deployment.get(ChangeLogs.class);
    return logs.withLog(
        writer.copyOn("left", TABLE).definition(),
        log -> {
          logs.sequencer().catchUp(log, Deadline.after(SwapServer.TIMEOUT));
          return log.head();
        });
  }

  private void swapThereAndBack(Runnable beforeEachSwap) {
    writer.create(TABLE);
    String arn =
        values(
                "LatestStreamArn",
                writer.client.ok(
                    "UpdateTable",
                    "{'TableName':'Orders','StreamSpecification':{'StreamEnabled':true,'StreamViewType':'NEW_IMAGE'}}"))
            .get(0);
    writer.awaitActive(TABLE);
    List<String> iterators = new ArrayList<>();
    for (String shard :
        values("ShardId", reader.client.ok("DescribeStream", "{'StreamArn':'" + arn + "'}"))) {
      iterators.addAll(
          values(
              "ShardIterator",
              reader.client.ok(
                  "GetShardIterator",
                  "{'StreamArn':'%s','ShardId':'%s','ShardIteratorType':'LATEST'}"
                      .formatted(arn, shard))));
    }
    List<String> read = new ArrayList<>();
    beforeEachSwap.run();
    writer.swap(TABLE, "token");
    assertAllReadAfterCutover("token", iterators, read);
    beforeEachSwap.run();
    long floor = raiseFloor("token");
    writer.swaps.back(SwapServer.ACCOUNT, List.of(TABLE));
    assertAllReadAfterCutover("left", iterators, read);
    assertEquals(floor, ChangeLogSettings.of(writer.copyOn("left", TABLE).definition()).floor());
  }

  /** Fences the serving copy's writers, as if its clock were an hour ahead of theirs. */
  private long raiseFloor(String instance) {
    long floor = WriteTimes.of(Instant.now().plusSeconds(3_600));
    LocatedTable copy = writer.copyOn(instance, TABLE);
    ChangeLogSettings raised = ChangeLogSettings.of(copy.definition()).withFloor(floor);
    writer
        .context
        .locator()
        .alter(
            copy,
            copy.definition().with(ChangeLogSettings.SETTING, raised),
            Deadline.after(SwapServer.TIMEOUT));
    return floor;
  }

  private void assertAllReadAfterCutover(
      String instance, List<String> iterators, List<String> read) {
    writer.awaitSettled(TABLE);
    assertEquals(instance, writer.servedBy(TABLE));
    iterators.replaceAll(iterator -> readToEnd(iterator, read));
    assertEquals(written, read, "[DDB-6/swap]");
  }

  private String readToEnd(String iterator, List<String> read) {
    String page = reader.client.ok("GetRecords", "{'ShardIterator':'" + iterator + "'}");
    String next = values("NextShardIterator", page).get(0);
    return read.addAll(values("v':{'S", page)) ? readToEnd(next, read) : next;
  }

  private static List<String> values(String member, String json) {
    return Pattern.compile(Pattern.quote("'" + member + "':'") + "([^']*)")
        .matcher(json)
        .results()
        .map(match -> match.group(1))
        .toList();
  }
}
