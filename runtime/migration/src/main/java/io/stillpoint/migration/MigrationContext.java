package io.stillpoint.migration;

import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.TableRegistration;
import io.stillpoint.engine.deployment.RecordSigner;
import io.stillpoint.engine.dynamodb.TableApi;
import io.stillpoint.engine.feature.FeatureHost;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.migration.client.DynamoDbTransport;
import io.stillpoint.support.concurrent.Backoff;
import io.stillpoint.support.concurrent.Retry;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * The services that migrations use.
 *
 * @param polls runs the calls to shards
 */
record MigrationContext(
    FeatureHost host,
    TableApi operations,
    DynamoDbTransport transport,
    RecordSigner signer,
    Executor polls) {
  private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(30);
  private static final Retry IF_STALE =
      Retry.on(StaleRevisionException.class)
          .withBackoff(new Backoff(Duration.ofMillis(20), Duration.ofMillis(40)));

  /**
   * Repeats work that the job has overtaken, by fencing the copy or saving its checkpoint. The work
   * must locate the copy itself. Blocks.
   */
  static <T> T retryIfStale(Supplier<T> work) {
    return IF_STALE.call(Deadline.after(RETRY_TIMEOUT), work::get);
  }

  Instant now() {
    return host.clock().instant();
  }

  /** Finds a table that is not being deleted. Blocks. */
  Optional<LocatedTable> locate(String account, String name) {
    return registration(account, name).flatMap(this::locate);
  }

  /** Reads a registered table from its instance, unless it is being deleted. Blocks. */
  Optional<LocatedTable> locate(TableRegistration table) {
    return host.locate(table).filter(LocatedTable::isLive);
  }

  /** Looks up a name in the metadata store. Blocks. */
  Optional<TableRegistration> registration(String account, String name) {
    return host.registration(account, name, TableData.defaultDeadline());
  }

  /** Stores a definition. The new revision fences off all who load the table at an earlier one. */
  TableData alter(LocatedTable table, TableDefinition definition) {
    LocatedTable altered = host.alter(table, definition, TableData.defaultDeadline());
    host.announce(altered);
    host.invalidateSizes(definition.id());
    return host.data(altered);
  }
}
