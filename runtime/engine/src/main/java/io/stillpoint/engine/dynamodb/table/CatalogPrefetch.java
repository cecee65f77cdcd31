package io.stillpoint.engine.dynamodb.table;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.catalog.DefinitionCache;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.TableInfo;
import io.stillpoint.engine.catalog.TableLocator;
import io.stillpoint.engine.catalog.TableRegistration;
import io.stillpoint.protocol.error.ServiceException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads each instance's catalog in one call, which saves a round trip per table in a long listing.
 */
final class CatalogPrefetch {
  private static final Logger LOG = LoggerFactory.getLogger(CatalogPrefetch.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final Map<Location, StoredTable> tables = new HashMap<>();
  private final DefinitionCache definitions;

  private record Location(String instance, TableId table) {}

  /** Reads the instances of the given tables, skipping any that fail. Blocks. */
  CatalogPrefetch(
      BackendDirectory backends, DefinitionCache definitions, List<TableRegistration> rows) {
    this.definitions = definitions;
    for (String instance : rows.stream().map(TableRegistration::instance).distinct().toList()) {
      try (Lease<StorageEngine> lease = backends.lease(instance)) {
        lease
            .service()
            .tables(Deadline.after(TIMEOUT))
            .forEach(table -> tables.put(new Location(instance, table.id()), table));
      } catch (StorageException | ServiceException e) {
        LOG.debug("Cannot list the tables of instance '{}'", instance, e);
      }
    }
  }

  /**
   * Returns a table that is serving. In any other case the result is empty, and the caller must
   * look the table up.
   */
  Optional<TableInfo> find(TableRegistration row) {
    return TableLocator.resolve(
            row.instance(),
            row.cutoverNumber(),
            instance ->
                Optional.ofNullable(tables.get(new Location(instance, row.table())))
                    .map(stored -> definitions.decode(instance, stored)))
        .filter(LocatedTable::serves)
        .map(copy ->
            new TableInfo(
                copy.definition(),
                copy.definition().status(),
                copy.stored().revision(),
                copy.instance()));
  }
}
