package io.stillpoint.engine.dynamodb.table;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.catalog.TableInfo;
import io.stillpoint.engine.table.lifecycle.TableFinder;
import io.stillpoint.format.table.IndexStatus;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.format.table.TimeToLive;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.model.TableRef;
import io.stillpoint.support.concurrent.Backoff;
import io.stillpoint.support.concurrent.Retry;
import java.time.Duration;
import java.util.Optional;

/**
 * Delays the response to a table operation until its effect is complete, for {@code instantTables}.
 */
record TransitionWaiter(TableFinder finder) {
  /**
   * Far more than a request's own time, which a busy machine can use up, but less than the 30
   * seconds for which the Java SDK waits for a response.
   */
  static final Duration LIMIT = Duration.ofSeconds(20);

  private static final Duration READ_TIMEOUT = Duration.ofSeconds(4);

  /** Backs off, so that many waiting requests do not starve the work that they wait for. */
  private static final Retry POLL =
      Retry.when((failure, attempts) ->
              failure instanceof StorageException || failure instanceof ServiceException)
          .withBackoff(new Backoff(Duration.ofMillis(2), Duration.ofMillis(100)));

  /**
   * Waits until the table is ACTIVE and has no backfill, the table is gone, or time runs out.
   * Returns its latest state or, if there is none, the given one.
   */
  TableInfo await(TableInfo table) {
    if (isActive(table)) {
      return table;
    }
    try {
      return POLL.callUntil(
              Deadline.after(LIMIT),
              () -> read(table.definition()),
              found -> found.map(TransitionWaiter::isActive).orElse(true))
          .orElse(table);
    } catch (StorageException | ServiceException e) {
      // The operation has been applied, so a failed poll must not fail the request.
      return table;
    }
  }

  private Optional<TableInfo> read(TableDefinition table) {
    return finder
        .findWithPending(
            TableRef.of(table.name()),
            CallContext.forBackground(table.account(), Deadline.after(READ_TIMEOUT)))
        .filter(found -> found.definition().id().equals(table.id()));
  }

  private static boolean isActive(TableInfo table) {
    return table.status() == TableStatus.ACTIVE
        && table.definition().setting(TimeToLive.SETTING).filter(TimeToLive::backfilling).isEmpty()
        && table.definition().indexes().stream()
            .allMatch(index -> index.status() == IndexStatus.ACTIVE);
  }
}
