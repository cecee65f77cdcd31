package io.stillpoint.cassandra.tck;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.SortRange;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.cassandra.cql.Interceptor;
import io.stillpoint.cassandra.layout.Space;
import io.stillpoint.support.concurrent.Stages;
import io.stillpoint.tck.harness.Commits;
import io.stillpoint.tck.harness.ContractTest;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks range reads where the layout is irregular: spread partitions, deleted rows and reused CQL
 * tables.
 */
@Tag("DDB-3")
abstract class LayoutCases extends ContractTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final KeyRange ALL = new KeyRange.OfSpace(null, null);

  @Test
  void resumesScanOfEverySpace() {
    StoredTable table = createTable("Resumed");
    List<EntryKey> keys = keys(0, 12);
    for (int space : table.spaces()) {
      putAll(table, space, keys);
      List<EntryKey> seen = new ArrayList<>();
      List<EntryKey> page = readKeys(table, space, ALL, 3);
      while (!page.isEmpty() && seen.size() <= keys.size()) {
        seen.addAll(page);
        page =
            readKeys(table, space, new KeyRange.OfSpace(seen.get(seen.size() - 1).next(), null), 3);
      }
      assertEquals(keys, seen.stream().sorted().toList(), "space " + space);
    }
  }

  @Test
  void givesEachServerAnOutboxLaneAndMergesThemInOrder() {
    CassandraUnderTest cassandra = (CassandraUnderTest) backendUnderTest();
    StoredTable table = createTable("Outbox");
    List<EntryKey> keys = keys(1_000, 1_400);
    putAll(table, Spaces.PENDING, IntStream.range(0, 200).mapToObj(i -> keys.get(2 * i)).toList());
    // With this many older servers, the next one needs a lane that the reader has not seen.
    for (int i = 0; i < Space.INITIAL_LANES; i++) {
      cassandra.query(
          "INSERT INTO KS.commits (server, epoch, version) VALUES (?, 0, 0)",
          new UUID(System.currentTimeMillis(), i));
    }
    try (CassandraUnderTest.OpenInstance peer = cassandra.open(Interceptor.NONE)) {
      List<Change> puts =
          IntStream.range(0, 200)
              .mapToObj(i ->
                  Change.put(
                          table.id(),
                          Spaces.PENDING,
                          keys.get(2 * i + 1),
                          Expectation.any(),
                          text("x"))
                      .ownedBy(key("owner", "")))
              .toList();
      assertInstanceOf(
          CommitOutcome.Applied.class,
          Commits.commit(
              peer.storage(),
              new Batch(WriteId.fresh(), List.of(table.at()), puts),
              Deadline.after(TIMEOUT)));
    }

    assertEquals(keys, readKeys(table, Spaces.PENDING, ALL, 500), "[DDB-3/lanes]");
    assertEquals(keys, readKeys(table, Spaces.PENDING, partition(SortRange.ALL, false), 500));
    assertEquals(
        keys.subList(8, 58),
        readKeys(
            table, Spaces.PENDING, partition(SortRange.ALL.after(keys.get(7).sort()), false), 50));
    assertEquals(
        List.of(keys.get(399), keys.get(398)),
        readKeys(table, Spaces.PENDING, partition(SortRange.ALL, true), 2));
    assertEquals(
        2,
        cassandra
            .query(
                "SELECT k FROM KS.queues WHERE key >= ? AND key <= ? PER PARTITION LIMIT 1 ALLOW FILTERING",
                ByteBuffer.wrap(keys.get(0).joined().array()),
                ByteBuffer.wrap(keys.get(399).joined().array()))
            .size());

    assertEquals(text("x"), read(table.at(), Spaces.PENDING, keys.get(1)).value());
    deleteAll(table, Spaces.PENDING, keys.subList(0, 398));
    assertEquals(keys.subList(398, 400), readKeys(table, Spaces.PENDING, ALL, 500));
    assertNull(read(table.at(), Spaces.PENDING, keys.get(1)));
  }

  @Test
  void treatsDeletionMarkersAsAbsent() {
    StoredTable table = createTable("Marked");
    List<EntryKey> keys = keys(0, 400);
    for (int space : List.of(Spaces.ITEMS, Spaces.TTL)) {
      putAll(table, space, keys);
      deleteAll(table, space, keys);
      assertEquals(List.of(), readKeys(table, space, ALL, 1));
    }
    applyAll(table, keys, key -> Change.check(table.id(), Spaces.ITEMS, key, Expectation.absent()));
    putAll(table, Spaces.ITEMS, keys);
    assertEquals(keys, readKeys(table, Spaces.ITEMS, ALL, 500));
  }

  /**
   * Exceeds Cassandra's tombstone_failure_threshold, with keys whose long prefix defeats splitting.
   */
  @Tag("slow")
  @Test
  void readsPastLongRunOfDeletedEntries() {
    StoredTable table = createTable("Emptied");
    for (int from = 0; from < 150_000; from += 2_000) {
      deleteAll(table, Spaces.TTL, keys(from, from + 2_000));
    }
    List<EntryKey> last = keys(150_000, 150_001);
    putAll(table, Spaces.TTL, last);
    for (KeyRange range :
        List.of(partition(SortRange.ALL, false), partition(SortRange.ALL, true), ALL)) {
      assertEquals(last, readKeys(table, Spaces.TTL, range, 2));
    }
    // Other tests scan this CQL table directly.
    ((CassandraUnderTest) backendUnderTest()).query("TRUNCATE KS.auxiliary");
  }

  @Test
  @Tag("DROP-3")
  void hidesRowsThatAnEarlierTableLeftBehind() {
    StoredTable old = createTable("Reused");
    old.spaces().forEach(space -> putAll(old, space, keys(0, 1)));
    // Forget the table and keep its rows, as if a replica had missed their deletion.
    ((CassandraUnderTest) backendUnderTest()).query("DELETE FROM KS.catalog WHERE k = 0");
    StoredTable table =
        storage()
            .create(
                new NewTable(old.id(), old.account(), old.name(), old.spaces(), old.document()),
                defaultDeadline());
    table =
        storage()
            .alter(
                table.id(), table.revision(), table.document(), table.spaces(), defaultDeadline());
    for (int space : table.spaces()) {
      assertEquals(List.of(), readKeys(table, space, ALL, 1));
      assertNull(read(table.at(), space, keys(0, 1).get(0)));
    }
  }

  private static List<EntryKey> keys(int from, int to) {
    return IntStream.range(from, to)
        .mapToObj(i -> key("p", "TENANT#example#ORDER#2026-01-01#" + (1_000_000 + i)))
        .toList();
  }

  private static KeyRange partition(SortRange sorts, boolean backwards) {
    return new KeyRange.OfPartition(key("p", "").partition(), sorts, backwards);
  }

  private void putAll(StoredTable table, int space, List<EntryKey> keys) {
    applyAll(table, keys, key -> Change.put(table.id(), space, key, Expectation.any(), text("x")));
  }

  private void deleteAll(StoredTable table, int space, List<EntryKey> keys) {
    applyAll(table, keys, key -> Change.delete(table.id(), space, key, Expectation.any()));
  }

  private void applyAll(StoredTable table, List<EntryKey> keys, Function<EntryKey, Change> change) {
    apply(
        table.at(),
        keys.stream()
            .map(change)
            .map(each -> Spaces.isDerived(each.space()) ? each.ownedBy(key("owner", "")) : each)
            .toArray(Change[]::new));
  }

  private List<EntryKey> readKeys(StoredTable table, int space, KeyRange range, int limit) {
    return Stages.await(
            storage()
                .range(
                    new RangeRequest(table.at(), space, range, limit, 1 << 20, Fetch.KEYS, true),
                    Deadline.after(TIMEOUT)))
        .entries()
        .stream()
        .map(Entry::key)
        .toList();
  }
}
