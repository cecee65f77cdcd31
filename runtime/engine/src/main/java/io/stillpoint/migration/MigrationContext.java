package io.stillpoint.migration;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.RecordSigner;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.dynamodb.table.TableOperations;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.engine.table.lifecycle.ControlPlane;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.migration.client.DynamoDbTransport;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * The services that migrations use.
 *
 * @param polls runs the calls to shards
 */
record MigrationContext(
    BackendDirectory backends,
    TableDirectory tables,
    ControlPlane control,
    TableOperations operations,
    DynamoDbTransport transport,
    RecordSigner signer,
    Executor polls) {

  Instant now() {
    return backends.clock().instant();
  }

  /** Finds a table that is not being deleted. Blocks. */
  Optional<LocatedTable> locate(String account, String name) {
    Deadline deadline = TableData.defaultDeadline();
    return tables
        .registry()
        .find(account, name, deadline)
        .flatMap(row -> tables.locator().locate(row, deadline))
        .filter(LocatedTable::isLive);
  }

  /** Stores a definition. The new revision fences off all who load the table at an earlier one. */
  TableData alter(LocatedTable table, TableDefinition definition) {
    LocatedTable altered = tables.locator().alter(table, definition, TableData.defaultDeadline());
    tables.update(altered.stored(), altered.instance());
    control.transitions().watch(altered.instance(), altered.stored());
    control.sizes().invalidate(definition.id());
    return new TableData(backends, altered);
  }
}
