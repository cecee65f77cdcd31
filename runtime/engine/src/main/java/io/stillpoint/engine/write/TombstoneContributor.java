package io.stillpoint.engine.write;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.format.entry.ChangeRecord;
import io.stillpoint.format.key.KeyCodec;
import io.stillpoint.format.table.ChangeLogSettings;
import io.stillpoint.format.table.TableDefinition;
import java.util.List;

/**
 * Keeps an item's change records in order across its deletion. A deletion leaves a tombstone whose
 * write ID carries its time. A write that finds no item checks the tombstone, and so takes a later
 * time. The sequencer removes the tombstone once the deletion is in the log.
 *
 * <p>Tombstones share their space with the log itself.
 */
final class TombstoneContributor implements WriteContributor {
  @Override
  public Descriptor descriptor() {
    return new Descriptor("change log entries", Treatment.COPY, Treatment.SKIP);
  }

  @Override
  public List<Integer> spaces(TableDefinition table) {
    return table.setting(ChangeLogSettings.SETTING).isPresent()
        ? List.of(Spaces.STREAM)
        : List.of();
  }

  @Override
  public void contribute(WritePlan plan) {
    if (!plan.isRecorded()) {
      return;
    }
    for (WriteResult write : plan.results()) {
      TableHandle table = write.table();
      if ((write.oldImage() == null || write.newImage() == null)
          && ChangeLogSettings.of(table.definition()).isRecording()) {
        EntryKey key = ChangeRecord.tombstoneKey(KeyCodec.digest(write.key()));
        Entry known = plan.tombstones().get(new ReadKey(table.id(), Spaces.STREAM, key));
        plan.add(
            write.oldImage() == null
                ? Change.check(table.id(), Spaces.STREAM, key, Expectation.unchanged(known))
                : Change.put(table.id(), Spaces.STREAM, key, Expectation.any(), Bytes.EMPTY),
            table,
            // The item guards the check, which saves Cassandra a lock on every insert.
            write.oldImage() == null ? write.key() : key);
      }
    }
  }
}
