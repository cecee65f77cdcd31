package io.stillpoint.tck.snapshot;

import io.stillpoint.api.snapshot.EntryCursor;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.format.entry.IndexEntry;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
import io.stillpoint.tck.harness.ContractAssertions;
import io.stillpoint.tck.harness.Drain;
import io.stillpoint.tck.harness.SnapshotHooks;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Verifies that a snapshot is isolated from writes that commit after it opens. */
@Tag("CONF-1")
@Tag("SNAP-1")
public abstract class IsolationContract extends SnapshotContractTest {
  private static final int ITEMS = 700;
  private static final int PAGE_SIZE = 50;

  private TableWriter populatedTable() {
    TableWriter writer = indexedTable("Cities");
    writer.put(items(0, ITEMS, 0));
    return writer;
  }

  /** Deletes 100 items, adds 100 and overwrites the other 600 twice. */
  private static void churn(TableWriter writer) {
    writer.delete(items(0, 100, 0));
    writer.put(items(ITEMS, ITEMS + 100, 1));
    writer.put(items(100, ITEMS, 1));
    writer.put(items(100, ITEMS, 2));
  }

  @Test
  void isolatesItemsFromLaterWrites() {
    TableWriter writer = populatedTable();
    Optional<SnapshotHooks> hooks = hooks("round trips before and after the writes");
    hooks.ifPresent(h -> h.fetchSize(PAGE_SIZE));
    long before = hooks.map(SnapshotHooks::roundTrips).orElse(0L);
    List<Entry> read = new ArrayList<>();
    try (TableSnapshot snapshot = open("Cities")) {
      EntryCursor items = snapshot.items();
      for (int i = 0; i < PAGE_SIZE + 1; i++) {
        Entry entry = items.next();
        ContractAssertions.require(
            "CONF-1/all-items",
            "the snapshot's stream has all " + ITEMS + " items",
            entry != null,
            () -> "ended after " + read.size());
        read.add(entry);
      }
      hooks.ifPresent(h ->
          ContractAssertions.require(
              "CONF-1/paged",
              "reading 51 items with a fetch size of 50 takes at least two fetches",
              h.roundTrips() - before >= 2,
              () -> h.roundTrips() - before + " fetches"));
      churn(writer);
      long written = hooks.map(SnapshotHooks::roundTrips).orElse(0L);
      read.addAll(Drain.all(items, "the rest of 700 items after the writes"));
      hooks.ifPresent(h ->
          ContractAssertions.require(
              "CONF-1/read-after-writes",
              "the remaining items are fetched on demand",
              h.roundTrips() > written,
              () -> "no fetch after the writer's last commit"));
      requireItems("CONF-1", read, items(0, ITEMS, 0));
      requireOrder(writer, snapshot, read);
    }
    List<Map<String, AttributeValue>> last = new ArrayList<>(items(ITEMS, ITEMS + 100, 1));
    last.addAll(items(100, ITEMS, 2));
    try (TableSnapshot snapshot = open("Cities")) {
      requireItems("CONF-1/later", Drain.all(snapshot.items(), "the second snapshot"), last);
    }
  }

  /** Asserts that the entries are exactly the expected items, each once. */
  private static void requireItems(
      String id, List<Entry> read, Collection<Map<String, AttributeValue>> expected) {
    Map<Object, Map<String, AttributeValue>> wanted = new LinkedHashMap<>();
    expected.forEach(item -> wanted.put(item.get("s"), item));
    Set<Object> seen = new HashSet<>();
    Set<Object> duplicates = new LinkedHashSet<>();
    Set<Object> unexpected = new LinkedHashSet<>();
    List<Map<String, AttributeValue>> changed = new ArrayList<>();
    for (Entry entry : read) {
      Map<String, AttributeValue> item = TableWriter.item(entry);
      Object key = item.get("s");
      if (!seen.add(key)) {
        duplicates.add(key);
      } else if (!wanted.containsKey(key)) {
        unexpected.add(key);
      } else if (!wanted.get(key).equals(item)) {
        changed.add(item);
      }
    }
    ContractAssertions.require(
        id + "/no-duplicate",
        "each item is returned once",
        duplicates.isEmpty(),
        () -> duplicates.size() + " duplicates: " + sample(duplicates));
    ContractAssertions.require(
        id + "/version",
        "each item has the value it had when the snapshot opened",
        changed.isEmpty(),
        () -> changed.size() + " items differ: " + sample(changed));
    ContractAssertions.require(
        id + "/no-newcomer",
        "items created after the snapshot opened are not returned",
        unexpected.isEmpty(),
        () -> unexpected.size() + " unexpected items: " + sample(unexpected));
    Set<Object> lost = new LinkedHashSet<>(wanted.keySet());
    lost.removeAll(seen);
    ContractAssertions.require(
        id + "/all-items",
        "every item is returned, even if it was deleted after the snapshot opened",
        lost.isEmpty(),
        () -> lost.size() + " of " + wanted.size() + " are missing: " + sample(lost));
  }

  private static String sample(Collection<?> values) {
    return values.stream().limit(5).toList().toString();
  }

  private void requireOrder(TableWriter writer, TableSnapshot snapshot, List<Entry> read) {
    ContractAssertions.requireEqual(
        "SNAP-5/declared",
        "keyOrdered matches the declared behavior",
        behavior().keyOrdered(),
        snapshot.keyOrdered());
    if (!snapshot.keyOrdered()) {
      return;
    }
    KeyOrder order = new KeyOrder(writer.definition().key());
    for (int i = 1; i < read.size(); i++) {
      Map<String, AttributeValue> previous = TableWriter.item(read.get(i - 1));
      Map<String, AttributeValue> next = TableWriter.item(read.get(i));
      ContractAssertions.require(
          "SNAP-5/strict",
          "items arrive in strictly ascending key order",
          order.compare(previous, next) < 0,
          () -> next + " after " + previous);
    }
  }

  @Test
  void isolatesIndexEntriesFromLaterWrites() {
    TableWriter writer = populatedTable();
    try (TableSnapshot snapshot = open("Cities")) {
      churn(writer);
      List<Entry> entries;
      try (EntryCursor cursor = snapshot.entries(Spaces.FIRST_INDEX)) {
        entries = Drain.all(cursor, "the index");
      }
      Map<Object, Object> writes = new LinkedHashMap<>();
      Map<Object, Object> projected = new LinkedHashMap<>();
      for (Entry entry : entries) {
        IndexEntry index = IndexEntry.read(entry.value());
        writes.put(index.baseKey(), index.baseWriteId());
        projected.put(index.baseKey(), CanonicalJson.decodeItem(index.json()));
      }
      for (Entry item : Drain.all(snapshot.items(), "the items")) {
        ContractAssertions.requireEqual(
            "CONF-1/index-instant",
            "every item has an index entry from the same write",
            item.writeId().toString(),
            String.valueOf(writes.remove(item.key())));
        ContractAssertions.requireEqual(
            "CONF-1/index-instant",
            "an index entry has the same attributes as its item",
            TableWriter.item(item),
            projected.get(item.key()));
      }
      ContractAssertions.require(
          "CONF-1/index-instant",
          "every index entry has an item",
          writes.isEmpty(),
          () -> writes.size() + " entries without an item: " + sample(writes.keySet()));
    }
  }
}
