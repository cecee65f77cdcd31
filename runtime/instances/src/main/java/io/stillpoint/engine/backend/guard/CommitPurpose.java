package io.stillpoint.engine.backend.guard;

import io.stillpoint.api.storage.StorageEngine;

/**
 * What a commit is for, which decides how it counts toward its instance's {@link WriteFailures}.
 */
public enum CommitPurpose {
  /** A write to a table, which is the default. Successes and failures count. */
  DATA,

  /** A write notice. Only failures count, because each fails a client's write. */
  NOTICE,

  /**
   * Any other record of the engine, such as a stamp or a heartbeat. Nothing counts: it can succeed
   * on a full disk, which must not hide the clients' failures.
   */
  METADATA;

  /** Returns a view whose commits have this purpose. Unguarded storage counts nothing anyway. */
  public StorageEngine on(StorageEngine storage) {
    return storage instanceof GuardedStorage guarded ? new GuardedStorage(guarded, this) : storage;
  }
}
