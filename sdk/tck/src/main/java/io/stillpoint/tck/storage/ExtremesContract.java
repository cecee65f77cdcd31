package io.stillpoint.tck.storage;

import static io.stillpoint.tck.harness.ContractAssertions.require;
import static io.stillpoint.tck.harness.ContractAssertions.requireEqual;
import static io.stillpoint.tck.harness.ContractAssertions.requireSameList;
import static io.stillpoint.tck.harness.ContractAssertions.violation;
import static io.stillpoint.tck.model.CheckedReads.EVERYTHING;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyLock;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.LoadedItem;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.SortRange;
import io.stillpoint.api.storage.SpaceSize;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.format.entry.ItemEntry;
import io.stillpoint.support.concurrent.Stages;
import io.stillpoint.tck.harness.Commits;
import io.stillpoint.tck.harness.ContractTest;
import io.stillpoint.tck.harness.Contracts;
import io.stillpoint.tck.harness.Drain;
import io.stillpoint.tck.harness.Facts;
import io.stillpoint.tck.harness.LargeEntries;
import io.stillpoint.tck.harness.Model;
import io.stillpoint.tck.model.Boundaries;
import io.stillpoint.tck.model.CheckedReads;
import io.stillpoint.tck.model.CheckedSnapshot;
import io.stillpoint.tck.model.ReadBack;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Makes every call with much data and with extreme arguments. The sizes exceed common limits of
 * pages, chunks and counters, and the numbers overflow the next smaller type.
 */
@Tag("DDB-3")
@Tag(Contracts.FULL)
public abstract class ExtremesContract extends ContractTest {
  private static final int LARGE_SPACE = 105_000;
  private static final int MAX_SEGMENTS = 1_000_000;
  private static final int INDEX = Spaces.FIRST_INDEX;

  /** The item size in every header, so that the size of a large space overflows 32 bits. */
  private static final int ITEM_SIZE = 400_000;

  /** An item's JSON can reach 4 MB, to which the engine adds up to 20 bytes for a checksum. */
  private static final int LARGEST_CONTENT = (4 << 20) + 20;

  @SuppressWarnings("this-escape") // Only tests call the supplier.
  private final Model model = new Model(this::storage);

  private final TableId id = TableId.random();
  private CheckedReads reads;

  @BeforeEach
  void createTable() {
    model.create(id, "Extremes", 1);
    reads = new CheckedReads(model, this::storage, backendUnderTest().partitionOrder());
  }

  /** The checks share one test, because loading the entries takes longest. */
  @Test
  void readsAndRemovesLargeSpace() throws IOException {
    Bytes wide = text("p5 wide");
    // Every fifth entry has a partition of its own. The others share one, which sorts among those.
    grow(
        "entries in a space",
        backendUnderTest().repetitions(12_000),
        LARGE_SPACE,
        (from, to) ->
            model.loadItems(
                id, INDEX, entries(from, to, i -> i % 5 == 0 ? key("p" + i, "") : key(wide, i))));
    flushAndCompact();

    for (int space : List.of(Spaces.ITEMS, INDEX)) {
      List<Entry> all = inScanOrder(space);
      reads.pages(id, space, EVERYTHING, Integer.MAX_VALUE);
      reads.pages(id, space, new KeyRange.OfPartition(wide, SortRange.ALL, true), 10_001);
      // To fill these pages, a backend without a segment index must pass over almost everything.
      Bytes last = all.getLast().key().partition();
      reads.pages(
          id, space, new KeyRange.OfSpace(null, Boundaries.segmentOf(last, MAX_SEGMENTS)), 10_001);
      reads.pages(id, space, new KeyRange.OfSpace(null, Boundaries.segmentOf(last, 4)), 10_001);
      requireSize(space, all);
    }

    requireSnapshot(id, INDEX);
    requirePageBehindDeletedEntries(wide);

    model.delete(id);
    model.create(id, "Extremes", 1000);
    flushAndCompact();
    for (int space : List.of(Spaces.ITEMS, INDEX)) {
      requireSameList(
          "DROP-6/large-table",
          "a table that reuses the ID of a large table is empty",
          List.of(),
          Facts.scan(storage(), revision(), space));
    }
  }

  private void requireSize(int space, List<Entry> all) {
    SpaceSize size = storage().measure(revision(), space, defaultDeadline());
    require(
        "DDB-3/large-size",
        "the size is about " + ITEM_SIZE + " bytes per entry",
        size.entries() > 0 && isNear(ITEM_SIZE, size.bytes() / size.entries()),
        () -> size);
    boolean isInKeyOrder = all.equals(List.copyOf(model.space(id, space).values()));
    if (isInKeyOrder) {
      require(
          "DDB-3/large-size",
          "the size is about " + all.size() + " entries",
          isNear(all.size(), size.entries()),
          () -> size);
    } else {
      // An estimate from a range of tokens may miss the wide partition, or multiply it.
      noteUnobserved("the count of a large space, which a backend in token order may sample");
    }
  }

  private static boolean isNear(long expected, long actual) {
    return Math.abs(actual - expected) <= expected / 2;
  }

  /** Deletes the start of a partition, which a database may then have to step over. */
  private void requirePageBehindDeletedEntries(Bytes partition) {
    KeyRange range = new KeyRange.OfPartition(partition, SortRange.ALL, false);
    List<Entry> entries = reads.expected(id, Spaces.ITEMS, range);
    int deleted = Math.min(entries.size() - 1, 12_000);
    int batchSize = storage().limits().maxBatchEntries();
    for (int from = 0; from < deleted; from += batchSize) {
      model.commit(
          entries.subList(from, Math.min(deleted, from + batchSize)).stream()
              .map(entry -> Change.delete(id, Spaces.ITEMS, entry.key(), Expectation.any()))
              .toList());
    }
    requireSameList(
        "DDB-3/behind-deleted",
        "a page begins behind " + deleted + " deleted entries",
        List.of(entries.get(deleted)),
        page(Spaces.ITEMS, range, 1, 1 << 20).entries());
  }

  @Test
  void acceptsExtremePageLimits() {
    model.load(id, Spaces.ITEMS, entries(0, 24, i -> key("p" + i / 2, "" + i)));
    List<Entry> all = inScanOrder(Spaces.ITEMS);
    for (int maxEntries : List.of(1 << 15, 1 << 16, Integer.MAX_VALUE)) {
      for (long maxBytes : List.of(1L << 31, 1L << 32, Long.MAX_VALUE)) {
        requireSameList(
            "DDB-3/extreme-limits",
            "a page of up to " + maxEntries + " entries and " + maxBytes + " bytes has all",
            all,
            page(Spaces.ITEMS, EVERYTHING, maxEntries, maxBytes).entries());
      }
    }
  }

  /** Random bytes do not compress, whereas zeros shrink to almost nothing. */
  @Test
  @Tag("DDB-4")
  void storesIncompressibleKeysAndValues() throws IOException {
    EntryKey committed = new EntryKey(LargeEntries.value(1, 2048), LargeEntries.value(2, 1024));
    EntryKey loaded = new EntryKey(committed.partition(), LargeEntries.value(3, 1024));
    int length = (int) Math.min(LARGEST_CONTENT, storage().limits().maxBatchBytes() - 8192);
    Bytes value = Model.value(committed, LargeEntries.value(4, length));
    model.load(id, Spaces.ITEMS, List.of(new Entry(loaded, WriteId.fresh(), value)));
    model.commit(List.of(Change.put(id, Spaces.ITEMS, committed, Expectation.absent(), value)));
    Bytes zeros = Model.value(committed, Bytes.wrap(new byte[length]));
    model.commit(List.of(Change.put(id, Spaces.STREAM, committed, Expectation.any(), zeros)));
    flushAndCompact();
    if (isDurable()) {
      reopen();
    }

    readBack("DDB-4/largest-values");
    reads.pages(id, Spaces.ITEMS, EVERYTHING, 1);
    reads.pages(
        id, Spaces.ITEMS, new KeyRange.OfPartition(loaded.partition(), SortRange.ALL, true), 1);
    model.commit(List.of(Change.delete(id, Spaces.ITEMS, loaded, Expectation.any()).wantingOld()));
  }

  @Test
  @Tag("DDB-1")
  void listsAndSpansManyTables() throws IOException {
    List<TableId> tables = new ArrayList<>(List.of(id));
    // The names have the greatest length, and differ only at the end.
    grow(
        "tables",
        3,
        1_100,
        (from, to) -> {
          for (int i = from; i < to; i++) {
            String name = "T".repeat(251) + (1000 + i);
            tables.add(model.create(TableId.random(), name, 1).id());
          }
        });
    if (isDurable()) {
      reopen();
    }
    requireSnapshot(tables.getLast(), Spaces.ITEMS);
    requireSameList(
        "DDB-1/many-tables",
        "tables() lists all tables in order",
        tables.stream().map(model::table).toList(),
        storage().tables(defaultDeadline()));

    // A transaction has up to 100 items, which may all be in different tables.
    int count = Math.min(Math.min(tables.size(), 100), storage().limits().maxBatchEntries());
    List<TableId> spanned = tables.subList(0, count);
    EntryKey key = key("p", "");
    Bytes value = Model.value(key, text("x"));
    model.commit(
        spanned.stream()
            .map(table -> Change.put(table, Spaces.ITEMS, key, Expectation.absent(), value))
            .toList());
    requireSameList(
        "DDB-4/many-tables",
        "a batch and a read span " + count + " tables",
        spanned.stream().map(table -> model.space(table, Spaces.ITEMS).get(key)).toList(),
        Stages.await(
            storage()
                .read(
                    spanned.stream().map(table -> model.table(table).at()).toList(),
                    spanned.stream().map(table -> new ReadKey(table, Spaces.ITEMS, key)).toList(),
                    true,
                    defaultDeadline())));
  }

  /** Revisions and space numbers only ever rise, and the document is opaque. */
  @Test
  @Tag("DDB-1")
  void storesExtremeCatalogRecord() throws IOException {
    // A double cannot tell this revision from its neighbors.
    TableId table = model.create(TableId.random(), "Old", (1L << 60) + 1).id();
    Set<Integer> indexes = new HashSet<>(List.of(INDEX + (1 << 8), INDEX + (1 << 16)));
    // 20 global indexes, 5 local ones and that of TTL.
    IntStream.range(0, 24).forEach(i -> indexes.add(INDEX + i));
    model.alter(table, LargeEntries.value(0, 300_000), indexes);
    EntryKey key = key("p", "");
    model.commit(
        Stream.concat(Stream.of(Spaces.ITEMS), indexes.stream())
            .map(space ->
                Change.put(
                    table, space, key, Expectation.any(), Model.value(key, text("" + space))))
            .toList());
    long revision = model.table(table).revision();
    for (long other : List.of(revision - 1, revision - (1L << 32))) {
      CommitOutcome outcome =
          commit(
              new TableRevision(table, other),
              Change.delete(table, Spaces.ITEMS, key, Expectation.any()));
      require(
          "DDB-5/large-revision",
          "revision " + other + " is stale for a table at " + revision,
          outcome instanceof CommitOutcome.Stale,
          () -> outcome);
    }
    if (isDurable()) {
      reopen();
    }
    Map<String, String> actual = Facts.read(storage());
    require(
        "DDB-1/extreme-record",
        "a table keeps a large revision, a large document and 26 indexes with high numbers",
        actual.equals(model.facts()),
        () -> Facts.difference(model.facts(), actual));
    readBack("DDB-1/extreme-record");
  }

  private void readBack(String assertion) {
    new ReadBack(assertion, instance(), backendUnderTest().partitionOrder()).requireTables(model);
  }

  /** Compares a space and the items in a snapshot with the model. */
  private void requireSnapshot(TableId table, int space) {
    if (backendUnderTest().snapshotBehavior().supported()) {
      try (CheckedSnapshot snapshot =
          new CheckedSnapshot(snapshotEngine(), model, table, space, false)) {
        snapshot.finish();
      }
    }
  }

  /** As milliseconds, 30 days overflow an int. As seconds, so do 100 years. */
  @Test
  @Tag("DDB-12")
  void acceptsDistantDeadlines() {
    for (int days : List.of(30, 36_500)) {
      try {
        makeEveryCall("Days" + days, Deadline.after(Duration.ofDays(days)));
      } catch (RuntimeException e) {
        throw violation(
            "DDB-12/distant-deadline", "calls succeed with a deadline in " + days + " days", e, e);
      }
    }
  }

  private void makeEveryCall(String name, Deadline deadline) {
    StorageEngine storage = storage();
    storage.join("cluster", deadline);
    TableId table = TableId.random();
    Set<Integer> spaces = model.table(id).spaces();
    long created =
        storage.create(new NewTable(table, ACCOUNT, name, spaces, text("v1")), deadline).revision();
    StoredTable altered = storage.alter(table, created, text("v2"), spaces, deadline);
    assertEquals(Optional.of(altered), storage.describe(table, deadline));
    assertTrue(storage.tables(deadline).contains(altered));

    TableRevision at = altered.at();
    List<Entry> entries = entries(0, 3, i -> key(text("p"), i));
    storage.load(at, Spaces.ITEMS, entries.subList(0, 1), deadline);
    storage.loadItems(at, List.of(new LoadedItem(entries.get(1), Map.of())), deadline);
    Entry last = entries.get(2);
    Change put = Change.put(table, Spaces.ITEMS, last.key(), Expectation.absent(), last.value());
    Batch batch = new Batch(last.writeId(), List.of(at), List.of(put));
    requireEqual(
        "DDB-12/distant-deadline",
        "a commit with a distant deadline is applied",
        CommitOutcome.Applied.WITHOUT_OLD,
        Commits.await(Commits.begin(storage, batch, deadline), defaultDeadline()));

    List<ReadKey> keys = List.of(new ReadKey(table, Spaces.ITEMS, last.key()));
    assertEquals(List.of(last), Stages.await(storage.read(List.of(at), keys, true, deadline)));
    assertEquals(List.of(last), Stages.await(storage.readEach(List.of(at), keys, true, deadline)));
    RangeRequest all = new RangeRequest(at, Spaces.ITEMS, EVERYTHING, 10, 1000, Fetch.VALUES, true);
    assertEquals(entries, Stages.await(storage.range(all, deadline)).entries());
    storage.lock(List.of(at), keys, deadline).ifPresent(KeyLock::close);
    storage.measure(at, Spaces.ITEMS, deadline);
    storage.flush(deadline);
    if (backendUnderTest().snapshotBehavior().supported()) {
      try (TableSnapshot snapshot = snapshotEngine().openTableSnapshot(ACCOUNT, name, deadline)) {
        assertEquals(entries.size(), Drain.all(snapshot.items(), "items").size());
      }
    }
    var _ = storage.delete(at, deadline).isPresent();
  }

  private Page page(int space, KeyRange range, int maxEntries, long maxBytes) {
    RangeRequest request =
        new RangeRequest(revision(), space, range, maxEntries, maxBytes, Fetch.VALUES, true);
    try {
      return Stages.await(storage().range(request, defaultDeadline()));
    } catch (RuntimeException e) {
      throw violation("DDB-3/extreme-limits", "a page is returned for " + request, e, e);
    }
  }

  private List<Entry> inScanOrder(int space) {
    return reads.expected(id, space, EVERYTHING);
  }

  private static List<Entry> entries(int from, int to, IntFunction<EntryKey> keys) {
    WriteId write = WriteId.fresh();
    return IntStream.range(from, to)
        .mapToObj(keys)
        .map(key -> new Entry(key, write, ItemEntry.value(key, ITEM_SIZE, text("x"))))
        .toList();
  }

  private static EntryKey key(Bytes partition, int number) {
    return new EntryKey(partition, text("" + number));
  }

  private TableRevision revision() {
    return model.table(id).at();
  }
}
