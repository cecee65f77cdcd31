package io.stillpoint.engine.admin;

import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.storage.StorageEngine;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Runs the compatibility check: a backend must read the probe table that an earlier version wrote,
 * and pass a short test of each storage operation. The engine checks a new version by itself,
 * before it admits the instances. Methods block for at most a minute. Thread-safe.
 */
@ProviderType
public interface InstanceChecks {
  /** Runs the whole check on a serving instance, and writes the probe table if there is none. */
  CompatibilityResult check(String instance);

  /**
   * Like {@link #check}, for the services of a trial. {@link ChangeGuard#verify} must have accepted
   * their database.
   *
   * @param snapshots null if the backend has none
   * @param properties those of the storage service
   */
  CompatibilityResult checkTrial(
      StorageEngine storage, @Nullable SnapshotEngine snapshots, Map<String, ?> properties);

  /**
   * Checks the version that is about to be replaced. That creates the check's tables before the
   * pause, and shows whether the database can be blamed if the next version cannot write.
   */
  void prepareForUpdate(String instance);

  /**
   * Returns the result with which an instance's new version was admitted or rejected. It can still
   * turn into a failure, because admission waits only briefly for the test of table changes. An
   * incomplete result lasts until {@link #check} passes. Does not block.
   */
  CompatibilityResult resultOfUpdate(String instance);

  /** Repeats the reads and writes, which is cheap enough for every few seconds. */
  CompatibilityResult recheck(String instance);
}
