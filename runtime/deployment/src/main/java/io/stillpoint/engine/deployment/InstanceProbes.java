package io.stillpoint.engine.deployment;

import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.backend.InstanceProperties;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.backend.SnapshotDirectory;
import io.stillpoint.engine.backend.probe.CompatibilityCheck;
import io.stillpoint.engine.backend.probe.Probe;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.server.metadata.GenericStore;
import io.stillpoint.support.concurrent.Failures;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Points the compatibility check at the services of a leased instance. Thread-safe. */
@Component(service = InstanceProbes.class)
public final class InstanceProbes {
  private final EngineClock clock;
  private final SnapshotDirectory snapshots;
  private final Metadata metadata;

  @Activate
  public InstanceProbes(
      @Reference EngineClock clock,
      @Reference SnapshotDirectory snapshots,
      @Reference Metadata metadata) {
    this.clock = clock;
    this.snapshots = snapshots;
    this.metadata = metadata;
  }

  /** Bypasses the guards, so that the check's calls count toward no quarantine or failure rate. */
  CompatibilityCheck newCheck(Lease<StorageEngine> lease, boolean writable, Deadline deadline) {
    InstanceProperties instance = lease.properties();
    CompatibilityCheck.Subject subject =
        new CompatibilityCheck.Subject(
            lease.unguarded(),
            snapshots.unguarded(instance),
            instance.behavior().scanOrder(),
            instance.capacity().concurrency());
    return new CompatibilityCheck(subject, writable, clock.instant(), deadline);
  }

  /** Returns the test of the metadata store, if the instance is the home. */
  List<Probe> ofMetadataStore(String instance, Deadline deadline) {
    return metadata.isHome(instance)
        ? List.of(new Probe("the metadata store", () -> testStore(instance, deadline)))
        : List.of();
  }

  private void testStore(String instance, Deadline deadline) {
    try (Lease<CoordinationStore> store = metadata.leaseToVerify(instance)) {
      // The generic store is the server's own code, on operations that the other probes test.
      if (!(store.service() instanceof GenericStore)) {
        new MetadataProbe(Rows.of(store.service()), deadline).run();
      }
    } catch (ServiceException e) {
      throw new TransientException(Failures.message(e), e);
    }
  }
}
