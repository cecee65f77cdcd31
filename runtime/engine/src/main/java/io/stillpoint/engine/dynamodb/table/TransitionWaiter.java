package io.stillpoint.engine.dynamodb.table;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.catalog.TableInfo;
import io.stillpoint.engine.table.lifecycle.TableFinder;
import io.stillpoint.format.table.IndexStatus;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.model.TableRef;
import io.stillpoint.support.concurrent.Wait;
import java.time.Duration;
import java.util.Optional;

/**
 * Delays the response to a table operation until its effect is complete, for {@code instantTables}.
 */
record TransitionWaiter(TableFinder finder) {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

  /** The part of the deadline that is left for the response. */
  private static final long RESERVE_NANOS = Duration.ofSeconds(1).toNanos();

  /**
   * Waits until the table and its indexes are ACTIVE, the table is gone, or time runs out. Returns
   * the last state seen.
   */
  TableInfo await(TableInfo table, Deadline deadline) {
    TableDefinition definition = table.definition();
    TableInfo current = table;
    try {
      while (!isActive(current)
          && deadline.remainingNanos() > RESERVE_NANOS
          && Wait.pause(POLL_INTERVAL)) {
        Optional<TableInfo> found =
            finder.findWithPending(definition.account(), TableRef.of(table.name()), deadline);
        if (found.isEmpty() || !found.get().definition().id().equals(definition.id())) {
          break;
        }
        current = found.get();
      }
    } catch (StorageException | ServiceException e) {
      // The operation has been applied, so a failed poll must not fail the request.
    }
    return current;
  }

  private static boolean isActive(TableInfo table) {
    return table.status() == TableStatus.ACTIVE
        && table.definition().indexes().stream()
            .allMatch(index -> index.status() == IndexStatus.ACTIVE);
  }
}
