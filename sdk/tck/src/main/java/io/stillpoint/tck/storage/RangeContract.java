package io.stillpoint.tck.storage;

import static io.stillpoint.tck.harness.ContractAssertions.requireEqual;
import static io.stillpoint.tck.harness.ContractAssertions.requireSameList;
import static io.stillpoint.tck.harness.ContractAssertions.requireThrows;
import static io.stillpoint.tck.model.CheckedReads.EVERYTHING;

import io.stillpoint.api.backend.Limits;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryHeader;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.SortRange;
import io.stillpoint.api.storage.SpaceSize;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.format.entry.ItemEntry;
import io.stillpoint.tck.harness.ContractTest;
import io.stillpoint.tck.harness.Contracts;
import io.stillpoint.tck.harness.Facts;
import io.stillpoint.tck.harness.LargeEntries;
import io.stillpoint.tck.harness.Model;
import io.stillpoint.tck.model.Boundaries;
import io.stillpoint.tck.model.CheckedReads;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Verifies range reads and loads at exact boundaries: of key ranges, segments, page limits and the
 * usual sizes of chunks. {@link ModelContract} combines pages with writes.
 */
@Tag("DDB-3")
public abstract class RangeContract extends ContractTest {
  private static final List<Integer> SPACES = List.of(Spaces.ITEMS, Spaces.FIRST_INDEX);
  private static final List<Integer> SEGMENT_TOTALS =
      List.of(
          1, 2, 3, 4, 5, 7, 8, 10, 100, 255, 256, 257, 1_000, 4_096, 65_536, 65_537, 100_000,
          524_288, 999_983, 999_999, 1_000_000);
  private static final Bytes PARTITION = text("p");
  private static final KeyRange FORWARD = new KeyRange.OfPartition(PARTITION, SortRange.ALL, false);
  private static final KeyRange BACKWARD = new KeyRange.OfPartition(PARTITION, SortRange.ALL, true);
  private static final List<KeyRange> RANGES =
      List.of(
          FORWARD,
          BACKWARD,
          EVERYTHING,
          new KeyRange.OfSpace(null, Boundaries.segmentOf(PARTITION, 7)));

  @SuppressWarnings("this-escape") // Only tests call the supplier.
  private final Model model = new Model(this::storage);

  private final TableId id = TableId.random();
  private CheckedReads reads;

  @BeforeEach
  void createTable() {
    model.create(id, "Ranges", 1);
    reads = new CheckedReads(model, this::storage, backendUnderTest().partitionOrder());
  }

  /** The bounds are stored keys, absent keys, their prefixes and their successors. */
  @Test
  void honorsEveryPairOfBounds() {
    List<Bytes> bounds = Boundaries.byteStrings(13);
    List<Bytes> partitions = bounds.subList(1, bounds.size());
    List<Bytes> sorts = new ArrayList<>(Boundaries.byteStrings(64));
    // No sort key is greater, so no sentinel can stand for the end of a partition.
    sorts.add(Bytes.wrap(HexFormat.of().parseHex("ff".repeat(1024))));
    sorts.removeAll(List.of(bounds.get(3), bounds.get(7)));
    load(
        partitions.stream()
            .filter(sorts::contains)
            .flatMap(partition -> sorts.stream().map(sort -> new EntryKey(partition, sort))));

    for (int space : SPACES) {
      for (Bytes from : bounds) {
        for (Bytes to : bounds) {
          // Items are read in partition 00, and index entries in ff.
          query(space, partitions.get(SPACES.indexOf(space)), new SortRange(from, to));
        }
      }
    }
    for (Bytes partition : partitions) {
      for (Bytes from :
          List.of(
              Bytes.EMPTY,
              bounds.get(1),
              bounds.get(2),
              bounds.get(3),
              Collections.max(sorts).next())) {
        query(Spaces.ITEMS, partition, new SortRange(from, null));
        reads.page(id, Spaces.ITEMS, new KeyRange.OfSpace(new EntryKey(partition, from), null), 3);
      }
    }
  }

  private void query(int space, Bytes partition, SortRange sorts) {
    for (boolean backwards : List.of(false, true)) {
      reads.page(id, space, new KeyRange.OfPartition(partition, sorts, backwards), 100);
    }
  }

  /** A backend may index segments at the first scan, so the keys are written again after it. */
  @Test
  void putsKeyOnBoundaryInOneSegment() {
    List<Boundaries.Edge> edges = Boundaries.segmentEdges(SEGMENT_TOTALS);
    List<Bytes> partitions = edges.stream().map(Boundaries.Edge::partition).distinct().toList();
    load(partitions.stream().map(partition -> new EntryKey(partition, Bytes.EMPTY)));
    SPACES.forEach(space ->
        reads.pages(id, space, new KeyRange.OfSpace(null, new KeyRange.Segment(0, 16)), 1));
    commit(
        partitions.stream()
            .map(partition -> entry(new EntryKey(partition, text("later")), 1))
            .toList());

    edges.stream()
        .flatMap(edge -> Stream.of(edge.segment(), edge.neighbor()))
        .distinct()
        .forEach(segment ->
            SPACES.forEach(
                space -> reads.pages(id, space, new KeyRange.OfSpace(null, segment), 50)));
  }

  @Test
  void endsPageExactlyAtByteLimit() {
    load(numbered(4));
    for (KeyRange range : RANGES) {
      List<Entry> all = reads.expected(id, Spaces.ITEMS, range);
      for (Fetch fetch : Fetch.values()) {
        for (int count : List.of(1, 3, 4)) {
          long exact = CheckedReads.bytes(all.subList(0, count), fetch);
          for (long maxBytes = exact - 1; maxBytes <= exact + 1; maxBytes++) {
            reads.page(
                new RangeRequest(revision(), Spaces.ITEMS, range, 10, maxBytes, fetch, true));
          }
        }
      }
    }
  }

  /** A batch, a load, a read, a page and a range each have exactly as many entries as a chunk. */
  @Test
  void handlesCountsAroundChunkSizes() {
    for (int count :
        Boundaries.sizes(backendUnderTest().repetitions(Contracts.isBusy() ? 129 : 2049))) {
      List<ReadKey> keys = numbered(count).map(key -> new ReadKey(id, Spaces.ITEMS, key)).toList();
      model.load(id, Spaces.ITEMS, numbered(count).map(key -> entry(key, 1)).toList());
      reads.keys(keys);
      commit(numbered(count).map(key -> entry(key, 2)).toList());
      for (KeyRange range : RANGES) {
        reads.pages(id, Spaces.ITEMS, range, count);
        reads.pages(id, Spaces.ITEMS, range, Math.max(1, count - 1));
      }
    }
  }

  /** Each key is a prefix of the longer ones. A backend may store the write ID with the value. */
  @Test
  void handlesLengthsAroundChunkSizes() {
    Bytes stem = LargeEntries.value(0, 2048);
    List<Entry> entries = new ArrayList<>();
    Boundaries.sizes(2048)
        .forEach(length -> entries.add(entry(new EntryKey(stem.slice(0, length), Bytes.EMPTY), 1)));
    Boundaries.sizes(1024)
        .forEach(length -> entries.add(entry(new EntryKey(PARTITION, stem.slice(0, length)), 1)));
    Boundaries.sizes((1 << (Contracts.isBusy() ? 16 : 20)) + 1).stream()
        .flatMap(length -> Stream.of(length, length - WriteId.LENGTH))
        .filter(length -> length >= EntryHeader.LENGTH)
        .distinct()
        .forEach(
            length -> entries.add(entry(key("p", "value" + length), length - EntryHeader.LENGTH)));
    List<Runnable> writes =
        List.of(() -> commit(entries), () -> model.load(id, Spaces.ITEMS, entries));
    for (Runnable write : writes) {
      write.run();
      reads.keys(
          entries.stream().map(entry -> new ReadKey(id, Spaces.ITEMS, entry.key())).toList());
      reads.pages(id, Spaces.ITEMS, EVERYTHING, 7);
      reads.pages(id, Spaces.ITEMS, BACKWARD, 7);
    }
  }

  /** A backend in token order may spread these spaces differently from the items. */
  @Test
  void coversOtherSpacesWithPages() {
    List<Bytes> parts = Boundaries.byteStrings(7);
    List<Entry> entries =
        parts.stream()
            .skip(1)
            .flatMap(partition -> parts.stream().map(sort -> new EntryKey(partition, sort)))
            .sorted()
            .map(key -> new Entry(key, WriteId.fresh(), key.sort()))
            .toList();
    for (int space : List.of(Spaces.TOKENS, Spaces.WATERMARKS, Spaces.STREAM)) {
      model.load(id, space, entries);
      requireSameList(
          "DDB-3/pages",
          "the pages of space " + space + " return each entry once",
          entries,
          Facts.scan(storage(), revision(), space, 5).stream()
              .sorted(Comparator.comparing(Entry::key))
              .toList());
      if (CheckedReads.isKeyOrder(backendUnderTest().partitionOrder())) {
        // These values are shorter than a header.
        reads.page(new RangeRequest(revision(), space, EVERYTHING, 100, 50, Fetch.HEADERS, true));
      }
    }
  }

  @Test
  void readsMoreThanOneDatabaseResponse() {
    List<Entry> loaded = LargeEntries.load(storage(), revision());
    loaded.forEach(entry -> model.space(id, Spaces.ITEMS).put(entry.key(), entry));
    reads.pages(id, Spaces.ITEMS, EVERYTHING, 1000);
    reads.keys(loaded.stream().map(entry -> new ReadKey(id, Spaces.ITEMS, entry.key())).toList());
  }

  @Test
  void rejectsRangeWithStaleRevision() {
    TableRevision old = revision();
    model.alter(id, text("v2"), Set.of());
    StaleRevisionException thrown =
        requireThrows(
            "DDB-3/fence",
            "a range read with an old revision is rejected",
            StaleRevisionException.class,
            () -> Facts.scan(storage(), old, Spaces.ITEMS));
    requireEqual(
        "DDB-3/fence",
        "the error reports the current revision",
        revision().revision(),
        thrown.currentRevision());
  }

  @Test
  void measureCountsEntriesAndTheirSizes() {
    load(IntStream.range(0, 300).mapToObj(i -> key("p" + i / 3, "" + i)));
    for (int space : List.of(Spaces.ITEMS, Spaces.TOKENS)) {
      requireEqual(
          "DDB-3/size",
          "the size of a small space is that of its headers",
          SpaceSize.of(model.space(id, space).values()),
          storage().measure(revision(), space, defaultDeadline()));
    }
  }

  /** The entries are enough for a backend's bulk path, and are not in key order. */
  @Test
  void bulkLoadReplacesExistingEntries() {
    load(numbered(400));
    model.load(id, Spaces.ITEMS, numbered(1_500).map(key -> entry(key, 2)).toList());
    requireSameList(
        "DDB-3/load",
        "load replaces existing entries and adds new ones",
        reads.expected(id, Spaces.ITEMS, EVERYTHING),
        Facts.scan(storage(), revision(), Spaces.ITEMS));
  }

  private static Stream<EntryKey> numbered(int count) {
    return IntStream.range(0, count).mapToObj(i -> new EntryKey(PARTITION, text("" + i)));
  }

  /** The size in the header differs from the length, so that one cannot pass for the other. */
  private static Entry entry(EntryKey key, int length) {
    return new Entry(
        key,
        WriteId.fresh(),
        ItemEntry.value(key, length + 7, LargeEntries.value(key.hashCode(), length)));
  }

  private void load(Stream<EntryKey> keys) {
    model.loadItems(id, Spaces.FIRST_INDEX, keys.map(key -> entry(key, 5)).toList());
  }

  /** Puts items in as few batches as the limits allow. */
  private void commit(List<Entry> items) {
    List<Change> puts =
        items.stream()
            .map(item ->
                Change.put(id, Spaces.ITEMS, item.key(), Expectation.any(), item.value())
                    .wantingOld())
            .toList();
    Limits limits = storage().limits();
    if (puts.size() <= limits.maxBatchEntries()
        && model.batch(puts).bytes() <= limits.maxBatchBytes()) {
      model.commit(puts);
    } else if (puts.size() > 1) {
      commit(items.subList(0, items.size() / 2));
      commit(items.subList(items.size() / 2, items.size()));
    }
  }

  private TableRevision revision() {
    return model.table(id).at();
  }
}
