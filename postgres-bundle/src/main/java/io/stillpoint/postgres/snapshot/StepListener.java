package io.stillpoint.postgres.snapshot;

import io.stillpoint.postgres.database.Session;
import io.stillpoint.support.snapshot.SnapshotListener;
import java.sql.SQLException;
import java.time.Duration;

/**
 * Lets tests pause, count or fail the steps of snapshots and deletes, and override their limits.
 * The default methods are the production behavior.
 */
public interface StepListener extends SnapshotListener {
  /** The production behavior: no callbacks and default limits. */
  StepListener NONE = new StepListener() {};

  /** Returns the time limit for one page. It is generous because a scan may skip many dead rows. */
  default Duration pageTimeout() {
    return Duration.ofMinutes(2);
  }

  /** Returns the interval at which the poller retries a blocked drop. */
  default Duration dropRetryInterval() {
    return Duration.ofSeconds(1);
  }

  /**
   * Called while opening a snapshot, after its point in time is fixed and before it locks any
   * relation.
   */
  default void beforeRelationLocks() {}

  /** Called during a delete, after it has found no reader and before it drops any relation. */
  default void beforeDrop() {}

  /** Called in the snapshot's transaction before each page is fetched. */
  default void beforeFetch(Session session) throws SQLException {}

  /** Called after each page is fetched. */
  default void afterFetch() {}
}
