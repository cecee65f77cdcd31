package io.stillpoint.engine.snapshot;

/** Opens snapshots that {@code snapshot:list} shows. Thread-safe. */
public interface SnapshotSource {
  /**
   * Opens a snapshot of a table, or a logical copy if its backend has no snapshots. The caller
   * closes the result.
   *
   * @throws io.stillpoint.api.error.LimitExceededException if no permit is free
   */
  OpenSnapshot openForBackup(String account, String table, String purpose);
}
