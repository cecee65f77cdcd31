package io.stillpoint.migration;

import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.RecordSigner;
import io.stillpoint.engine.catalog.TableRegistration;
import io.stillpoint.engine.dynamodb.table.TableOperations;
import io.stillpoint.engine.feature.FeatureHost;
import io.stillpoint.engine.job.transfer.TableData;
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
    FeatureHost host,
    TableOperations operations,
    DynamoDbTransport transport,
    RecordSigner signer,
    Executor polls) {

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
