package io.stillpoint.engine.item.write;

import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.engine.catalog.index.ExpiryIndex;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TimeToLive;
import java.util.List;
import java.util.function.ObjIntConsumer;

/** Keeps the {@link ExpiryIndex} of a table with TTL consistent with its items. */
final class ExpiryContributor implements WriteContributor {
  @Override
  public Descriptor descriptor() {
    // As in DynamoDB, a table that is restored from a backup has TTL disabled.
    return new Descriptor("expiry index entries", Treatment.DERIVE, Treatment.SKIP);
  }

  @Override
  public List<Integer> spaces(TableDefinition table) {
    return table.setting(TimeToLive.SETTING).map(TimeToLive::space).stream().toList();
  }

  @Override
  public List<Integer> completeSpaces(TableDefinition table) {
    return table.setting(TimeToLive.SETTING).filter(TimeToLive::backfilling).isPresent()
        ? List.of()
        : spaces(table);
  }

  @Override
  public boolean needsOldImage(TableDefinition table) {
    return table.setting(TimeToLive.SETTING).isPresent();
  }

  @Override
  public EntryKey ownerOf(Entry entry) {
    return ExpiryIndex.itemKey(entry);
  }

  @Override
  public void contribute(WritePlan plan) {
    for (NetChange write : plan.items()) {
      write
          .table()
          .definition()
          .setting(TimeToLive.SETTING)
          .ifPresent(ttl -> update(plan, write, ttl));
    }
  }

  private static void update(WritePlan plan, NetChange write, TimeToLive ttl) {
    TableHandle table = write.table();
    Entry before = ExpiryIndex.entry(ttl, write.key(), write.oldImage(), plan.writeId());
    Entry after = ExpiryIndex.entry(ttl, write.key(), write.newImage(), plan.writeId());
    if (before != null && (after == null || !after.key().equals(before.key()))) {
      plan.add(
          Change.delete(table.id(), ttl.space(), before.key(), Expectation.any()),
          table,
          write.key());
    }
    // An unchanged entry is either stored already or still ahead of the backfill.
    if (after != null && !after.equals(before)) {
      plan.add(
          Change.put(table.id(), ttl.space(), after.key(), Expectation.any(), after.value()),
          table,
          write.key());
    }
  }

  @Override
  public void derive(TableDefinition table, Entry item, ObjIntConsumer<Entry> out) {
    TimeToLive ttl = table.setting(TimeToLive.SETTING).orElse(null);
    Entry entry = ttl == null ? null : ExpiryIndex.entry(ttl, item);
    if (ttl != null && entry != null) {
      out.accept(entry, ttl.space());
    }
  }
}
