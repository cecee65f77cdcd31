package io.stillpoint.tck.harness;

import io.stillpoint.api.storage.TableId;
import java.util.Optional;
import java.util.Set;

/**
 * Lets the TCK observe and control the snapshots of one instance. A backend implements the hooks in
 * test code and returns them from {@link BackendUnderTest.Instance#hooks}. They must not use static
 * state or be shipped in the bundle (SNAP-9).
 *
 * <p>Implementations must be thread-safe. Most backends can use {@link StandardHooks}.
 */
public interface SnapshotHooks {
  /** Sets the number of entries per fetch for snapshots opened after this call. */
  void fetchSize(int entries);

  /**
   * Returns the number of snapshot fetches since the instance opened. Count actual database calls;
   * do not derive the number from the entries returned.
   */
  long roundTrips();

  /** Returns the supported pause points. */
  Set<PausePoint> pausePoints();

  /**
   * Pauses the next call that reaches the point. Later calls are not paused.
   *
   * @throws UnsupportedOperationException if the point is not in {@link #pausePoints}
   */
  Pause pauseAt(PausePoint point);

  /**
   * Makes the next snapshot fetch fail with a database error, raised where a real one would occur.
   */
  void failNextFetch();

  /**
   * Blocks commits to the table's items until the returned hold is closed.
   *
   * @return empty if the database cannot block commits
   */
  default Optional<CommitHold> holdCommits(TableId table) {
    return Optional.empty();
  }

  /** Returns the number of attempts to drop deleted tables' data since the instance opened. */
  long dropAttempts();
}
