package io.stillpoint.engine.backend;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TableNotFoundException;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.engine.backend.guard.BackendMonitor;
import io.stillpoint.engine.backend.guard.GuardedSnapshots;
import java.util.function.Supplier;

/**
 * Opens the snapshots of one instance. A backend finds a table by its name, so this class takes the
 * table's record instead, and compares the IDs. Thread safe.
 */
public final class InstanceSnapshots {
  private final SnapshotEngine service;
  private final BackendMonitor monitor;
  private final Supplier<Lease<StorageEngine>> storage;

  InstanceSnapshots(
      SnapshotEngine service, BackendMonitor monitor, Supplier<Lease<StorageEngine>> storage) {
    this.service = service;
    this.monitor = monitor;
    this.storage = storage;
  }

  /**
   * Opens a snapshot of exactly this table, which the caller closes. Blocks, and fails as {@link
   * SnapshotEngine#openTableSnapshot} does.
   */
  public TableSnapshot open(StoredTable table) {
    Deadline deadline = Deadline.after(SnapshotDirectory.OPEN_TIMEOUT);
    TableSnapshot snapshot = service.openTableSnapshot(table.account(), table.name(), deadline);
    StoredTable found = snapshot.table();
    if (found.id().equals(table.id())
        && found.account().equals(table.account())
        && found.name().equals(table.name())) {
      return snapshot;
    }
    snapshot.close();
    // A new table may have taken the name, but only if this one is gone.
    try (Lease<StorageEngine> lease = storage.get()) {
      if (lease
          .service()
          .describe(table.id(), deadline)
          .filter(now -> now.state() == TableState.LIVE)
          .isPresent()) {
        throw reportWrongAnswer("opened a snapshot of another table than was requested");
      }
    }
    throw new TableNotFoundException("Table '" + table.name() + "' has been deleted.");
  }

  /** See {@link BackendMonitor#reportWrongAnswer}. */
  public StorageException reportWrongAnswer(String description) {
    return monitor.reportWrongAnswer(GuardedSnapshots.OPERATION, description);
  }

  /** Returns whether these are the snapshots of a service that the directory reports as removed. */
  @SuppressWarnings("ReferenceEquality") // A vendor's service may override equals.
  public boolean belongTo(SnapshotEngine removed) {
    return service == removed;
  }
}
