package io.stillpoint.engine.catalog;

import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.format.table.TableSwap;

/**
 * A table as one instance stores it, with the decoded definition. During a swap, the source and the
 * target each store a copy under the same table ID.
 */
public record LocatedTable(String instance, StoredTable stored, TableDefinition definition) {
  public static LocatedTable of(String instance, StoredTable stored) {
    return new LocatedTable(instance, stored, TableDocument.decode(stored.document()));
  }

  /** Returns this copy's swap metadata, or null if it is not part of a swap. */
  public TableSwap swap() {
    return definition.swap();
  }

  public boolean isLive() {
    return stored.state() == TableState.LIVE;
  }

  /** Returns whether this copy serves item requests. */
  public boolean serves() {
    return stored.state() == TableState.LIVE
        && definition.status() != TableStatus.CREATING
        && (definition.swap() == null || definition.swap().serves());
  }
}
