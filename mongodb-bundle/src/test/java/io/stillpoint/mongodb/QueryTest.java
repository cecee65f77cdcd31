package io.stillpoint.mongodb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.SortRange;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.fixtures.mongodb.MongoProcess;
import io.stillpoint.support.concurrent.Stages;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests queries that share a command. */
@Tag("DDB-3")
@Tag("ci")
class QueryTest extends TableFixture {
  private final List<Entry> stored = new ArrayList<>();
  private final List<String> commands = new CopyOnWriteArrayList<>();

  private static Bytes sort(int number) {
    return Bytes.utf8("%03d".formatted(number));
  }

  private static Entry entry(String partition, int sort, int valueBytes) {
    EntryKey key = new EntryKey(Bytes.utf8(partition), sort(sort));
    return new Entry(key, WriteId.fresh(), Bytes.wrap(new byte[valueBytes]));
  }

  /** Loads a partition, and waits until a read that is not consistent sees it. */
  private void fill(String partition, int count, int valueBytes) {
    List<Entry> entries =
        IntStream.range(0, count).mapToObj(i -> entry(partition, i, valueBytes)).toList();
    storage.load(table.at(), Spaces.ITEMS, entries, deadline());
    stored.addAll(entries);
    RangeRequest last = request(partition, SortRange.ALL, true, 1, 1);
    MongoProcess.await("the load is visible", () -> expected(last).equals(query(last)));
  }

  private RangeRequest request(
      String partition, SortRange sorts, boolean backwards, int limit, long bytes) {
    KeyRange range = new KeyRange.OfPartition(Bytes.utf8(partition), sorts, backwards);
    return new RangeRequest(table.at(), Spaces.ITEMS, range, limit, bytes, Fetch.VALUES, false);
  }

  private RangeRequest first(int limit, String partition) {
    return request(partition, SortRange.ALL, false, limit, 1 << 20);
  }

  private Page expected(RangeRequest request) {
    KeyRange range = request.range();
    Comparator<Entry> ascending = Comparator.comparing(Entry::key);
    return Page.of(
        stored.stream()
            .filter(entry -> entry.key().compareTo(range.first()) >= 0)
            .filter(entry -> entry.key().compareTo(range.end()) < 0)
            .sorted(range.backwards() ? ascending.reversed() : ascending)
            .toList(),
        request);
  }

  private Page query(RangeRequest request) {
    return Stages.await(storage.range(request, deadline()));
  }

  /** Holds the table's commands until all requests are queued, and records those commands. */
  private List<CompletionStage<Page>> submitTogether(List<RangeRequest> requests) {
    String collection = tableCollections().get(0);
    CompletableFuture<Void> queued = new CompletableFuture<>();
    onCommand =
        command -> {
          if (command.get(command.getFirstKey()).toString().contains(collection)) {
            commands.add(command.getFirstKey());
            queued.join();
          }
        };
    var pages = requests.stream().map(request -> storage.range(request, deadline())).toList();
    queued.complete(null);
    return pages;
  }

  private void assertAnswersTogether(List<RangeRequest> requests) {
    List<CompletionStage<Page>> pages = submitTogether(requests);
    for (int i = 0; i < requests.size(); i++) {
      assertEquals(
          expected(requests.get(i)), Stages.await(pages.get(i)), requests.get(i)::toString);
    }
  }

  @Test
  void readsShortQueriesAndFenceWithFewCommands() {
    IntStream.range(0, 4).forEach(i -> fill("p" + i, 30, 100));
    assertAnswersTogether(IntStream.range(0, 60).mapToObj(i -> first(20, "p" + i % 4)).toList());
    assertTrue(commands.size() <= 12, commands::toString);
  }

  @Test
  void separatesOverlappingRangesOfOneGroup() {
    long seed = Long.getLong("stillpoint.seed", System.nanoTime());
    System.out.println("seed " + seed);
    Random random = new Random(seed);
    IntStream.range(0, 3).forEach(i -> fill("p" + i, 200, 20));
    List<RangeRequest> requests = new ArrayList<>();
    for (int i = 0; i < 150; i++) {
      int from = random.nextInt(200);
      requests.add(
          request(
              "p" + random.nextInt(4),
              new SortRange(sort(from), sort(from + random.nextInt(-5, 250))),
              random.nextBoolean(),
              random.nextInt(1, random.nextBoolean() ? 10 : 300),
              random.nextInt(1, 10_000)));
    }
    assertAnswersTogether(requests);
  }

  @Test
  void readsAloneIfGroupOverflowsItsReply() {
    fill("large", 128, 60_000);
    fill("small", 5, 20);
    assertAnswersTogether(
        IntStream.range(0, 30).mapToObj(i -> first(128, i < 25 ? "small" : "large")).toList());
    assertTrue(commands.contains("killCursors"), commands::toString);
  }

  @Test
  @Tag("NET-3")
  void readsLargeValuesThatGroupHasOmitted() {
    fill("large", 5, 600_000);
    fill("small", 5, 20);
    assertAnswersTogether(
        IntStream.range(0, 10).mapToObj(i -> first(50, i % 2 == 0 ? "small" : "large")).toList());
  }

  @Test
  void failsOnlyInvalidQueryOfGroup() {
    fill("p", 5, 20);
    RangeRequest valid = first(5, "p");
    List<RangeRequest> requests = new ArrayList<>();
    IntStream.range(0, 10).forEach(i -> requests.add(valid));
    requests.set(8, new RangeRequest(table.at(), 99, valid.range(), 1, 1, Fetch.VALUES, false));
    List<CompletionStage<Page>> pages = submitTogether(requests);
    assertThrows(InternalException.class, () -> Stages.await(pages.get(8)));
    assertEquals(expected(valid), Stages.await(pages.get(9)));
  }

  @Test
  @Tag("DDB-5")
  void rejectsQueryAtOldRevision() {
    fill("p", 5, 20);
    otherServer().alter(table.id(), 1, Bytes.EMPTY, table.spaces(), deadline());
    storage.describe(table.id(), deadline());
    assertThrows(StaleRevisionException.class, () -> query(first(5, "p")), "[DDB-5/grouped-query]");
  }

  @Test
  @Tag("DDB-11")
  void continuesLongPageAtSameInstant() {
    fill("p", 200, 20);
    StorageEngine other = otherServer();
    EntryKey last = stored.get(199).key();
    beforeNext(
        "batchSize",
        () -> commit(other, Change.delete(table.id(), Spaces.ITEMS, last, Expectation.any())));
    assertEquals(expected(first(500, "p")), query(first(500, "p")), "[DDB-11/resumed-query]");
  }
}
