package io.stillpoint.cassandra.commit;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.support.concurrent.Lookups;
import io.stillpoint.support.concurrent.RequestBatcher;
import java.util.List;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;

/**
 * A batch of one row, with any derived entries. It can share an attempt with the writes to other
 * rows of its partition.
 */
record RowWrite(Intent intent, Expectation expectation, boolean wantOld, PendingBatch batch)
    implements RequestBatcher.Request {
  static RowWrite of(
      List<TableRevision> tables,
      Intent intent,
      Expectation expectation,
      boolean wantOld,
      Deadline deadline) {
    boolean blind = expectation.equals(Expectation.any());
    PendingBatch batch =
        new PendingBatch(
            tables,
            List.of(intent),
            blind && !wantOld ? Set.of() : Set.of(intent.row()),
            rows -> blind || expectation.isMetBy(Lookups.require(rows, intent.row()).entry()),
            deadline);
    return new RowWrite(intent, expectation, wantOld, batch);
  }

  /** Includes the revisions, so that a stale write cannot fail a current one. */
  @Override
  public Object groupKey() {
    return List.of(intent.row().partition(), batch.tables);
  }

  @Override
  public Object conflictKey() {
    return intent.row();
  }

  @Override
  public long bytes() {
    return intent.bytes();
  }

  @Override
  public Deadline deadline() {
    return batch.deadline;
  }

  @Override
  public void expire() {
    batch.withdraw();
  }

  @Override
  public void fail(Throwable cause) {
    if (cause instanceof RejectedExecutionException) {
      // The instance was stopped before the group could start.
      batch.withdraw();
    }
    batch.fail(cause);
  }
}
