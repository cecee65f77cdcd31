package io.stillpoint.engine.catalog;

import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.deployment.InstanceContents;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.deployment.Rows;
import java.util.Set;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Implements {@link InstanceContents} with the name registry and the swap records. */
@Component
public final class CatalogContents implements InstanceContents {
  private final NameRegistry registry;
  private final SwapRecords swaps;

  @Activate
  public CatalogContents(@Reference Metadata metadata, @Reference NameRegistry registry) {
    this.registry = registry;
    swaps = new SwapRecords(metadata);
  }

  @Override
  public Set<TableId> tablesOn(String instance, Deadline deadline) {
    return registry.listAll(deadline).stream()
        .filter(row -> row.instance().equals(instance))
        .map(TableRegistration::table)
        .collect(Collectors.toSet());
  }

  @Override
  public Set<String> instancesWithTables(Deadline deadline) {
    return registry.listAll(deadline).stream()
        .map(TableRegistration::instance)
        .collect(Collectors.toSet());
  }

  @Override
  public boolean isInSwap(String instance) {
    return swaps.listOpen().stream()
        .flatMap(swap -> swap.members().stream())
        .anyMatch(member -> member.uses(instance));
  }

  @Override
  public boolean hasTables(CoordinationStore store, Deadline deadline) {
    return !Rows.of(store).list(NameRegistry.COLLECTION, "", 1, deadline).isEmpty();
  }
}
