package io.stillpoint.engine.table.lifecycle;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.table.recovery.Inventory;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import java.util.stream.Collectors;
import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Warns of each table that would stay CREATING or DELETING forever. After a database is restored,
 * the job or intent that was to finish the table can be missing from the metadata store.
 */
@Component(service = HealthCheck.class, property = "hc.name=stranded tables")
public final class StrandedTablesCheck implements HealthCheck {
  private final Inventory inventory;
  private final TableListener features;

  @Activate
  public StrandedTablesCheck(@Reference NameRegistry registry, @Reference ControlPlane control) {
    inventory = new Inventory(registry.backends(), registry);
    features = control.lifecycle().listeners();
  }

  @Override
  public Result execute() {
    String warnings;
    try {
      // The inventory omits the tables that have an intent.
      warnings =
          inventory.find(table -> table.serving().filter(this::isStranded).isPresent()).stream()
              .map(table -> warning(table.serving().orElseThrow().definition()))
              .collect(Collectors.joining(" "));
    } catch (StorageException | ServiceException e) {
      return new Result(Result.Status.WARN, "Cannot list the tables: " + e.getMessage());
    }
    return warnings.isEmpty()
        ? new Result(Result.Status.OK, "No table is stranded")
        : new Result(Result.Status.WARN, warnings);
  }

  private boolean isStranded(LocatedTable table) {
    TableDefinition definition = table.definition();
    boolean needsJob = definition.status() == TableStatus.CREATING && definition.dueAt() == null;
    return table.isSealed() || (needsJob && !hasJob(table));
  }

  private boolean hasJob(LocatedTable table) {
    try {
      features.requireUnused(TableFinder.toInfo(table));
      return false;
    } catch (ServiceException e) {
      if (e.type() != ErrorType.RESOURCE_IN_USE) {
        throw e;
      }
      return true;
    }
  }

  private static String warning(TableDefinition table) {
    return "Table '%s' of account %s is %s, but nothing works on it. Remove it with DeleteTable."
        .formatted(table.name(), table.account(), table.status());
  }
}
