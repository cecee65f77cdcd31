package io.stillpoint.engine.backend;

import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.storage.StorageEngine;

/** Holds the bulkhead and the services of one instance name. Thread safe. */
final class InstanceServices {
  private volatile Bulkhead bulkhead;

  private final ServiceCandidates<StorageEngine> storage = new ServiceCandidates<>();
  private final ServiceCandidates<CoordinationStore> coordination = new ServiceCandidates<>();

  InstanceServices(Bulkhead bulkhead) {
    this.bulkhead = bulkhead;
  }

  Bulkhead bulkhead() {
    return bulkhead;
  }

  /** Installs an empty bulkhead, abandoning the old one to calls that will never return. */
  void replaceBulkhead(String instance) {
    bulkhead = new Bulkhead(instance, bulkhead.concurrency());
  }

  ServiceCandidates<StorageEngine> storage() {
    return storage;
  }

  ServiceCandidates<CoordinationStore> coordination() {
    return coordination;
  }

  /** Applies the concurrency limit that the current storage service declares. */
  void updateBulkheadLimit() {
    Registration<StorageEngine> current = storage.current();
    if (current != null) {
      bulkhead.concurrency(current.properties().capacity().concurrency());
    }
  }
}
