package io.stillpoint.engine.feature;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.table.recovery.Inventory;
import io.stillpoint.engine.table.recovery.TableCopies;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.protocol.error.ServiceException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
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
  private final Features features;

  @Activate
  public StrandedTablesCheck(@Reference Inventory inventory, @Reference Features features) {
    this.inventory = inventory;
    this.features = features;
  }

  @Override
  public Result execute() {
    String warnings;
    try {
      warnings =
          findStranded().stream()
              .map(table -> warning(table.serving().orElseThrow().definition()))
              .collect(Collectors.joining(" "));
    } catch (StorageException | ServiceException e) {
      return new Result(Result.Status.WARN, "Cannot list the tables: " + e.getMessage());
    }
    return warnings.isEmpty()
        ? new Result(Result.Status.OK, "No table is stranded")
        : new Result(Result.Status.WARN, warnings);
  }

  private List<TableCopies> findStranded() {
    // The inventory omits the tables that have an intent.
    Set<TableCopies> suspects =
        new HashSet<>(
            inventory.find(
                table -> table.serving().filter(StrandedTablesCheck::needsWork).isPresent()));
    if (suspects.isEmpty()) {
      return List.of();
    }
    for (Feature feature : features.all()) {
      Set<TableId> busy = feature.tablesWithJobs();
      suspects.removeIf(table -> busy.contains(table.requireRegistration().table()));
    }
    // Look again, because a job may have finished its table before the jobs were read.
    return inventory.find(suspects::contains);
  }

  private static boolean needsWork(LocatedTable table) {
    TableDefinition definition = table.definition();
    return table.isSealed()
        || (definition.status() == TableStatus.CREATING && definition.dueAt() == null);
  }

  private static String warning(TableDefinition table) {
    return "Table '%s' of account %s is %s, but nothing works on it. Remove it with DeleteTable."
        .formatted(table.name(), table.account(), table.status());
  }
}
