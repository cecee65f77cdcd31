package io.stillpoint.api.snapshot;

import io.stillpoint.api.storage.Deadline;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Opens consistent, read-only views of single tables for exports and swaps. Register this service
 * with the same properties as the instance's storage engine. Implementations must be thread-safe.
 *
 * <p>Aborting or stopping the instance ends all open snapshots. See docs/operating/snapshots.md for
 * the resources that a snapshot holds.
 */
@ConsumerType
public interface SnapshotEngine {
  /**
   * Opens a snapshot of a table's catalog record and entries, all as of one instant (SNAP-1). The
   * snapshot holds a permit until it is closed, fully read or fails. This call may block on the
   * database but never waits for a permit.
   *
   * <p>The backend does not parse the table document. The engine reads it from the snapshot and
   * rejects a table that is still CREATING (SNAP-6).
   *
   * @param deadline bounds this call only; the open snapshot outlives it
   * @throws io.stillpoint.api.error.TableNotFoundException if the table does not exist
   * @throws io.stillpoint.api.error.TableInUseException if the table is DELETING
   * @throws io.stillpoint.api.error.LimitExceededException if no permit is free; the message says
   *     which kinds of operation hold the permits
   * @throws io.stillpoint.api.error.UnsupportedException before any lookup, if the backend does not
   *     support snapshots
   * @throws io.stillpoint.api.error.TransientException if the instance is unavailable or the
   *     deadline passes
   * @throws io.stillpoint.api.error.InternalException if the catalog record cannot be read
   */
  TableSnapshot openTableSnapshot(String accountId, String tableName, Deadline deadline);
}
