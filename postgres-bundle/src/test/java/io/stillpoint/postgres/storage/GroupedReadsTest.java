package io.stillpoint.postgres.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.SortRange;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.postgres.catalog.Relation;
import io.stillpoint.support.concurrent.Stages;
import java.sql.Connection;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests reads that share a statement, including those that turn out to be too large for it. */
@Tag("DDB-3")
class GroupedReadsTest {
  private static final int ENTRIES = 150;
  private static final int LARGE_ENTRY = 140;

  private final TestTable fixture = new TestTable();
  private final TableId table = fixture.table.id();
  private final List<Runnable> checks = new ArrayList<>();
  private final List<Entry> entries =
      IntStream.range(0, ENTRIES).mapToObj(GroupedReadsTest::entry).toList();

  @AfterEach
  void close() {
    fixture.close();
  }

  private static Entry entry(int i) {
    return new Entry(
        new EntryKey(Bytes.utf8("p"), Bytes.wrap(new byte[] {(byte) i})),
        WriteId.fresh(),
        Bytes.wrap(new byte[i == LARGE_ENTRY ? 3_000_000 : i]));
  }

  private <T> void expect(T expected, CompletionStage<T> read) {
    checks.add(() ->
        assertEquals(
            expected, Stages.await(read), "[DDB-3/grouped] each read gets its own result"));
  }

  private void startReads(int from, int to, int limit) {
    List<Entry> expected = entries.subList(from, Math.min(to, from + limit));
    SortRange sorts = new SortRange(entries.get(from).key().sort(), entries.get(to).key().sort());
    RangeRequest request =
        new RangeRequest(
            fixture.table.at(),
            Spaces.ITEMS,
            new KeyRange.OfPartition(Bytes.utf8("p"), sorts, false),
            limit,
            4 << 20,
            Fetch.VALUES,
            true);
    expect(
        new Page(expected, from + limit < to),
        fixture.storage().range(request, TestTable.defaultDeadline()));
    List<ReadKey> keys =
        expected.stream().map(entry -> new ReadKey(table, Spaces.ITEMS, entry.key())).toList();
    expect(
        expected,
        fixture
            .storage()
            .read(List.of(fixture.table.at()), keys, true, TestTable.defaultDeadline()));
  }

  @Test
  void givesEachReadItsOwnResult() throws Exception {
    fixture.storage().load(fixture.table.at(), Spaces.ITEMS, entries, TestTable.defaultDeadline());
    try (Connection other = fixture.begin();
        Statement statement = other.createStatement()) {
      // Block the first reads, so that the others form groups.
      statement.execute("LOCK TABLE " + Relation.items(table));
      for (int from = 0; from < 10; from++) {
        startReads(from, 2 * from + 1, 7);
      }
      startReads(1, ShortRange.MAX_ENTRIES + 1, ENTRIES);
      startReads(1, ShortRange.MAX_ENTRIES + 2, ENTRIES);
      startReads(LARGE_ENTRY - 2, LARGE_ENTRY + 2, ENTRIES);
      startReads(LARGE_ENTRY - 2, LARGE_ENTRY + 2, 2);
    }
    checks.forEach(Runnable::run);
  }

  /** Uniform pages come between those with a large value or with keys that share a long prefix. */
  @ParameterizedTest
  @EnumSource
  void scansPagesThatStopBeingUniform(Fetch fetch) {
    List<Entry> all = new ArrayList<>();
    for (int i = 0; i < 1_500; i++) {
      String key = i / 10 == 95 ? "1950" + "x".repeat(1_100) + i : Integer.toString(1_000 + i);
      Bytes value = Bytes.wrap(new byte[i == 450 ? 30_000 : i % 200]);
      all.add(new Entry(TestTable.key(key), WriteId.fresh(), value));
    }
    fixture.storage().load(fixture.table.at(), Spaces.ITEMS, all, TestTable.defaultDeadline());
    for (int from = 0; from < all.size(); from += 100) {
      RangeRequest request = scan(fixture.table.at(), all.get(from).key(), fetch);
      assertEquals(Page.of(all.subList(from, all.size()), request), read(request));
    }
    RangeRequest first = scan(fixture.table.at(), EntryKey.LEAST, fetch);
    assertEquals(Page.of(all, first), read(first));
    fixture
        .storage()
        .alter(
            table,
            fixture.table.revision(),
            Bytes.utf8("v2"),
            fixture.table.spaces(),
            TestTable.defaultDeadline());
    assertThrows(StaleRevisionException.class, () -> read(first));
  }

  private static RangeRequest scan(TableRevision table, EntryKey from, Fetch fetch) {
    return new RangeRequest(
        table, Spaces.ITEMS, new KeyRange.OfSpace(from, null), 120, 15_000, fetch, true);
  }

  private Page read(RangeRequest request) {
    return Stages.await(fixture.storage().range(request, TestTable.defaultDeadline()));
  }
}
