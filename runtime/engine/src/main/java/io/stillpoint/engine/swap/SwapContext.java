package io.stillpoint.engine.swap;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.SnapshotDirectory;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.catalog.SwapRecords;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.catalog.TableIntents;
import io.stillpoint.engine.catalog.TableLocator;
import io.stillpoint.format.table.TableDefinition;
import java.time.Duration;
import java.util.function.BiConsumer;

/**
 * The engine services that the parts of a swap share.
 *
 * @param onStep a test hook, called with the table name after each step and before the next
 */
public record SwapContext(
    BackendDirectory backends,
    NameRegistry registry,
    TableIntents intents,
    TableDirectory tables,
    TableLocator locator,
    SnapshotDirectory snapshots,
    SwapRecords records,
    BiConsumer<String, SwapStep> onStep) {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  public static SwapContext of(
      BackendDirectory backends,
      NameRegistry registry,
      TableDirectory tables,
      SnapshotDirectory snapshots,
      BiConsumer<String, SwapStep> onStep) {
    return new SwapContext(
        backends,
        registry,
        new TableIntents(registry),
        tables,
        new TableLocator(backends),
        snapshots,
        new SwapRecords(registry),
        onStep);
  }

  /**
   * Opens a snapshot of the source or the target. The caller must close it.
   *
   * @throws TransientException if the name belongs to a different table on that instance
   */
  TableSnapshot openSnapshot(LocatedTable copy) {
    TableDefinition table = copy.definition();
    TableSnapshot snapshot =
        snapshots
            .snapshots(copy.instance())
            .openTableSnapshot(
                table.account(), table.name(), Deadline.after(SnapshotDirectory.OPEN_TIMEOUT));
    if (!snapshot.table().id().equals(table.id())) {
      snapshot.close();
      throw new TransientException(
          "'"
              + copy.instance()
              + "' has a table named "
              + table.name()
              + " that is not the table being swapped");
    }
    return snapshot;
  }

  /** Returns the deadline for one backend or metadata store call. */
  public static Deadline defaultDeadline() {
    return Deadline.after(TIMEOUT);
  }
}
