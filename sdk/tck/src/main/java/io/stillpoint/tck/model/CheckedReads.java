package io.stillpoint.tck.model;

import static io.stillpoint.tck.harness.ContractAssertions.require;
import static io.stillpoint.tck.harness.ContractAssertions.requireSameList;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryHeader;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.SortRange;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.support.concurrent.Stages;
import io.stillpoint.tck.harness.Model;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads from the backend, and fails the test unless the answer is the model's. Not thread-safe. */
public final class CheckedReads {
  /** A scan of a whole space. */
  public static final KeyRange EVERYTHING = new KeyRange.OfSpace(null, null);

  /** A page that takes this long may end early, because time is running out. */
  private static final Duration SLOW_PAGE = Duration.ofSeconds(10);

  private final Model model;
  private final Supplier<StorageEngine> storage;
  private final Comparator<Bytes> partitionOrder;
  private final Trail trail;

  public CheckedReads(
      Model model, Supplier<StorageEngine> storage, Comparator<Bytes> partitionOrder) {
    this(model, storage, partitionOrder, new Trail());
  }

  CheckedReads(
      Model model, Supplier<StorageEngine> storage, Comparator<Bytes> partitionOrder, Trail trail) {
    this.model = model;
    this.storage = storage;
    this.partitionOrder = partitionOrder;
    this.trail = trail;
  }

  /** Returns whether a partition order is that of the keys. */
  public static boolean isKeyOrder(Comparator<Bytes> partitionOrder) {
    List<Bytes> keys = Boundaries.byteStrings(32).stream().skip(1).sorted().toList();
    return keys.stream().sorted(partitionOrder).toList().equals(keys);
  }

  /** Reads keys with {@code read} and with {@code readEach}. */
  public void keys(List<ReadKey> keys) {
    trail.add(() -> "read and readEach " + keys.size() + " keys, from " + keys.get(0));
    List<TableRevision> tables =
        keys.stream().map(at -> model.table(at.table()).at()).distinct().toList();
    List<@Nullable Entry> expected = keys.stream().map(model::entry).toList();
    requireSameList(
        "DDB-3/model-entries",
        "read returns the model's entries",
        expected,
        Stages.await(storage.get().read(tables, keys, true, Model.deadline())));
    requireSameList(
        "DDB-3/model-entries",
        "readEach returns the model's entries",
        expected,
        Stages.await(storage.get().readEach(tables, keys, true, Model.deadline())));
  }

  /** Reads a page that only the number of entries limits. */
  public Page page(TableId table, int space, KeyRange range, int maxEntries) {
    return page(
        new RangeRequest(
            model.table(table).at(), space, range, maxEntries, Long.MAX_VALUE, Fetch.VALUES, true));
  }

  public Page page(RangeRequest request) {
    trail.add(request::toString);
    Page expected =
        Page.of(expected(request.table().table(), request.space(), request.range()), request);
    Deadline slow = Deadline.after(SLOW_PAGE);
    Page actual = Stages.await(storage.get().range(request, Model.deadline()));
    boolean mayEndEarly = slow.hasPassed();
    int size = actual.entries().size();
    if (mayEndEarly && size > 0 && size < expected.entries().size()) {
      expected = new Page(expected.entries().subList(0, size), true);
    }
    requireSameList(
        "DDB-3/model-entries",
        "a page has the model's entries, for " + request,
        expected.entries(),
        actual.entries());
    boolean isFull =
        size == request.maxEntries()
            || bytes(actual.entries(), request.fetch()) >= request.maxBytes();
    require(
        "DDB-3/model-more",
        "more is true if entries follow, and false if the range ends before a limit is reached",
        actual.more() ? isFull || mayEndEarly : !expected.more(),
        () -> actual.more() + " after " + size + " entries for " + request);
    return actual;
  }

  /** Sends a request as not consistent. The answer may be outdated, so it is ignored. */
  void eventualPage(RangeRequest like) {
    RangeRequest request =
        new RangeRequest(
            like.table(),
            like.space(),
            like.range(),
            like.maxEntries(),
            like.maxBytes(),
            like.fetch(),
            false);
    trail.add(request::toString);
    try {
      Stages.await(storage.get().range(request, Model.deadline()));
    } catch (StaleRevisionException e) {
      // A replica may not have the table's revision yet.
    }
  }

  /** Reads a range to its end. */
  public void pages(TableId table, int space, KeyRange range, int maxEntries) {
    KeyRange rest = range;
    Page page;
    do {
      page = page(table, space, rest, maxEntries);
      rest = after(rest, page);
    } while (page.more() && !page.entries().isEmpty());
  }

  /** Returns the part of a range that follows a page. */
  public static KeyRange after(KeyRange range, Page page) {
    if (page.entries().isEmpty()) {
      return range;
    }
    EntryKey last = page.entries().getLast().key();
    if (range instanceof KeyRange.OfPartition part) {
      SortRange rest =
          part.backwards() ? part.sorts().before(last.sort()) : part.sorts().after(last.sort());
      return new KeyRange.OfPartition(part.partition(), rest, part.backwards());
    }
    return new KeyRange.OfSpace(last.next(), range.segment());
  }

  /** Returns what entries count toward the byte limit of a page. */
  public static long bytes(List<Entry> entries, Fetch fetch) {
    return entries.stream()
        .mapToLong(entry ->
            (long) entry.key().partition().length()
                + entry.key().sort().length()
                + fetch.of(entry.value()).length())
        .sum();
  }

  /** Returns the model's entries in a range, in the order in which pages must return them. */
  public List<Entry> expected(TableId table, int space, KeyRange range) {
    NavigableMap<EntryKey, Entry> all = model.space(table, space);
    if (range instanceof KeyRange.OfPartition part) {
      return within(all, part);
    }
    // An empty key means the start of the space, even if the partition order puts others before it.
    Bytes start = range.first().partition();
    KeyRange.Segment segment = range.segment();
    return all.keySet().stream()
        .map(EntryKey::partition)
        .distinct()
        .filter(
            partition -> segment == null || segment.contains(EntryHeader.segmentHash(partition)))
        .filter(partition -> start.isEmpty() || partitionOrder.compare(partition, start) >= 0)
        .sorted(partitionOrder)
        .flatMap(partition -> {
          SortRange sorts =
              partition.equals(start) ? new SortRange(range.first().sort(), null) : SortRange.ALL;
          return within(all, new KeyRange.OfPartition(partition, sorts, false)).stream();
        })
        .toList();
  }

  private static List<Entry> within(NavigableMap<EntryKey, Entry> all, KeyRange.OfPartition range) {
    if (range.isEmpty()) {
      return List.of();
    }
    NavigableMap<EntryKey, Entry> part = all.subMap(range.first(), true, range.end(), false);
    return List.copyOf((range.backwards() ? part.descendingMap() : part).values());
  }
}
