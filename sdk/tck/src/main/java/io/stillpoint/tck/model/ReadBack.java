package io.stillpoint.tck.model;

import static io.stillpoint.tck.harness.ContractAssertions.requireEqual;
import static io.stillpoint.tck.harness.ContractAssertions.requireSameList;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.snapshot.EntryCursor;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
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
import io.stillpoint.api.storage.TableState;
import io.stillpoint.support.concurrent.Stages;
import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.harness.Drain;
import io.stillpoint.tck.harness.Facts;
import io.stillpoint.tck.harness.Model;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Compares an instance with a model, through every kind of read. Each may use another encoding. */
public final class ReadBack {
  private static final int PAGE_ENTRIES = 100;
  private static final int SEGMENTS = 3;

  private final String id;
  private final BackendUnderTest.Instance instance;
  private final StorageEngine storage;
  private final Comparator<Entry> scanOrder;

  /** Creates a reader whose failures have the given assertion ID. */
  public ReadBack(String id, BackendUnderTest.Instance instance, Comparator<Bytes> partitionOrder) {
    this.id = id;
    this.instance = instance;
    storage = instance.storage();
    scanOrder =
        Comparator.comparing(
            Entry::key,
            Comparator.comparing(EntryKey::partition, partitionOrder)
                .thenComparing(EntryKey::sort));
  }

  /** Fails unless the instance has exactly the model's LIVE tables, with their entries. */
  public void requireTables(Model model) {
    requireEqual(
        id,
        "the same tables are listed, by account and name",
        model.tables(),
        storage.tables(Model.deadline()).stream()
            .filter(table -> table.state() == TableState.LIVE)
            .toList());
    for (StoredTable table : model.tables()) {
      requireEqual(
          id,
          "a table has the same definition",
          Optional.of(table),
          storage.describe(table.id(), Model.deadline()));
      for (int space : table.spaces()) {
        requireSpace(
            table.at(),
            space,
            model.space(table.id(), space).values().stream().sorted(scanOrder).toList());
      }
      requireSnapshot(model, table);
    }
  }

  private void requireSpace(TableRevision table, int space, List<Entry> entries) {
    requireKeys(table, space, entries);
    boolean hasItems = space == Spaces.ITEMS || Spaces.isIndex(space);
    if (hasItems) {
      requireRange(table, space, new KeyRange.OfSpace(null, null), entries);
      requireSegments(table, space, entries);
    } else {
      // A backend in token order may scan these spaces in any fixed order.
      requireSameList(
          id,
          "a scan of space " + space + " has the same entries",
          sorted(entries),
          sorted(Facts.scan(storage, table, space)));
    }
    if (hasItems || space == Spaces.STREAM) {
      entries.stream()
          .collect(Collectors.groupingBy(entry -> entry.key().partition()))
          .values()
          .forEach(partition -> requirePartition(table, space, partition));
    }
  }

  private void requireKeys(TableRevision table, int space, List<Entry> entries) {
    for (int from = 0; from < entries.size(); from += PAGE_ENTRIES) {
      List<Entry> some = entries.subList(from, Math.min(entries.size(), from + PAGE_ENTRIES));
      List<ReadKey> keys =
          some.stream().map(entry -> new ReadKey(table.table(), space, entry.key())).toList();
      requireSameList(
          id,
          "each entry of space " + space + " is found by its key",
          some,
          Stages.await(storage.read(List.of(table), keys, true, Model.deadline())));
    }
  }

  private void requireSegments(TableRevision table, int space, List<Entry> entries) {
    for (int number = 0; number < SEGMENTS; number++) {
      KeyRange.Segment segment = new KeyRange.Segment(number, SEGMENTS);
      requireRange(
          table,
          space,
          new KeyRange.OfSpace(null, segment),
          entries.stream().filter(entry -> segment.contains(entry.key())).toList());
    }
  }

  /** Reads the whole partition backward, and all but its ends forward. */
  private void requirePartition(TableRevision table, int space, List<Entry> entries) {
    Bytes partition = entries.get(0).key().partition();
    List<Entry> reversed = new ArrayList<>(entries);
    Collections.reverse(reversed);
    requireRange(table, space, new KeyRange.OfPartition(partition, SortRange.ALL, true), reversed);
    int last = entries.size() - 1;
    if (last > 1) {
      SortRange inner = new SortRange(entries.get(1).key().sort(), entries.get(last).key().sort());
      requireRange(
          table,
          space,
          new KeyRange.OfPartition(partition, inner, false),
          entries.subList(1, last));
    }
  }

  private void requireRange(TableRevision table, int space, KeyRange range, List<Entry> expected) {
    List<Entry> read = new ArrayList<>();
    KeyRange rest = range;
    Page page;
    do {
      page =
          Stages.await(
              storage.range(
                  new RangeRequest(table, space, rest, PAGE_ENTRIES, 1 << 20, Fetch.VALUES, true),
                  Model.deadline()));
      read.addAll(page.entries());
      rest = CheckedReads.after(rest, page);
    } while (page.more() && !page.entries().isEmpty() && read.size() <= expected.size());
    requireSameList(
        id, range + " of space " + space + " has the same entries in order", expected, read);
  }

  private void requireSnapshot(Model model, StoredTable table) {
    SnapshotEngine snapshots = instance.snapshots();
    if (snapshots == null || storage.limits().permits() == 0) {
      return;
    }
    try (TableSnapshot snapshot =
        snapshots.openTableSnapshot(table.account(), table.name(), Model.deadline())) {
      requireEqual(id, "a snapshot has the same definition", table, snapshot.table());
      for (int space : table.spaces()) {
        if (Spaces.isIndex(space) || Tables.OTHER_SPACES.contains(space)) {
          try (EntryCursor cursor = snapshot.entries(space)) {
            requireSameList(
                id,
                "a snapshot has the same entries in space " + space,
                List.copyOf(model.space(table.id(), space).values()),
                sorted(Drain.all(cursor, "space " + space)));
          }
        }
      }
      boolean keyOrdered = snapshot.keyOrdered();
      List<Entry> items = Drain.all(snapshot.items(), "items");
      requireSameList(
          id,
          "a snapshot has the same items",
          List.copyOf(model.space(table.id(), Spaces.ITEMS).values()),
          keyOrdered ? items : sorted(items));
    }
  }

  private static List<Entry> sorted(List<Entry> entries) {
    return entries.stream().sorted(Comparator.comparing(Entry::key)).toList();
  }
}
