package io.stillpoint.engine.backend.probe;

import static io.stillpoint.engine.backend.probe.TableReader.requireSame;
import static io.stillpoint.engine.backend.probe.WrongAnswerException.require;

import io.stillpoint.api.backend.ScanOrder;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.SortRange;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.support.concurrent.Stages;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Tests that a backend reads {@link ProbeData} exactly and in order. Writes nothing. */
final class ReadProbes {
  /** From five segments on, the shipped backends would build an index, which is a write. */
  private static final int SEGMENTS = 3;

  private static final KeyRange WHOLE_SPACE = new KeyRange.OfSpace(null, null);

  private final TableReader reader;
  private final ScanOrder order;

  ReadProbes(TableReader reader, ScanOrder order) {
    this.reader = reader;
    this.order = order;
  }

  List<Probe> all() {
    List<Probe> probes = new ArrayList<>();
    probes.add(new Probe("point reads", () -> readPoints(Spaces.ITEMS, reader::read)));
    probes.add(new Probe("batch reads", () -> readPoints(ProbeData.INDEX, reader::readEach)));
    probes.add(new Probe("single reads", this::readSingles));
    probes.add(new Probe("scans", this::scan));
    probes.add(new Probe("segments", this::scanSegments));
    probes.add(
        new Probe(
            "index scans",
            () ->
                requireScanned(
                    ProbeData.entries(ProbeData.INDEX),
                    reader.range(ProbeData.INDEX, WHOLE_SPACE))));
    probes.add(new Probe("eventually consistent reads", this::readEventually));
    for (boolean backwards : List.of(false, true)) {
      probes.add(new Probe("paging", () -> page(backwards)));
      probes.add(query("index queries", ProbeData.INDEX, SortRange.ALL, backwards));
      bounds().forEach(sorts -> probes.add(query("range bounds", Spaces.ITEMS, sorts, backwards)));
    }
    ProbeData.PLAIN_SPACES.forEach(
        space -> probes.add(new Probe("space " + space, () -> scanPlainSpace(space))));
    return probes;
  }

  /** Bounds on stored keys, just after them, between them, around a prefix, and around nothing. */
  private static List<SortRange> bounds() {
    return List.of(
        new SortRange(ProbeData.hex("80"), null),
        new SortRange(Bytes.EMPTY, ProbeData.hex("6100")),
        new SortRange(ProbeData.hex("0000"), ProbeData.SORT_KEYS.getLast()),
        new SortRange(ProbeData.hex("4100"), ProbeData.hex("8000")),
        new SortRange(ProbeData.hex("61"), ProbeData.hex("62")),
        new SortRange(ProbeData.hex("62"), ProbeData.hex("7f")));
  }

  private void readPoints(int space, Function<List<ReadKey>, List<@Nullable Entry>> read) {
    List<Entry> stored = new ArrayList<>(ProbeData.entries(space));
    Collections.reverse(stored);
    List<ReadKey> keys =
        new ArrayList<>(stored.stream().map(entry -> address(space, entry.key())).toList());
    List<@Nullable Entry> expected = new ArrayList<>(stored);
    keys.add(1, address(space, new EntryKey(ProbeData.PARTITION, ProbeData.hex("6161"))));
    expected.add(1, null);
    requireSame(expected, read.apply(keys));
  }

  /** Backends tend to have a separate path for one key. */
  private void readSingles() {
    Entry longest = ProbeData.ITEMS.getLast().item();
    requireSame(List.of(longest), reader.read(List.of(address(Spaces.ITEMS, longest.key()))));
    Entry escaped = ProbeData.ITEMS.get(3).item();
    requireSame(List.of(escaped), reader.readEach(List.of(address(Spaces.ITEMS, escaped.key()))));
  }

  /** A replica may lag, so these reads may miss entries. */
  private void readEventually() {
    List<Entry> stored = ProbeData.entries(Spaces.ITEMS);
    RangeRequest request =
        new RangeRequest(
            reader.table(),
            Spaces.ITEMS,
            partition(SortRange.ALL, false),
            TableReader.MAX_ENTRIES,
            1 << 20,
            Fetch.VALUES,
            false);
    List<Entry> found = Stages.await(reader.storage().range(request, reader.deadline())).entries();
    requireSame(stored.stream().filter(found::contains).toList(), found);
    Entry first = stored.get(0);
    List<ReadKey> keys = List.of(address(Spaces.ITEMS, first.key()));
    Entry read =
        Stages.await(reader.storage().read(List.of(reader.table()), keys, false, reader.deadline()))
            .get(0);
    require(read == null || read.equals(first), "a read returned an entry that was never written");
  }

  private Probe query(String name, int space, SortRange sorts, boolean backwards) {
    KeyRange.OfPartition range = partition(sorts, backwards);
    return new Probe(name, () -> requireSame(expected(space, range), reader.range(space, range)));
  }

  /** In each direction, the count ends one page and the size another. */
  private void page(boolean backwards) {
    KeyRange.OfPartition range = partition(SortRange.ALL, backwards);
    requireSame(
        expected(Spaces.ITEMS, range), reader.range(Spaces.ITEMS, range, 8, 2_000, Fetch.VALUES));
  }

  private void scan() {
    List<Entry> whole = reader.range(Spaces.ITEMS, WHOLE_SPACE);
    requireScanned(ProbeData.entries(Spaces.ITEMS), whole);
    requireSame(
        fetched(whole, Fetch.KEYS),
        reader.range(Spaces.ITEMS, WHOLE_SPACE, 10, 1 << 20, Fetch.KEYS));
  }

  /**
   * A backend need not query these spaces by partition, and may scan them in an order of its own.
   */
  private void scanPlainSpace(int space) {
    List<Entry> found = new ArrayList<>(reader.range(space, WHOLE_SPACE));
    if (order == ScanOrder.TOKEN) {
      found.sort(Comparator.comparing(Entry::key));
    }
    requireSame(ProbeData.entries(space), found);
  }

  private void scanSegments() {
    for (int number = 0; number < SEGMENTS; number++) {
      KeyRange.Segment segment = new KeyRange.Segment(number, SEGMENTS);
      List<Entry> expected =
          ProbeData.entries(Spaces.ITEMS).stream()
              .filter(entry -> segment.contains(entry.key()))
              .toList();
      requireScanned(
          fetched(expected, Fetch.HEADERS),
          reader.range(
              Spaces.ITEMS, new KeyRange.OfSpace(null, segment), 15, 1 << 20, Fetch.HEADERS));
    }
  }

  private void requireScanned(List<Entry> expected, List<Entry> found) {
    // The sort is stable, so the order within each partition is still tested.
    requireSame(
        expected,
        order == ScanOrder.KEY
            ? found
            : found.stream()
                .sorted(Comparator.comparing(entry -> entry.key().partition()))
                .toList());
  }

  private static List<Entry> expected(int space, KeyRange.OfPartition range) {
    Comparator<Entry> ascending = Comparator.comparing(Entry::key);
    return ProbeData.entries(space).stream()
        .filter(entry -> entry.key().partition().equals(range.partition()))
        .filter(entry -> range.sorts().contains(entry.key().sort()))
        .sorted(range.backwards() ? ascending.reversed() : ascending)
        .toList();
  }

  private static List<Entry> fetched(List<Entry> entries, Fetch fetch) {
    return entries.stream()
        .map(entry -> new Entry(entry.key(), entry.writeId(), fetch.of(entry.value())))
        .toList();
  }

  private static KeyRange.OfPartition partition(SortRange sorts, boolean backwards) {
    return new KeyRange.OfPartition(ProbeData.PARTITION, sorts, backwards);
  }

  private ReadKey address(int space, EntryKey key) {
    return new ReadKey(reader.table().table(), space, key);
  }
}
