package io.stillpoint.tck.snapshot;

import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.format.entry.IndexEntry;
import io.stillpoint.format.entry.ItemEntry;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
import io.stillpoint.format.item.ItemSize;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.support.concurrent.Stages;
import io.stillpoint.tck.harness.Commits;
import io.stillpoint.tck.harness.ContractAssertions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Writes test items and their index entries through the SPI, standing in for the engine. Not
 * thread-safe.
 */
final class TableWriter {
  /** With one index, 50 items make about 100 entries, which fit any backend's batch limit. */
  private static final int ITEMS_PER_BATCH = 50;

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final StorageEngine storage;
  private StoredTable table;
  private TableDefinition definition;

  private TableWriter(StorageEngine storage, StoredTable table) {
    this.storage = storage;
    setTable(table);
  }

  /** Creates a table and returns a writer for it. */
  static TableWriter create(StorageEngine storage, TableDefinition definition) {
    return new TableWriter(
        storage,
        storage.create(
            new NewTable(
                definition.id(),
                definition.account(),
                definition.name(),
                definition.spaces(),
                TableDocument.encode(definition)),
            Deadline.after(TIMEOUT)));
  }

  private void setTable(StoredTable current) {
    table = current;
    definition = TableDocument.decode(current.document());
  }

  StoredTable table() {
    return table;
  }

  TableDefinition definition() {
    return definition;
  }

  EntryKey key(Map<String, AttributeValue> item) {
    return ItemEntry.key(definition.key(), item);
  }

  static Map<String, AttributeValue> item(Entry entry) {
    return CanonicalJson.decodeItem(ItemEntry.jsonBytes(entry.value()));
  }

  /** Replaces the table's definition and spaces, as UpdateTable would. */
  void alter(UnaryOperator<TableDefinition> change) {
    TableDefinition changed = change.apply(definition);
    setTable(
        storage.alter(
            table.id(),
            table.revision(),
            TableDocument.encode(changed),
            changed.spaces(),
            Deadline.after(TIMEOUT)));
  }

  void put(List<Map<String, AttributeValue>> items) {
    for (int from = 0; from < items.size(); from += ITEMS_PER_BATCH) {
      write(items.subList(from, Math.min(from + ITEMS_PER_BATCH, items.size())), true);
    }
  }

  void delete(List<Map<String, AttributeValue>> keys) {
    for (int from = 0; from < keys.size(); from += ITEMS_PER_BATCH) {
      write(keys.subList(from, Math.min(from + ITEMS_PER_BATCH, keys.size())), false);
    }
  }

  private void write(List<Map<String, AttributeValue>> items, boolean put) {
    List<Entry> before =
        Stages.await(
            storage.read(
                List.of(table.at()),
                items.stream()
                    .map(item -> new ReadKey(table.id(), Spaces.ITEMS, key(item)))
                    .toList(),
                true,
                Deadline.after(TIMEOUT)));
    WriteId id = WriteId.fresh();
    List<Change> changes = new ArrayList<>();
    for (int i = 0; i < items.size(); i++) {
      changes.addAll(plan(items.get(i), before.get(i), put ? id : null));
    }
    CommitOutcome outcome =
        Commits.commit(
            storage, new Batch(id, List.of(table.at()), changes), Deadline.after(TIMEOUT));
    ContractAssertions.require(
        "DDB-4/applied",
        "a batch whose expectations hold is applied",
        outcome instanceof CommitOutcome.Applied,
        () -> outcome);
  }

  /**
   * Returns the changes to an item and its index entries.
   *
   * @param id the write ID of a put, or null to delete the item
   */
  private List<Change> plan(Map<String, AttributeValue> item, Entry before, @Nullable WriteId id) {
    EntryKey key = key(item);
    Expectation unchanged = Expectation.unchanged(before);
    List<Change> changes = new ArrayList<>();
    Map<String, AttributeValue> old = before == null ? Map.of() : item(before);
    changes.add(
        id == null
            ? Change.delete(table.id(), Spaces.ITEMS, key, unchanged)
            : Change.put(
                table.id(),
                Spaces.ITEMS,
                key,
                unchanged,
                ItemEntry.value(
                    key, Math.toIntExact(ItemSize.of(item)), CanonicalJson.encode(item))));
    for (IndexDefinition index : definition.maintainedIndexes()) {
      Set<EntryKey> obsolete = new LinkedHashSet<>();
      if (hasIndexKey(index, old)) {
        obsolete.add(IndexEntry.key(index, key, old));
      }
      if (id != null && hasIndexKey(index, item)) {
        EntryKey indexKey = IndexEntry.key(index, key, item);
        obsolete.remove(indexKey);
        changes.add(
            Change.put(
                table.id(),
                index.space(),
                indexKey,
                Expectation.any(),
                new IndexEntry(key, id, CanonicalJson.encode(item))
                    .value(indexKey, Math.toIntExact(ItemSize.of(item)))));
      }
      obsolete.forEach(indexKey ->
          changes.add(Change.delete(table.id(), index.space(), indexKey, Expectation.any())));
    }
    return changes;
  }

  private static boolean hasIndexKey(IndexDefinition index, Map<String, AttributeValue> item) {
    return index.key().attributes().stream().allMatch(a -> item.containsKey(a.name()));
  }
}
