package io.stillpoint.api.snapshot;

import io.stillpoint.api.storage.StoredTable;
import java.util.Optional;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A read-only view of one table as of one instant. The caller that opened it must close it. A
 * snapshot may be used from any thread, but only one cursor may be open at a time.
 */
@ConsumerType
public interface TableSnapshot extends AutoCloseable {
  /** Returns the catalog record as of the snapshot, omitting any space whose storage is missing. */
  StoredTable table();

  /** Returns the database's identifier for the snapshot's instant. */
  SnapshotMarker marker();

  /**
   * Returns the database session that holds this snapshot's locks, exactly as {@code
   * DeferredDrop.Holder.session} names it. The server then tells operators which snapshot blocks a
   * drop. Empty once the snapshot has ended, or if it blocks no drops. Must not block.
   */
  default Optional<String> session() {
    return Optional.empty();
  }

  /** Returns whether {@link #items} is guaranteed to return entries in key order (SNAP-5). */
  boolean keyOrdered();

  /**
   * Opens the item cursor, which can be done only once. Exhausting or closing that cursor ends the
   * snapshot (SNAP-2).
   *
   * @throws IllegalStateException if the item cursor was already opened or another cursor is open
   */
  EntryCursor items();

  /** Like {@link #items}, but uses the order that the backend can read fastest. */
  default EntryCursor itemsInAnyOrder() {
    return items();
  }

  /**
   * Opens a cursor over a space, under the same permit. Read other spaces before the items, because
   * the item cursor ends the snapshot.
   *
   * @throws io.stillpoint.api.error.TableNotFoundException if the snapshot has no such space
   * @throws IllegalStateException if the item cursor was already opened or another cursor is open
   */
  EntryCursor entries(int space);

  /**
   * Releases the transaction, connection and permit before returning. Idempotent and callable from
   * any thread. An interrupted fetch throws {@code SnapshotExpiredException}.
   */
  @Override
  void close();
}
