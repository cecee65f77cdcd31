package io.stillpoint.postgres.database;

import io.stillpoint.api.error.TransientException;
import java.util.Map;

/**
 * The locks that have blocked requests for seconds, as of the latest check. A call that needs one
 * is refused, so that it does not keep a connection and a permit from other tables and keys (HA-3).
 *
 * <p>Not even one call may wait: the engine would queue all other writes of the item behind it,
 * each with a permit. Thread-safe.
 */
public final class LongLocks {
  static final LongLocks NONE = new LongLocks(Map.of());

  /** What a lock can keep a call from doing. */
  public enum Access {
    READ_RELATION,
    WRITE_RELATION,
    /** Writing a row that was found locked. PostgreSQL lists only the relation of such a row. */
    WRITE_LOCKED_ROW,
    SHARED_ADVISORY,
    EXCLUSIVE_ADVISORY
  }

  record Need(Access access, String object) {}

  private final Map<Need, Blocker> blockers;

  LongLocks(Map<Need, Blocker> blockers) {
    this.blockers = Map.copyOf(blockers);
  }

  public boolean isEmpty() {
    return blockers.isEmpty();
  }

  /**
   * Refuses an access that would wait for one of the locks.
   *
   * @param object the name of a relation, or the decimal ID of an advisory lock
   * @throws TransientException that names the lock and its holder
   */
  public void requireFree(Access access, String object) {
    Blocker blocker = blockers.get(new Need(access, object));
    if (blocker != null) {
      String locked =
          switch (access) {
            case READ_RELATION, WRITE_RELATION -> object;
            case WRITE_LOCKED_ROW -> "a row of " + object;
            case SHARED_ADVISORY, EXCLUSIVE_ADVISORY -> Blocker.ROW_OR_KEY;
          };
      blocker.recordBlocked(locked);
      throw new TransientException(locked + " is locked by " + blocker.name());
    }
  }
}
