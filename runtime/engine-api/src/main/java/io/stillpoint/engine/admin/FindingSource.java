package io.stillpoint.engine.admin;

import java.util.List;

/**
 * A feature's part in {@code recover}. Each feature whose state can disagree with a restored,
 * cloned or lost database registers this service. Implementations are thread-safe.
 */
public interface FindingSource {
  /** Returns what this source examines, which decides its place in the plan. */
  Finding.Area area();

  /**
   * Examines the current state, and changes nothing. Blocks. The same state must give the same
   * subjects and remedies, so that an operator can confirm a plan that was shown earlier.
   *
   * @throws RuntimeException an {@link AdminException}, {@code ServiceException} or {@code
   *     StorageException} if the state cannot be read. The plan then says that it is incomplete
   */
  List<Finding> findings();
}
