package io.stillpoint.support.lifecycle;

import io.stillpoint.api.backend.OnlineCopy;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.storage.StorageEngine;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The services of one configured instance, for {@link InstanceRegistration} to publish. Each getter
 * always returns the same object and must not block.
 */
public interface BackendInstance extends AutoCloseable {
  /** Returns the storage service, never null. */
  StorageEngine storage();

  /** Returns the snapshot service, or null to register none. */
  @Nullable SnapshotEngine snapshots();

  /** Returns the coordination store, or null to let the server use its generic one. */
  default @Nullable CoordinationStore coordination() {
    return null;
  }

  /** Returns the online copy service, or null if the instance cannot copy its database. */
  default @Nullable OnlineCopy copies() {
    return null;
  }

  /**
   * Returns the service properties of this instance. They are read again whenever it reports a
   * status.
   */
  default Map<String, ?> serviceProperties() {
    return Map.of();
  }

  /** Releases all threads and connections. Called after the services are unregistered. */
  @Override
  void close();
}
