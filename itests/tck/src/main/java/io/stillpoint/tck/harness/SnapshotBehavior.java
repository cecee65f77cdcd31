package io.stillpoint.tck.harness;

import java.util.Set;

/**
 * Declares a backend's choices where the snapshot contract allows several behaviors. The TCK
 * verifies each declaration, including negative ones.
 *
 * @param supported whether the backend supports snapshots; if false, the other components are
 *     ignored
 * @param observable whether instances provide {@link SnapshotHooks}; if false, checks that need
 *     them are skipped
 * @param keyOrdered whether items arrive in key order (SNAP-5)
 * @param writersWaitAt the points at which a paused open call blocks writes or definition changes
 *     (CONF-2)
 * @param onDelete how an open stream ends when its table is deleted (CONF-6)
 * @param onIndexDrop how an open stream ends when an index is dropped (CONF-6)
 * @param onStop how an open stream ends when the instance stops (CONF-6)
 */
public record SnapshotBehavior(
    boolean supported,
    boolean observable,
    boolean keyOrdered,
    Set<PausePoint> writersWaitAt,
    Ending onDelete,
    Ending onIndexDrop,
    Ending onStop) {
  /** The permitted ways for an interrupted stream to end. */
  public enum Ending {
    /** The stream returns all of its items. */
    COMPLETE,
    /** The stream throws {@code SnapshotExpiredException} once. */
    ONE_ERROR
  }

  public SnapshotBehavior {
    writersWaitAt = Set.copyOf(writersWaitAt);
  }

  /** Returns the declaration for a backend without snapshots. */
  public static SnapshotBehavior unsupported() {
    return new SnapshotBehavior(
        false, false, false, Set.of(), Ending.COMPLETE, Ending.COMPLETE, Ending.COMPLETE);
  }
}
