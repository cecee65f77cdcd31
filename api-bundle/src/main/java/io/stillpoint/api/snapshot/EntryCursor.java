package io.stillpoint.api.snapshot;

import io.stillpoint.api.storage.Entry;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A blocking cursor over one space of a snapshot. Only {@link #close} is thread-safe.
 *
 * <p>A cursor that ends early must throw, so that a truncated stream never looks complete (SNAP-3,
 * CONF-6).
 */
@ConsumerType
public interface EntryCursor extends AutoCloseable {
  /**
   * Returns the next entry, or null at the end. The first error ends the snapshot, and later calls
   * return null. The snapshot releases its resources before this method throws or returns the
   * table's last item (SNAP-2).
   *
   * @throws io.stillpoint.api.error.SnapshotExpiredException if the snapshot was closed, the
   *     database discarded it or the instance stopped
   * @throws io.stillpoint.api.error.InternalException if an entry cannot be read
   */
  @Nullable Entry next();

  /** Closes this cursor. Closing the item cursor also closes the snapshot. Idempotent. */
  @Override
  void close();
}
