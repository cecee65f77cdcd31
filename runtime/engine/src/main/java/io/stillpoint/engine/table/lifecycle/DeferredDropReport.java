package io.stillpoint.engine.table.lifecycle;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.DeferredDrop;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.engine.admin.PollerStatus;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.InstanceState;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.protocol.error.ServiceException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Collects the deferred drops of all backend instances for display, and has them retried. */
final class DeferredDropReport {
  private static final Logger LOG = LoggerFactory.getLogger(DeferredDropReport.class);

  private final BackendDirectory backends;

  DeferredDropReport(BackendDirectory backends) {
    this.backends = backends;
  }

  /** Returns one row per drop and blocking session. Skips unavailable instances. */
  List<PollerStatus.Drop> collect(Deadline deadline) {
    List<PollerStatus.Drop> drops = new ArrayList<>();
    for (InstanceState instance : backends.instances()) {
      if (instance.rejected()) {
        continue;
      }
      try (Lease<StorageEngine> lease = backends.lease(instance.name())) {
        for (DeferredDrop drop : lease.service().diagnostics().deferredDrops()) {
          drops.addAll(rows(instance.name(), tableName(lease.service(), drop, deadline), drop));
        }
      } catch (ServiceException | StorageException e) {
        LOG.debug("Cannot list the deferred drops of instance '{}'", instance.name(), e);
      }
    }
    return drops;
  }

  /** Wakes the drop poller of each available instance. */
  void retry() {
    for (InstanceState instance : backends.instances()) {
      try (Lease<StorageEngine> lease = backends.lease(instance.name())) {
        lease.service().diagnostics().retryDrops();
      } catch (ServiceException | StorageException e) {
        LOG.debug("Cannot wake the drop poller of instance '{}'", instance.name(), e);
      }
    }
  }

  private static String tableName(StorageEngine storage, DeferredDrop drop, Deadline deadline) {
    return storage
        .describe(drop.table(), deadline)
        .map(StoredTable::name)
        .orElse(drop.table().toString());
  }

  private static List<PollerStatus.Drop> rows(String instance, String table, DeferredDrop drop) {
    if (drop.holders().isEmpty()) {
      return List.of(
          new PollerStatus.Drop(instance, table, drop.since(), "", "", "", Optional.empty()));
    }
    return drop.holders().stream()
        .map(
            holder ->
                new PollerStatus.Drop(
                    instance,
                    table,
                    drop.since(),
                    holder.session(),
                    holder.data(),
                    holder.mode(),
                    holder.since()))
        .toList();
  }
}
