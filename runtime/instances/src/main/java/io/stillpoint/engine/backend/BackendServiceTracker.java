package io.stillpoint.engine.backend;

import static org.osgi.service.component.annotations.ReferenceCardinality.MULTIPLE;
import static org.osgi.service.component.annotations.ReferencePolicy.DYNAMIC;
import static org.osgi.service.component.annotations.ReferencePolicyOption.GREEDY;

import io.stillpoint.api.backend.OnlineCopy;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.support.config.ConfigurationStatus;
import java.util.List;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/**
 * Forwards backend services from the OSGi service registry to {@link BackendServices} and {@link
 * SnapshotDirectory}. Declarative Services finds the {@code updated} and {@code unbind} methods by
 * name.
 *
 * <p>Existing services are bound in the alphabetical order of the references. Coordination stores
 * must come before storage, which otherwise gets a generic store.
 */
@Component(service = {})
public final class BackendServiceTracker {
  private static final String NO_TRIAL = "(!" + ConfigurationStatus.TRIAL_FILTER + ")";

  private final ServiceEvents<CoordinationStore> coordination;
  private final ServiceEvents<OnlineCopy> copies;
  private final ServiceEvents<SnapshotEngine> snapshots;
  private final ServiceEvents<StorageEngine> storage;

  @Activate
  public BackendServiceTracker(
      @Reference BackendServices services, @Reference SnapshotDirectory snapshotDirectory) {
    coordination =
        new ServiceEvents<>(
            services::addCoordination, services::updateCoordination, services::removeCoordination);
    copies =
        new ServiceEvents<>(
            snapshotDirectory::addCopies,
            (service, changed) -> {},
            snapshotDirectory::removeCopies);
    snapshots =
        new ServiceEvents<>(
            snapshotDirectory::addSnapshots,
            (service, changed) -> {},
            snapshotDirectory::removeSnapshots);
    storage =
        new ServiceEvents<>(services::addStorage, services::updateStorage, services::removeStorage);
  }

  @Reference(cardinality = MULTIPLE, policy = DYNAMIC, policyOption = GREEDY, target = NO_TRIAL)
  void bindCoordination(CoordinationStore service, ServiceReference<CoordinationStore> reference) {
    coordination.bind(service, reference);
  }

  void updatedCoordination(
      CoordinationStore service, ServiceReference<CoordinationStore> reference) {
    coordination.update(service, reference);
  }

  void unbindCoordination(
      CoordinationStore service, ServiceReference<CoordinationStore> reference) {
    coordination.unbind(service, reference);
  }

  @Reference(cardinality = MULTIPLE, policy = DYNAMIC, policyOption = GREEDY, target = NO_TRIAL)
  void bindCopies(OnlineCopy service, ServiceReference<OnlineCopy> reference) {
    copies.bind(service, reference);
  }

  void unbindCopies(OnlineCopy service, ServiceReference<OnlineCopy> reference) {
    copies.unbind(service, reference);
  }

  @Reference(cardinality = MULTIPLE, policy = DYNAMIC, policyOption = GREEDY, target = NO_TRIAL)
  void bindSnapshots(SnapshotEngine service, ServiceReference<SnapshotEngine> reference) {
    snapshots.bind(service, reference);
  }

  void unbindSnapshots(SnapshotEngine service, ServiceReference<SnapshotEngine> reference) {
    snapshots.unbind(service, reference);
  }

  @Reference(cardinality = MULTIPLE, policy = DYNAMIC, policyOption = GREEDY, target = NO_TRIAL)
  void bindStorage(StorageEngine service, ServiceReference<StorageEngine> reference) {
    storage.bind(service, reference);
  }

  void updatedStorage(StorageEngine service, ServiceReference<StorageEngine> reference) {
    storage.update(service, reference);
  }

  void unbindStorage(StorageEngine service, ServiceReference<StorageEngine> reference) {
    storage.unbind(service, reference);
  }

  /**
   * Ignores the unbind events that follow deactivation. They would abort healthy backends, which
   * must survive an engine restart.
   */
  @Deactivate
  void close() {
    List.of(coordination, copies, snapshots, storage).forEach(ServiceEvents::forgetAll);
  }
}
