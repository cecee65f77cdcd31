package io.stillpoint.sqlite.snapshot;

import io.stillpoint.api.error.TableInUseException;
import io.stillpoint.api.error.TableNotFoundException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.snapshot.SnapshotMarker;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.sqlite.database.Database;
import io.stillpoint.sqlite.storage.TableRow;
import io.stillpoint.support.concurrent.Permits;
import java.sql.SQLException;
import java.time.Instant;
import java.util.UUID;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens table snapshots on the instance's currently open database. */
public final class SqliteSnapshots implements SnapshotEngine {
  /** SQLite exposes no snapshot ID, so a marker consists of a timestamp and a random UUID. */
  private static final String MARKER_KIND = "sqlite-read-transaction";

  private static final Logger LOG = LoggerFactory.getLogger(SqliteSnapshots.class);

  private final String instance;
  private final Supplier<Database> current;
  private final Permits slots;
  private final StepListener steps;

  /**
   * Creates the service.
   *
   * @param current returns the open database, or throws TransientException if there is none
   */
  public SqliteSnapshots(
      String instance, Supplier<Database> current, Permits slots, StepListener steps) {
    this.instance = instance;
    this.current = current;
    this.slots = slots;
    this.steps = steps;
  }

  @Override
  public TableSnapshot openTableSnapshot(String accountId, String tableName, Deadline deadline) {
    Database database = current.get();
    if (deadline.hasPassed()) {
      throw new TransientException(
          "Instance '" + instance + "' did not open a snapshot of " + tableName + " in time.");
    }
    Runnable slot = slots.take(Permits.Kind.SNAPSHOT);
    boolean opened = false;
    try {
      TableSnapshot snapshot =
          ReadViews.withView(database, deadline, view -> open(view, slot, accountId, tableName));
      opened = true;
      return snapshot;
    } finally {
      if (!opened) {
        slot.run();
      }
    }
  }

  private TableSnapshot open(ReadView view, Runnable slot, String account, String name)
      throws SQLException {
    view.reader().afterRelease(slot);
    TableRow row = view.find(account, name).orElse(null);
    steps.afterDefinitionRead();
    SnapshotMarker marker =
        new SnapshotMarker(MARKER_KIND, Instant.now() + " " + UUID.randomUUID());
    if (row == null) {
      throw new TableNotFoundException(
          "Instance '" + instance + "' has no table " + name + " in account " + account + ".");
    }
    if (row.table().state() != TableState.LIVE) {
      throw new TableInUseException("Table " + name + " is DELETING.");
    }
    steps.beforeItems();
    view.capture(row);
    boolean keyOrdered =
        view.read(
            "table " + name,
            connection -> PageQuery.isKeyOrdered(connection, row.relation(Spaces.ITEMS)));
    if (!keyOrdered) {
      LOG.warn(
          "Instance {}: table {} has no unique binary index on its keys, so its snapshot "
              + "is complete but unordered. To fix this, copy the items to a new table.",
          instance,
          name);
    }
    return new SqliteSnapshot(view, row, keyOrdered, marker, steps);
  }
}
