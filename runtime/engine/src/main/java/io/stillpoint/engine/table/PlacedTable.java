package io.stillpoint.engine.table;

import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.format.table.TableSwap;

/** A table as an instance's catalog has it. */
public record PlacedTable(String instance, StoredTable stored, TableDefinition definition) {
  public static PlacedTable of(String instance, StoredTable stored) {
    return new PlacedTable(instance, stored, TableDocument.decode(stored.document()));
  }

  /** Its part in a swap; null if it is in none. */
  public TableSwap swap() {
    return definition.swap();
  }

  public boolean isLive() {
    return stored.state() == TableState.LIVE;
  }

  /** Whether items are read here. */
  public boolean serves() {
    return stored.state() == TableState.LIVE
        && definition.status() != TableStatus.CREATING
        && (definition.swap() == null || definition.swap().serves());
  }
}
