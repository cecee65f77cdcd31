package io.stillpoint.cassandra.commit;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.cassandra.cql.Request;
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

  /** Returns whether one conditional statement can do all that the write asks for. */
  boolean canBeDirect() {
    return intent.kind() != Change.Kind.CHECK && intent.derived().isEmpty() && !wantOld;
  }

  /** Returns the statement that makes the change if the row is unlocked and as expected. */
  Request directRequest() {
    if (expectation instanceof Expectation.WrittenBy expected) {
      // An entry starts with its write ID. The greatest ID has no upper bound.
      Bytes id = expected.writeId().bytes();
      Bytes end = id.prefixEnd();
      return end == null
          ? ifUnlocked(" AND entry >= ?", id)
          : ifUnlocked(" AND entry >= ? AND entry < ?", id, end);
    }
    return ifUnlocked(expectation.equals(Expectation.absent()) ? " AND entry IN (null, 0x)" : "");
  }

  private Request ifUnlocked(String furtherConditions, Bytes... values) {
    return intent.carryOutIf("direct", LockSet.UNLOCKED + furtherConditions, List.of(values));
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
