package io.stillpoint.tck.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryHeader;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.SortRange;
import io.stillpoint.api.storage.SpaceSize;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.format.entry.ItemEntry;
import io.stillpoint.support.concurrent.Lookups;
import io.stillpoint.support.concurrent.Stages;
import io.stillpoint.tck.harness.ContractTest;
import io.stillpoint.tck.harness.LargeEntries;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Verifies range reads, bulk loads and size measurement against a sorted map of the same random
 * entries.
 */
@Tag("DDB-3")
public abstract class RangeContract extends ContractTest {
  private static final int[] OCTETS = {0x00, 0x01, 0x61, 0x7F, 0x80, 0xFE, 0xFF};

  /** Enough entries to trigger a backend's bulk load path. */
  private static final int BULK_LOAD_SIZE = 1_500;

  private final long seed = Long.getLong("stillpoint.seed", System.nanoTime());
  private final Random random = new Random(seed);
  private TreeMap<EntryKey, Entry> model;
  private StoredTable table;

  @BeforeEach
  void fillTable() {
    model =
        new TreeMap<>(
            Comparator.comparing(EntryKey::partition, backendUnderTest().partitionOrder())
                .thenComparing(EntryKey::sort));
    table = createTable("Ranges");
    WriteId id = WriteId.fresh();
    for (int i = 0; i < 400; i++) {
      EntryKey key = new EntryKey(randomBytes(1), randomBytes(0));
      Bytes json = Bytes.wrap(new byte[random.nextInt(60)]);
      model.put(key, new Entry(key, id, ItemEntry.value(key, json.length() + 7, json)));
    }
    List<Entry> shuffled = new ArrayList<>(model.values());
    Collections.shuffle(shuffled, random);
    storage().load(table.at(), Spaces.ITEMS, shuffled, defaultDeadline());
  }

  private Bytes randomBytes(int minLength) {
    byte[] bytes = new byte[minLength + random.nextInt(3)];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) OCTETS[random.nextInt(OCTETS.length)];
    }
    return Bytes.wrap(bytes);
  }

  private String withSeed(Object subject) {
    return subject + "; replay with -Dstillpoint.seed=" + seed;
  }

  private Page range(KeyRange range, int maxEntries, long maxBytes, Fetch fetch) {
    return Stages.await(
        storage()
            .range(
                new RangeRequest(
                    table.at(), Spaces.ITEMS, range, maxEntries, maxBytes, fetch, true),
                defaultDeadline()));
  }

  private Page range(KeyRange range, int maxEntries) {
    return range(range, maxEntries, 1 << 20, Fetch.VALUES);
  }

  private List<Entry> expected(KeyRange.OfPartition range) {
    List<Entry> entries = new ArrayList<>();
    for (Entry entry : model.values()) {
      if (entry.key().partition().equals(range.partition())
          && range.sorts().contains(entry.key().sort())) {
        entries.add(entry);
      }
    }
    if (range.backwards()) {
      Collections.reverse(entries);
    }
    return entries;
  }

  @Test
  void honorsBoundsWithinPartition() {
    for (int i = 0; i < 600; i++) {
      Bytes partition =
          random.nextInt(8) == 0 ? randomBytes(1) : model.ceilingKey(anyKey()).partition();
      SortRange sorts = new SortRange(randomBytes(0), random.nextBoolean() ? null : randomBytes(0));
      KeyRange.OfPartition range = new KeyRange.OfPartition(partition, sorts, random.nextBoolean());
      List<Entry> expected = expected(range);
      int limit = 1 + random.nextInt(6);
      Page page = range(range, limit);
      assertEquals(
          expected.subList(0, Math.min(limit, expected.size())),
          page.entries(),
          withSeed(
              "[DDB-3/range] a range includes its lower bound and excludes its upper bound: "
                  + range));
      if (expected.size() > limit) {
        assertTrue(page.more(), () -> withSeed("[DDB-3/range] more entries follow " + range));
      } else if (expected.size() < limit) {
        assertFalse(page.more(), () -> withSeed("[DDB-3/range] no more entries follow " + range));
      }
    }
  }

  private EntryKey anyKey() {
    EntryKey key = new EntryKey(randomBytes(1), randomBytes(0));
    return model.ceilingKey(key) == null ? model.firstKey() : key;
  }

  @Test
  void coversSpaceWithPages() {
    for (int limit : new int[] {1, 3, 7, 399, 400, 1000}) {
      assertEquals(
          new ArrayList<>(model.values()),
          scan(null, limit),
          withSeed("[DDB-3/pages] pages of at most " + limit + " entries cover the space"));
    }
  }

  @Test
  void startsScanAtGivenKey() {
    for (int i = 0; i < 100; i++) {
      EntryKey from = new EntryKey(randomBytes(1), randomBytes(0));
      List<Entry> expected = new ArrayList<>(model.tailMap(from, true).values());
      assertEquals(
          expected.subList(0, Math.min(5, expected.size())),
          range(new KeyRange.OfSpace(from, null), 5).entries(),
          withSeed(from));
    }
  }

  @Test
  void splitsSpaceIntoDisjointSegments() {
    for (int total : new int[] {1, 2, 3, 10}) {
      Set<Entry> seen = new HashSet<>();
      for (int number = 0; number < total; number++) {
        KeyRange.Segment segment = new KeyRange.Segment(number, total);
        for (Entry entry : scan(segment, 5)) {
          assertTrue(
              segment.contains(EntryHeader.segmentHash(entry.key().partition())),
              () -> withSeed(segment));
          assertTrue(seen.add(entry), () -> withSeed("an entry in two segments"));
        }
      }
      assertEquals(new HashSet<>(model.values()), seen, withSeed(total));
    }
  }

  /** A backend may start to keep an index for segments, which must follow later writes. */
  @Test
  void keepsSegmentsInScanOrderAcrossWritesAndRestart() throws IOException {
    assertSegmentsMatchModel(5);
    List<Change> changes = new ArrayList<>();
    List<Entry> loaded = new ArrayList<>();
    List<EntryKey> old = List.copyOf(model.keySet());
    for (EntryKey key : old.subList(0, 20)) {
      model.remove(key);
      changes.add(Change.delete(table.id(), Spaces.ITEMS, key, Expectation.any()));
    }
    for (int i = 0; i < 40; i++) {
      EntryKey key = i % 4 == 0 ? old.get(20 + i) : key("new" + i, "");
      Entry entry = new Entry(key, WriteId.fresh(), ItemEntry.value(key, 9, text("changed")));
      model.put(key, entry);
      if (i < 20) {
        loaded.add(entry);
      } else {
        changes.add(Change.put(table.id(), Spaces.ITEMS, key, Expectation.any(), entry.value()));
      }
    }
    storage().load(table.at(), Spaces.ITEMS, loaded, defaultDeadline());
    table =
        storage()
            .alter(table.id(), table.revision(), text("v2"), table.spaces(), defaultDeadline());
    apply(table.at(), changes.toArray(Change[]::new));
    assertSegmentsMatchModel(7);
    if (isDurable()) {
      reopen();
    }
    assertSegmentsMatchModel(5);
  }

  private void assertSegmentsMatchModel(int total) {
    for (int number = 0; number < total; number++) {
      KeyRange.Segment segment = new KeyRange.Segment(number, total);
      assertEquals(
          model.keySet().stream().filter(segment::contains).toList(),
          scan(segment, 40).stream().map(Entry::key).toList(),
          () -> withSeed("[DDB-3/segment-order] " + segment));
    }
  }

  private List<Entry> scan(KeyRange.@Nullable Segment segment, int limit) {
    List<Entry> entries = new ArrayList<>();
    EntryKey from = null;
    while (true) {
      Page page = range(new KeyRange.OfSpace(from, segment), limit);
      assertTrue(
          page.entries().size() <= limit,
          "[DDB-3/page-entries] a page has at most maxEntries entries");
      entries.addAll(page.entries());
      if (!page.more()) {
        return entries;
      }
      assertFalse(page.entries().isEmpty(), "a page with more=true is not empty");
      from = page.entries().get(page.entries().size() - 1).key().next();
    }
  }

  @Test
  void endsPageAtByteLimit() {
    List<Entry> all = new ArrayList<>(model.values());
    for (long maxBytes : new long[] {1, 50, 200, 2000}) {
      Page page = range(new KeyRange.OfSpace(null, null), 1000, maxBytes, Fetch.VALUES);
      int entries = 0;
      long bytes = 0;
      while (entries < all.size() && bytes < maxBytes) {
        Entry entry = all.get(entries++);
        bytes +=
            (long) entry.value().length()
                + entry.key().partition().length()
                + entry.key().sort().length();
      }
      assertEquals(
          all.subList(0, entries),
          page.entries(),
          withSeed("[DDB-3/page-bytes] a page ends after the entry that reaches " + maxBytes));
      assertEquals(entries < all.size(), page.more(), withSeed(maxBytes + " bytes"));
    }
  }

  @Test
  void readsMoreThanOneDatabaseResponse() {
    table = createTable("Large");
    List<Entry> loaded = LargeEntries.load(storage(), table.at());
    LargeEntries.requireAll(
        "DDB-3/short-page",
        "a page ends only at the request's limits or the end of the range",
        loaded,
        range(new KeyRange.OfSpace(null, null), 1000, 32 << 20, Fetch.VALUES).entries());
    List<ReadKey> keys =
        loaded.stream().map(entry -> new ReadKey(table.id(), Spaces.ITEMS, entry.key())).toList();
    List<Entry> read =
        Stages.await(
            storage().read(List.of(table.at()), keys, true, Deadline.after(LargeEntries.TIMEOUT)));
    LargeEntries.requireAll(
        "DDB-3/short-read",
        "a read by key finds every entry",
        loaded,
        read.stream().filter(Objects::nonNull).toList());
  }

  @Test
  void truncatesValuesByFetchMode() {
    KeyRange all = new KeyRange.OfSpace(null, null);
    for (Entry entry : range(all, 1000, 1 << 20, Fetch.KEYS).entries()) {
      assertEquals(Bytes.EMPTY, entry.value());
      assertEquals(Lookups.require(model, entry.key()).writeId(), entry.writeId());
    }
    List<Entry> headers = range(all, 1000, 1 << 20, Fetch.HEADERS).entries();
    assertEquals(model.size(), headers.size());
    for (Entry entry : headers) {
      assertEquals(
          Lookups.require(model, entry.key()).value().slice(0, EntryHeader.LENGTH), entry.value());
    }
  }

  @Test
  void returnsEmptyPageForEmptyRange() {
    KeyRange nothing =
        new KeyRange.OfPartition(Bytes.utf8("no such partition"), SortRange.ALL, false);
    assertEquals(new Page(List.of(), false), range(nothing, 10));
  }

  @Test
  void rejectsRangeWithStaleRevision() {
    StoredTable altered =
        storage()
            .alter(table.id(), table.revision(), text("v2"), table.spaces(), defaultDeadline());
    StaleRevisionException thrown =
        assertThrows(
            StaleRevisionException.class,
            () -> range(new KeyRange.OfSpace(null, null), 10),
            "[DDB-3/fence] a range read with an old revision is rejected");
    assertEquals(
        altered.revision(),
        thrown.currentRevision(),
        "[DDB-3/fence] the error reports the current revision");
  }

  @Test
  void includesAcknowledgedWriteInRange() {
    EntryKey key = key("new", "");
    apply(table.at(), Change.put(table.id(), Spaces.ITEMS, key, Expectation.absent(), text("x")));
    KeyRange range = new KeyRange.OfPartition(key.partition(), SortRange.ALL, true);
    assertEquals(1, range(range, 10).entries().size());
  }

  @Test
  void measureCountsEntriesAndTheirSizes() {
    long bytes = model.values().stream().mapToLong(e -> EntryHeader.read(e.value()).size()).sum();
    assertEquals(
        new SpaceSize(model.size(), bytes),
        storage().measure(table.at(), Spaces.ITEMS, defaultDeadline()),
        withSeed("measure"));
    assertEquals(
        new SpaceSize(0, 0), storage().measure(table.at(), Spaces.TOKENS, defaultDeadline()));
  }

  @Test
  void loadReplacesAndKeepsWriteIds() {
    Entry old = model.firstEntry().getValue();
    Entry replaced =
        new Entry(old.key(), WriteId.fresh(), ItemEntry.value(old.key(), 1, text("n")));
    storage().load(table.at(), Spaces.ITEMS, List.of(replaced), defaultDeadline());
    assertEquals(replaced, read(table.at(), Spaces.ITEMS, old.key()));
  }

  @Test
  void bulkLoadReplacesExistingEntries() {
    List<Entry> loaded = new ArrayList<>();
    for (Entry old : model.values()) {
      loaded.add(new Entry(old.key(), WriteId.fresh(), ItemEntry.value(old.key(), 1, text("n"))));
    }
    EntryKey first = model.firstKey();
    while (loaded.size() < BULK_LOAD_SIZE) {
      EntryKey key =
          new EntryKey(first.partition(), first.sort().concat(text("new" + loaded.size())));
      loaded.add(new Entry(key, WriteId.fresh(), ItemEntry.value(key, 1, text("n"))));
    }
    loaded.forEach(entry -> model.put(entry.key(), entry));
    Collections.shuffle(loaded, random);
    storage().load(table.at(), Spaces.ITEMS, loaded, defaultDeadline());
    assertEquals(
        new ArrayList<>(model.values()),
        range(new KeyRange.OfSpace(null, null), 10_000).entries(),
        withSeed("[DDB-3/load] load replaces existing entries and adds new ones"));
  }
}
