package io.stillpoint.support.drop;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.TableId;
import java.util.List;

/**
 * A backend's durable list of data that is waiting to be dropped. The pollers of several servers
 * may use the same list concurrently. The poller logs any runtime exception and retries.
 */
public interface DropQueue {
  /**
   * A table with work pending.
   *
   * @param dueMillis the milliseconds until the earliest work is due; negative by the time that it
   *     is overdue
   */
  record PendingDrop(TableId table, long dueMillis) {}

  /** Returns each table with work pending, whether or not it is due. */
  List<PendingDrop> pendingDrops(Deadline deadline);

  /**
   * Drops the table's data that is due, and removes a DELETING table once all its data has been
   * dropped. Must be idempotent, and must report data that is in use instead of waiting for its
   * readers.
   */
  DropAttempt tryDrop(TableId table, Deadline deadline);
}
