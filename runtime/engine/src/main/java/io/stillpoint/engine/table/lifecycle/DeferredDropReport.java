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
import io.stillpoint.engine.snapshot.SnapshotSource;
import io.stillpoint.protocol.error.ServiceException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Collects the deferred drops of all backend instances for display, and has them retried. */
final class DeferredDropReport {
  private static final Logger LOG = LoggerFactory.getLogger(DeferredDropReport.class);

  private final BackendDirectory backends;
  private final SnapshotSource snapshots;

  DeferredDropReport(BackendDirectory backends, SnapshotSource snapshots) {
    this.backends = backends;
    this.snapshots = snapshots;
  }

  /** Returns each drop with the sessions that block it. Skips unavailable instances. */
  List<PollerStatus.Drop> collect(Deadline deadline) {
    List<PollerStatus.Drop> drops = new ArrayList<>();
    for (InstanceState instance : backends.instances()) {
      if (instance.rejected()) {
        continue;
      }
      try (Lease<StorageEngine> lease = backends.lease(instance.name())) {
        for (DeferredDrop drop : lease.service().diagnostics().deferredDrops()) {
          String table = tableName(lease.service(), drop, deadline);
          drops.add(
              new PollerStatus.Drop(
                  instance.name(), table, drop.since(), holders(instance.name(), drop)));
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

  /**
   * Merges the locks of each session. This server's snapshots come first, in the order of their
   * IDs.
   */
  private List<PollerStatus.Holder> holders(String instance, DeferredDrop drop) {
    return drop.holders().stream()
        .map(DeferredDrop.Holder::session)
        .distinct()
        .map(session -> holder(instance, drop, session))
        .sorted(
            Comparator.comparingLong(
                holder -> holder.snapshot().map(PollerStatus.Snapshot::id).orElse(Long.MAX_VALUE)))
        .toList();
  }

  private PollerStatus.Holder holder(String instance, DeferredDrop drop, String session) {
    List<DeferredDrop.Holder> locks =
        drop.holders().stream().filter(lock -> lock.session().equals(session)).toList();
    Optional<PollerStatus.Snapshot> snapshot =
        snapshots.list().stream()
            .filter(open -> open.instance().equals(instance))
            .filter(open -> open.snapshot().holdsLockAs(session, drop.table()))
            .map(open -> new PollerStatus.Snapshot(open.id(), open.purpose()))
            .findFirst();
    return new PollerStatus.Holder(
        session,
        snapshot,
        locks.get(0).since(),
        locks.stream().map(DeferredDrop.Holder::mode).distinct().toList(),
        locks.stream().map(DeferredDrop.Holder::data).distinct().toList());
  }
}
