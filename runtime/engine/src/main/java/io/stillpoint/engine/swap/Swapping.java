package io.stillpoint.engine.swap;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.directory.BackendDirectory;
import io.stillpoint.engine.registry.NameRegistry;
import io.stillpoint.engine.registry.TableIntents;
import io.stillpoint.engine.snapshot.SnapshotDirectory;
import io.stillpoint.engine.table.PlacedTable;
import io.stillpoint.engine.table.Sides;
import io.stillpoint.engine.table.TableDirectory;
import io.stillpoint.format.table.TableDefinition;
import java.time.Duration;
import java.util.function.BiConsumer;

/**
 * What the parts of a swap use of the engine.
 *
 * @param reached told a table's name and each step that was done, before the next begins
 */
record Swapping(
    BackendDirectory backends,
    NameRegistry registry,
    TableIntents intents,
    TableDirectory tables,
    Sides sides,
    SnapshotDirectory snapshots,
    SwapRows rows,
    BiConsumer<String, SwapStep> reached) {
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  static Swapping of(
      BackendDirectory backends,
      NameRegistry registry,
      TableDirectory tables,
      SnapshotDirectory snapshots,
      BiConsumer<String, SwapStep> reached) {
    return new Swapping(
        backends,
        registry,
        new TableIntents(registry),
        tables,
        new Sides(backends),
        snapshots,
        new SwapRows(registry),
        reached);
  }

  /**
   * Opens a snapshot of one side.
   *
   * @throws TransientException if the instance has another table of the name
   */
  TableSnapshot open(PlacedTable side) {
    TableDefinition table = side.definition();
    TableSnapshot snapshot =
        snapshots.snapshots(side.instance()).openTableSnapshot(table.account(), table.name());
    if (!snapshot.table().id().equals(table.id())) {
      snapshot.close();
      throw new TransientException(
          "'" + side.instance() + "' has another table " + table.name() + " than the one to move");
    }
    return snapshot;
  }

  static Deadline soon() {
    return Deadline.after(PATIENCE);
  }
}
