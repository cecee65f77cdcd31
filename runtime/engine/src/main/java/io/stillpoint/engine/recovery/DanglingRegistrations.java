package io.stillpoint.engine.recovery;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.InstanceState;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.catalog.SwapRecords;
import io.stillpoint.engine.catalog.TableLocator;
import io.stillpoint.engine.catalog.TableRegistration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects and removes registrations whose table no longer exists, because an in-memory instance
 * restarted or a database was restored from an older backup. Such a registration would otherwise
 * reserve its name forever. Thread-safe.
 */
public final class DanglingRegistrations {
  private static final Logger LOG = LoggerFactory.getLogger(DanglingRegistrations.class);

  private final BackendDirectory backends;
  private final NameRegistry registry;
  private final TableLocator locator;
  private final SwapRecords swaps;

  public DanglingRegistrations(BackendDirectory backends, NameRegistry registry) {
    this.backends = backends;
    this.registry = registry;
    locator = new TableLocator(backends);
    swaps = new SwapRecords(registry);
  }

  /** Removes a dangling registration. The caller must ensure that no deletion is in progress. */
  public void remove(TableRegistration row, Deadline deadline) {
    registry.remove(row, deadline);
    LOG.info(
        "Unregistered table '{}': it no longer exists on instance '{}'",
        row.name(),
        row.instance());
  }

  /**
   * Returns whether a table was lost with a non-durable instance. A table missing from a durable
   * instance does not qualify, because a restore may bring it back.
   */
  public boolean isPermanentlyLost(TableRegistration row, Deadline deadline) {
    if (registry.isShared()) {
      // The table may exist in another server's memory.
      return false;
    }
    return instances().stream()
            .anyMatch(
                instance ->
                    instance.name().equals(row.instance()) && !instance.properties().durable())
        && isMissingEverywhere(row, deadline);
  }

  /**
   * Returns whether the table is known to be absent from every instance of every server. Returns
   * false during a swap, because an uninstalled instance may hold the other copy.
   */
  public boolean isMissingEverywhere(TableRegistration row, Deadline deadline) {
    // Check all instances: a copy left by a swap may be the only one that survives.
    return registry.placementProblem(row.instance(), deadline).isEmpty()
        && !swaps.isActive(row, deadline)
        && instances().stream().anyMatch(instance -> instance.name().equals(row.instance()))
        && instances().stream().allMatch(InstanceState::isServing)
        && instances().stream()
            .allMatch(
                instance -> locator.describe(instance.name(), row.table(), deadline).isEmpty());
  }

  private List<InstanceState> instances() {
    return backends.instances().stream().filter(instance -> !instance.rejected()).toList();
  }
}
