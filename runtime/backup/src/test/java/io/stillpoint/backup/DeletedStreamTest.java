package io.stillpoint.backup;

import static io.stillpoint.backup.BackupServer.TABLE;
import static io.stillpoint.backup.BackupServer.assertContains;
import static io.stillpoint.engine.testing.Waits.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.TableLocator;
import io.stillpoint.engine.changelog.DeletedStreams;
import io.stillpoint.engine.table.lifecycle.TableLifecycle;
import io.stillpoint.engine.table.lifecycle.TestEngine;
import io.stillpoint.format.table.ChangeLogSettings;
import io.stillpoint.format.table.TableStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a deleted table's stream stays readable for a day. */
@Tag("DDB-6")
@Tag("ci")
class DeletedStreamTest extends BackupFixture {
  private static final String NAME = "{'TableName':'Music'}";

  @Test
  void outlivesTableAndItsNamesakeAndIsThenReclaimed() {
    String first = createTable();
    String early = iterator(first);
    server.put(TABLE, 1, "first");
    deleteTable();
    assertEquals(List.of(first), values("StreamArn", server.client.ok("ListStreams", NAME)));
    String second = createTable();
    server.put(TABLE, 2, "second");
    assertEquals(List.of("1"), drain(early));
    assertEquals(
        List.of(second, first), values("StreamArn", server.client.ok("ListStreams", "{}")));
    deleteTable();

    server.engine.clock.advance(Duration.ofHours(23));
    server.engine.deployment.get(TableLifecycle.class).deletedStreams().reclaim();
    assertEquals(List.of("1"), drain(iterator(first)));
    assertEquals(List.of("2"), drain(iterator(second)));
    assertContains("'DISABLED'", describe(first));
    assertContains("EndingSequenceNumber", describe(first));
    assertEquals(
        "{'Tags':[]}", server.client.ok("ListTagsOfResource", "{'ResourceArn':'" + first + "'}"));
    assertEquals(
        List.of(second),
        values("LastEvaluatedStreamArn", server.client.ok("ListStreams", "{'Limit':1}")));
    assertEquals(
        List.of(first),
        values(
            "StreamArn",
            server.client.ok("ListStreams", "{'ExclusiveStartStreamArn':'" + second + "'}")));
    assertEquals(List.of(), server.engine.deployment.inventory.find(table -> true));
    assertContains(
        "AccessDenied",
        server.client.fails(
            "DescribeStream", "{'StreamArn':'" + first.replace(":000", ":111") + "'}"));

    server.engine.clock.advance(Duration.ofHours(2));
    assertContains(
        "ResourceNotFound", server.client.fails("DescribeStream", "{'StreamArn':'" + first + "'}"));
    assertEquals("{'Streams':[]}", server.client.ok("ListStreams", NAME));
    server.engine.clock.advance(Duration.ofMinutes(10));
    server.engine.clock.advanceUntil(
        "the storage is reclaimed", Duration.ofSeconds(1), () -> backend.tables().isEmpty());
    assertEquals(
        List.of(),
        server
            .engine
            .deployment
            .get(TableLifecycle.class)
            .deletedStreams()
            .list(TestEngine.ACCOUNT, null));
  }

  @Test
  void staysReadableDuringDeletionAndAcrossRestart() {
    String arn = createTable();
    List<String> keys = IntStream.range(0, 60).mapToObj(Integer::toString).toList();
    keys.forEach(key -> server.put(TABLE, Integer.parseInt(key), "v".repeat(40_000)));
    server.engine.setTransitionDelay(backend.storage(), Duration.ofSeconds(30));
    server.client.ok("DeleteTable", NAME);
    assertContains(
        "ResourceNotFound",
        server.client.fails("PutItem", "{'TableName':'Music','Item':{'k':{'N':'1'}}}"));
    assertContains("'DISABLING'", describe(arn));
    assertEquals(keys, drain(iterator(arn)));

    server.close();
    server = new BackupServer(folder, backend);
    server.engine.clock.advance(Duration.ofSeconds(30));
    server.awaitAbsent(TABLE);
    assertEquals(
        List.of(arn),
        values("StreamArn", server.client.ok("ListStreams", "{}")),
        "[DDB-6/deleted-stream]");
    assertEquals(keys, drain(iterator(arn)));
  }

  @Test
  void copiesLogInStepsAndFinishesDeletionWhoseIntentWasLost() {
    String arn = createTable();
    List<String> keys = IntStream.range(0, 6).mapToObj(Integer::toString).toList();
    keys.forEach(key -> server.put(TABLE, Integer.parseInt(key), "v".repeat(300_000)));
    LocatedTable live = LocatedTable.of("local", server.stored(TABLE));
    ChangeLogSettings ended =
        ChangeLogSettings.of(live.definition()).withStreamDisabled(server.service.now());
    LocatedTable sealed =
        server
            .engine
            .deployment
            .get(TableLocator.class)
            .alter(
                live,
                live.definition()
                    .withStatus(TableStatus.DELETING, null)
                    .with(ChangeLogSettings.SETTING, ended),
                TestEngine.deadline());
    DeletedStreams streams = server.engine.deployment.get(TableLifecycle.class).deletedStreams();
    assertFalse(streams.save(sealed, Deadline.after(Duration.ZERO), TestEngine.deadline()));
    await(
        "the log is saved",
        () -> streams.save(sealed, Deadline.after(Duration.ZERO), TestEngine.deadline()));
    deleteTable();
    assertEquals(keys, drain(iterator(arn)));
  }

  private String createTable() {
    String response =
        server.client.ok(
            "CreateTable",
            "{'TableName':'Music','StreamSpecification':{'StreamEnabled':true,'StreamViewType':'NEW_IMAGE'},"
                + BackupServer.SCHEMA
                + "}");
    server.engine.awaitStatus(TABLE, "ACTIVE");
    return values("LatestStreamArn", response).get(0);
  }

  private void deleteTable() {
    server.client.ok("DeleteTable", NAME);
    server.awaitAbsent(TABLE);
  }

  private String describe(String arn) {
    return server.client.ok("DescribeStream", "{'StreamArn':'" + arn + "'}");
  }

  private String iterator(String arn) {
    String request =
        "{'StreamArn':'%s','ShardId':'%s','ShardIteratorType':'TRIM_HORIZON'}"
            .formatted(arn, values("ShardId", describe(arn)).get(0));
    return values("ShardIterator", server.client.ok("GetShardIterator", request)).get(0);
  }

  /** Returns the keys of the records up to the end of a closed shard. */
  private List<String> drain(String iterator) {
    List<String> keys = new ArrayList<>();
    List<String> next = List.of(iterator);
    for (int pages = 0; !next.isEmpty(); pages++) {
      assertTrue(pages < 100, "the shard is closed");
      String page = server.client.ok("GetRecords", "{'ShardIterator':'" + next.get(0) + "'}");
      keys.addAll(values("Keys':\\{'k':\\{'N", page));
      next = values("NextShardIterator", page);
    }
    return keys;
  }
}
