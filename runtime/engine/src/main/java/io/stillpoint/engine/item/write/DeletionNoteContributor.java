package io.stillpoint.engine.item.write;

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
 * Keeps an item's change records in order across its deletion. A deletion leaves a deletion note
 * whose write ID carries its time. A write that finds no item checks the deletion note, and so
 * takes a later time. The sequencer removes the deletion note once the deletion is in the log.
 *
 * <p>Deletion notes share their space with the log itself.
 */
final class DeletionNoteContributor implements WriteContributor {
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
    for (NetChange item : plan.items()) {
      TableHandle table = item.table();
      if ((item.oldImage() == null || item.removed())
          && ChangeLogSettings.of(table.definition()).isRecording()) {
        EntryKey key = ChangeRecord.deletionNoteKey(KeyCodec.digest(item.key()));
        Entry known = plan.deletionNotes().get(new ReadKey(table.id(), Spaces.STREAM, key));
        Expectation expected =
            item.oldImage() == null ? Expectation.unchanged(known) : Expectation.any();
        if (item.removed()) {
          plan.add(Change.put(table.id(), Spaces.STREAM, key, expected, Bytes.EMPTY), table, key);
        } else {
          // The item guards the check, which saves Cassandra a lock on every insert.
          plan.add(Change.check(table.id(), Spaces.STREAM, key, expected), table, item.key());
        }
      }
    }
  }
}
