package io.stillpoint.engine.item.write;

import static java.util.Objects.requireNonNull;

import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.engine.catalog.index.IndexEntries;
import io.stillpoint.format.entry.IndexEntry;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.IndexStatus;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.model.StoredItem;
import java.util.List;
import java.util.function.ObjIntConsumer;

/** Keeps secondary indexes consistent with the items by updating both in one batch. */
final class IndexContributor implements WriteContributor {
  @Override
  public Descriptor descriptor() {
    return new Descriptor("index entries", Treatment.DERIVE, Treatment.DERIVE);
  }

  @Override
  public List<Integer> spaces(TableDefinition table) {
    return table.indexes().stream().map(IndexDefinition::space).toList();
  }

  @Override
  public List<Integer> completeSpaces(TableDefinition table) {
    return table.indexes().stream()
        .filter(index -> index.isMaintained() && index.status() != IndexStatus.CREATING)
        .map(IndexDefinition::space)
        .toList();
  }

  @Override
  public boolean needsOldImage(TableDefinition table) {
    return !table.maintainedIndexes().isEmpty();
  }

  @Override
  public EntryKey ownerOf(Entry entry) {
    return IndexEntry.read(entry.value()).baseKey();
  }

  @Override
  public void contribute(WritePlan plan) {
    for (NetChange write : plan.items()) {
      TableDefinition table = write.table().definition();
      if (!table.indexes().isEmpty() && write.kind() != Change.Kind.CHECK) {
        IndexEntries.changes(
            table,
            write.key(),
            write.oldImage(),
            write.newImage(),
            plan.writeId(),
            change -> plan.add(change, write.table(), write.key()));
      }
    }
  }

  @Override
  public void derive(TableDefinition table, Entry item, ObjIntConsumer<Entry> out) {
    IndexEntries.changes(
        table,
        item.key(),
        null,
        StoredItem.of(item),
        item.writeId(),
        put ->
            out.accept(
                new Entry(put.key(), item.writeId(), requireNonNull(put.value())), put.space()));
  }
}
