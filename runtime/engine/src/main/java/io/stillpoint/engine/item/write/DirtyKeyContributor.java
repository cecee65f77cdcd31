package io.stillpoint.engine.item.write;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.format.table.TableDefinition;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Marks the owner of every change as dirty while its table is being swapped.
 *
 * <p>A dirty key has no value and its order is irrelevant: catch-up copies whatever the source
 * holds under that key when it runs. The dirty key's write ID tells catch-up whether the key was
 * written again in the meantime. If an item and a token have the same key, one dirty key covers
 * both.
 */
final class DirtyKeyContributor implements WriteContributor {
  @Override
  public Descriptor descriptor() {
    return new Descriptor("dirty keys", Treatment.SKIP, Treatment.SKIP);
  }

  @Override
  public List<Integer> spaces(TableDefinition table) {
    return List.of(Spaces.DIRTY);
  }

  @Override
  public void contribute(WritePlan plan) {
    Set<Change> added = new HashSet<>();
    for (WritePlan.OwnedChange owned : plan.changes()) {
      TableHandle table = owned.table();
      if (table.definition().capturesDirtyKeys() && owned.change().kind() != Change.Kind.CHECK) {
        Change dirty =
            Change.put(table.id(), Spaces.DIRTY, owned.owner(), Expectation.any(), Bytes.EMPTY);
        if (added.add(dirty)) {
          plan.add(dirty, table, owned.owner());
        }
      }
    }
  }
}
