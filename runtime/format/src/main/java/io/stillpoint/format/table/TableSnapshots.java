package io.stillpoint.format.table;

import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.error.TableInUseException;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StoredTable;

/** Applies the snapshot rules that depend on the table document, which backends do not parse. */
public final class TableSnapshots {
  private TableSnapshots() {}

  /**
   * Opens a snapshot and checks the table's status as of that snapshot (SNAP-6). Like DynamoDB's
   * CreateBackup, this accepts an UPDATING table.
   *
   * @return the snapshot, which the caller must close
   * @throws TableInUseException if the table is CREATING or DELETING
   * @throws InternalException if the table document is corrupt
   */
  public static TableSnapshot open(
      SnapshotEngine engine, String account, String name, Deadline deadline) {
    TableSnapshot snapshot = engine.openTableSnapshot(account, name, deadline);
    try {
      TableStatus status = definition(snapshot.table()).status();
      if (status == TableStatus.CREATING || status == TableStatus.DELETING) {
        throw new TableInUseException(
            "Table " + name + " is " + status + ": wait until it is ACTIVE.");
      }
      return snapshot;
    } catch (RuntimeException e) {
      snapshot.close();
      throw e;
    }
  }

  /**
   * Decodes the definition of a snapshot's table. Omits indexes that are being deleted or whose
   * space the snapshot does not contain (SNAP-4, PG-8).
   *
   * @throws InternalException if the table document is corrupt
   */
  public static TableDefinition definition(StoredTable table) {
    try {
      TableDefinition stored = TableDocument.decode(table.document());
      return stored.withIndexes(
          stored.maintainedIndexes().stream()
              .filter(index -> table.spaces().contains(index.space()))
              .toList(),
          stored.nextSpace());
    } catch (IllegalArgumentException e) {
      throw new InternalException(
          "The definition of table " + table.name() + " cannot be read: " + e.getMessage(), e);
    }
  }
}
