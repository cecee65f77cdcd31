package io.stillpoint.cassandra.commit;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.cassandra.catalog.TablePool;
import io.stillpoint.cassandra.cql.Cql;
import io.stillpoint.cassandra.cql.CqlErrors;
import io.stillpoint.cassandra.cql.Database;
import io.stillpoint.cassandra.cql.Request;
import io.stillpoint.cassandra.layout.DeletionMarkers;
import io.stillpoint.cassandra.layout.Partition;
import io.stillpoint.cassandra.layout.RowKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Commits rows without derived entries by one lightweight transaction, and no locks. Thread-safe.
 *
 * <p>The writer first <em>announces</em> the write in its commit row. The fence thus knows which
 * partitions can still change, and <em>revokes</em> the write there: it stores a mark that fails
 * the write's condition. A write that is applied leaves a <em>receipt</em>, from which a writer
 * without a reply learns the outcome. Marks and receipts are static cells, so they outlive the
 * rows.
 */
final class DirectWrites {
  private static final String UPDATE = "UPDATE %s USING TTL " + DeletionMarkers.TTL_SECONDS;
  private static final Cql WRITE_RECEIPT =
      Cql.lwt("direct", UPDATE + " SET receipts[?] = ? WHERE k = ? IF revoked[?] = null");

  /**
   * Is refused only if the write has been applied. The condition on the lock always holds. Without
   * it Cassandra would look for the partition's first live row, past any number of tombstones.
   */
  private static final Cql REVOKE =
      Cql.lwt(
          "revoke",
          UPDATE
              + " SET revoked[?] = true"
              + RowKey.WHERE
              + " IF receipts[?] != ? AND lock != 0x00");

  private final Database database;
  private final Decider decider;
  private final TablePool pool;

  /**
   * Each write replaces the partition's previous receipt with this key. The key changes when a
   * write stays in doubt, because that write could arrive late and replace a newer receipt.
   */
  private volatile Bytes receiptKey = newReceiptKey();

  DirectWrites(Database database, Decider decider, TablePool pool) {
    this.database = database;
    this.decider = decider;
    this.pool = pool;
  }

  /**
   * Completes the writes that it applies. It applies none if a row is locked, an expectation fails
   * or the write is revoked. The caller must keep this server's other writes off the partition.
   *
   * @return false if the write could not be announced, as when the attempt's epoch has ended
   * @throws TransientException if no write was applied and none will be
   * @throws OutcomeUnknownException if they may have been
   */
  boolean tryCommit(BatchId attempt, List<RowWrite> group, Deadline deadline) {
    Announcement announcement = new Announcement(attempt, group.get(0).intent().row(), receiptKey);
    if (!decider.announce(announcement, deadline)) {
      return false;
    }
    List<RowWrite> claimed = new ArrayList<>();
    for (RowWrite write : group) {
      if (write.batch().claim()) {
        claimed.add(write);
      }
    }
    boolean applied = !claimed.isEmpty() && send(announcement, claimed, deadline);
    // After an unknown outcome the announcement stays listed, until recovery has revoked it.
    decider.finished(attempt);
    if (applied) {
      claimed.forEach(write -> write.batch().complete(Map.of()));
    }
    return true;
  }

  /** Returns whether the writes were applied. If not, they never will be. */
  private boolean send(Announcement announcement, List<RowWrite> writes, Deadline deadline) {
    List<Request> parts = new ArrayList<>(List.of(receiptRequest(announcement)));
    writes.forEach(write -> parts.add(write.directRequest()));
    try {
      return database.execute(Request.batch(parts), deadline).wasApplied();
    } catch (TransientException e) {
      // Cassandra rejects an invalid statement before it executes any part.
      return !CqlErrors.isInvalid(e) && resolve(announcement, Attempt.withGracePeriod(deadline));
    }
  }

  /** Revokes a write that got no reply, and returns whether it had been applied before. */
  private boolean resolve(Announcement announcement, Deadline deadline) {
    try {
      return !database
          .retrying(deadline, () -> database.execute(revokeRequest(announcement), deadline))
          .wasApplied();
    } catch (TransientException e) {
      receiptKey = newReceiptKey();
      throw new OutcomeUnknownException("The write may have been committed. " + e.getMessage(), e);
    }
  }

  /** Returns once each write either is visible to consistent reads or can never be applied. */
  void revoke(List<Announcement> announcements, Deadline deadline) {
    try {
      revokeAll(announcements, deadline);
    } catch (TransientException e) {
      if (!CqlErrors.isInvalid(e)) {
        throw e;
      }
      // A write can stay listed after the CQL table of a deleted table was dropped.
      revokeAll(
          announcements.stream()
              .filter(each -> !pool.isRetired(each.row().partition().cqlTable(), deadline))
              .toList(),
          deadline);
    }
  }

  private void revokeAll(List<Announcement> announcements, Deadline deadline) {
    List<Request> requests = announcements.stream().map(DirectWrites::revokeRequest).toList();
    database.retrying(deadline, () -> database.executeAll(requests, deadline));
  }

  private static Bytes newReceiptKey() {
    return WriteId.fresh().bytes();
  }

  private static Request receiptRequest(Announcement announcement) {
    Partition partition = announcement.row().partition();
    return WRITE_RECEIPT.on(
        partition.cqlTable(),
        announcement.receiptKey(),
        announcement.attempt().encode(),
        partition.key(),
        announcement.attempt().encode());
  }

  private static Request revokeRequest(Announcement announcement) {
    return announcement
        .row()
        .bind(
            REVOKE,
            List.of(announcement.attempt().encode()),
            List.of(announcement.receiptKey(), announcement.attempt().encode()));
  }
}
