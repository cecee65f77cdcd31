package io.stillpoint.tck.model;

import static io.stillpoint.tck.harness.ContractAssertions.require;
import static io.stillpoint.tck.harness.ContractAssertions.requireEqual;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.SortRange;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.support.concurrent.Lookups;
import io.stillpoint.support.concurrent.Stages;
import io.stillpoint.tck.harness.Commits;
import io.stillpoint.tck.harness.Drain;
import io.stillpoint.tck.harness.Model;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Commits batches that each put or delete all of the same entries, and judges what other threads
 * read meanwhile. One thread writes; each reader may run on another.
 */
public final class Rewrites {
  /** The kinds of batch, in the order in which they repeat. */
  private enum Kind {
    INSERT,
    PUT_AND_DELETE,
    REFILL,
    OVERWRITE,
    DELETE
  }

  /** The number of batches after which each kind has occurred. */
  public static final int CYCLE = Kind.values().length;

  private final Model model;
  private final StorageEngine storage;
  private final Map<ReadKey, Integer> positions = new LinkedHashMap<>();

  /** Two values for each entry, which the batches alternate between. */
  private final List<List<Bytes>> values = new ArrayList<>();

  /** The write ID of each batch that has begun. */
  private final List<WriteId> begun = new CopyOnWriteArrayList<>();

  private final List<Runnable> readers = new ArrayList<>();
  private volatile int acknowledged;

  /** Commits the first batch. */
  public Rewrites(Model model, StorageEngine storage, List<ReadKey> keys, Population population) {
    this.model = model;
    this.storage = storage;
    for (ReadKey at : keys) {
      positions.put(at, positions.size());
      values.add(List.of(population.value(at.key()), population.value(at.key())));
    }
    commitNext();
  }

  public void commitNext() {
    int number = begun.size();
    List<Change> changes = new ArrayList<>();
    for (ReadKey at : positions.keySet()) {
      Bytes value = value(number, at);
      changes.add(
          value == null
              ? Change.delete(at.table(), at.space(), at.key(), Expectation.any())
              : Change.put(at.table(), at.space(), at.key(), Expectation.any(), value));
    }
    Batch batch = model.batch(changes);
    begun.add(batch.writeId());
    requireEqual(
        "DDB-4/applied",
        "a batch without expectations is applied",
        CommitOutcome.Applied.WITHOUT_OLD,
        Commits.commit(storage, batch, Model.deadline()));
    acknowledged = number;
  }

  private @Nullable Bytes value(int batch, ReadKey at) {
    int position = Lookups.require(positions, at);
    boolean deleted =
        kind(batch) == Kind.DELETE || (kind(batch) == Kind.PUT_AND_DELETE && position % 2 == 1);
    return deleted ? null : values.get(position).get(batch % 2);
  }

  private static Kind kind(int batch) {
    return Kind.values()[batch % CYCLE];
  }

  /** Returns the readers that were added. Each run of one reads once, and checks the result. */
  public List<Runnable> readers() {
    return List.copyOf(readers);
  }

  /** Adds a reader of some of the keys. */
  public void readByKey(List<ReadKey> keys) {
    List<TableRevision> tables =
        keys.stream().map(at -> model.table(at.table()).at()).distinct().toList();
    addReader(
        "DDB-11/torn-read",
        "a read of " + keys.size() + " keys",
        keys,
        Fetch.VALUES,
        () ->
            Stages.await(storage.read(tables, keys, true, Model.deadline())).stream()
                .filter(Objects::nonNull)
                .toList());
  }

  /** Adds a reader for each kind of range, given all keys of one space. */
  public void readPages(List<ReadKey> space) {
    Bytes partition = space.get(0).key().partition();
    KeyRange.Segment segment = Boundaries.segmentOf(partition, 7);
    List<ReadKey> inPartition =
        space.stream().filter(at -> at.key().partition().equals(partition)).toList();
    readPage(space, CheckedReads.EVERYTHING, Fetch.VALUES);
    readPage(space, CheckedReads.EVERYTHING, Fetch.KEYS);
    readPage(inPartition, new KeyRange.OfPartition(partition, SortRange.ALL, false), Fetch.VALUES);
    readPage(inPartition, new KeyRange.OfPartition(partition, SortRange.ALL, true), Fetch.VALUES);
    readPage(
        space.stream().filter(at -> segment.contains(at.key())).toList(),
        new KeyRange.OfSpace(null, segment),
        Fetch.HEADERS);
  }

  private void readPage(List<ReadKey> keys, KeyRange range, Fetch fetch) {
    ReadKey first = keys.get(0);
    RangeRequest request =
        new RangeRequest(
            model.table(first.table()).at(),
            first.space(),
            range,
            10_000,
            Long.MAX_VALUE,
            fetch,
            true);
    addUnorderedReader(
        "DDB-3/torn-page",
        "the page for " + request,
        keys,
        fetch,
        () -> {
          Page page = Stages.await(storage.range(request, Model.deadline()));
          if (page.more()) {
            throw new TransientException("the page ended early");
          }
          return page.entries();
        });
  }

  /** Adds a reader that opens snapshots, given all keys of one space. */
  public void readSnapshots(SnapshotEngine engine, List<ReadKey> space) {
    StoredTable table = model.table(space.get(0).table());
    int number = space.get(0).space();
    addUnorderedReader(
        "CONF-2/torn-snapshot",
        "a snapshot",
        space,
        Fetch.VALUES,
        () -> {
          try (TableSnapshot snapshot =
              engine.openTableSnapshot(table.account(), table.name(), Model.deadline())) {
            return Drain.all(
                number == Spaces.ITEMS ? snapshot.items() : snapshot.entries(number),
                "space " + number);
          }
        });
  }

  private void addUnorderedReader(
      String id, String reader, List<ReadKey> keys, Fetch fetch, Supplier<List<Entry>> read) {
    addReader(
        id,
        reader,
        keys.stream().sorted(Comparator.comparing(ReadKey::key)).toList(),
        fetch,
        () -> read.get().stream().sorted(Comparator.comparing(Entry::key)).toList());
  }

  /** The read must return exactly what one batch left, and that batch must be current during it. */
  private void addReader(
      String id, String reader, List<ReadKey> keys, Fetch fetch, Supplier<List<Entry>> read) {
    String rule = reader + " shows all of one current batch of " + positions.size() + " changes";
    readers.add(() -> {
      int oldest = acknowledged;
      List<Entry> entries = read.get();
      require(
          id,
          rule,
          IntStream.range(oldest, begun.size())
              .anyMatch(batch -> entries.equals(left(batch, keys, fetch))),
          () -> describe(entries, oldest));
    });
  }

  private String describe(List<Entry> entries, int oldest) {
    List<Integer> batches =
        entries.stream().map(Entry::writeId).distinct().map(begun::indexOf).toList();
    return "%d entries from the batches %s, read after batch %d, which a batch of kind %s followed"
        .formatted(entries.size(), batches, oldest, kind(oldest + 1));
  }

  private List<Entry> left(int batch, List<ReadKey> keys, Fetch fetch) {
    List<Entry> entries = new ArrayList<>();
    for (ReadKey at : keys) {
      Bytes value = value(batch, at);
      if (value != null) {
        entries.add(new Entry(at.key(), begun.get(batch), fetch.of(value)));
      }
    }
    return entries;
  }
}
