package io.stillpoint.sqlite.snapshot;

import io.stillpoint.sqlite.database.Connection;
import io.stillpoint.support.snapshot.SnapshotListener;
import java.sql.SQLException;

/** Lets tests pause, count or fail the steps of one instance's snapshots (SNAP-9). */
public interface StepListener extends SnapshotListener {
  /** The listener used in production. */
  StepListener NONE = new StepListener() {};

  /** Runs on the snapshot's connection before each page is fetched. */
  default void beforeFetch(Connection connection) throws SQLException {}

  /** Runs after each page is fetched. */
  default void afterFetch() {}
}
