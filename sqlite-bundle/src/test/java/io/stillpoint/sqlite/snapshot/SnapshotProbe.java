package io.stillpoint.sqlite.snapshot;

import io.stillpoint.sqlite.database.Connection;
import java.sql.SQLException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

/** Counts an instance's snapshot fetches and lets a test intervene at fixed points. */
final class SnapshotProbe implements StepListener {
  final AtomicInteger fetches = new AtomicInteger();
  volatile Runnable afterDefinition = () -> {};
  volatile Runnable beforeItems = () -> {};

  /** If set, a fetch counts it down and then runs until interrupted. */
  volatile CountDownLatch blocked;

  private volatile int pageEntries;

  SnapshotProbe withPageEntries(int entries) {
    pageEntries = entries;
    return this;
  }

  @Override
  public int pageEntries() {
    return pageEntries;
  }

  @Override
  public void afterDefinitionRead() {
    afterDefinition.run();
  }

  @Override
  public void beforeItems() {
    beforeItems.run();
  }

  @Override
  public void beforeFetch(Connection connection) throws SQLException {
    fetches.incrementAndGet();
    CountDownLatch latch = blocked;
    if (latch != null) {
      latch.countDown();
      connection.queryLong(
          "WITH RECURSIVE forever(x) AS (SELECT 1 UNION ALL SELECT x + 1 FROM forever)"
              + " SELECT count(*) FROM forever");
    }
  }
}
