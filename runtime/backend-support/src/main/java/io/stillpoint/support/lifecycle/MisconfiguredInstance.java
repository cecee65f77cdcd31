package io.stillpoint.support.lifecycle;

import io.stillpoint.api.backend.Limits;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.coordination.Epoch;
import io.stillpoint.api.coordination.Intents;
import io.stillpoint.api.coordination.JobQueue;
import io.stillpoint.api.coordination.Publications;
import io.stillpoint.api.coordination.VersionedKeyValueStore;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import org.jspecify.annotations.Nullable;

/**
 * Stands in for an instance whose configuration is invalid, and rejects every call. It includes a
 * coordination store so that a misconfigured home instance is reported as failed, not as missing.
 */
final class MisconfiguredInstance implements BackendInstance, CoordinationStore {
  private final String message;
  private final StorageEngine storage =
      new DelegatingStorage(this::reject, () -> new Limits(0, 0, 0, 0, 0, 0), () -> {});

  MisconfiguredInstance(String message) {
    this.message = message;
  }

  private StorageEngine reject() {
    throw new TransientException(message);
  }

  @Override
  public StorageEngine storage() {
    return storage;
  }

  @Override
  public @Nullable SnapshotEngine snapshots() {
    return null;
  }

  @Override
  public CoordinationStore coordination() {
    return this;
  }

  @Override
  public VersionedKeyValueStore keyValues() {
    throw new TransientException(message);
  }

  @Override
  public Intents intents() {
    throw new TransientException(message);
  }

  @Override
  public JobQueue jobs() {
    throw new TransientException(message);
  }

  @Override
  public Publications publications() {
    throw new TransientException(message);
  }

  @Override
  public Epoch epoch(Deadline deadline) {
    throw new TransientException(message);
  }

  @Override
  public void close() {}
}
