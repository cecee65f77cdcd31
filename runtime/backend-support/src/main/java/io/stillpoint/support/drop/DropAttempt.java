package io.stillpoint.support.drop;

import io.stillpoint.api.storage.DeferredDrop;
import java.util.List;

/**
 * The outcome of one attempt to drop a table's data.
 *
 * @param holders the sessions that are using the data; empty if there are none or they are unknown
 */
public record DropAttempt(Result result, List<DeferredDrop.Holder> holders) {
  /** Determines when the poller retries, and whether operators see the table as a deferred drop. */
  public enum Result {
    /** The data has been dropped. */
    DROPPED,
    /** The data is in use. Retried soon and shown to operators. */
    BLOCKED,
    /** It is not yet known whether there is anything to drop. Retried soon but not shown. */
    NOT_READY,
    /**
     * The drop failed for a reason that waiting will not fix. Retried on the next pass and shown.
     */
    FAILED
  }

  /** Nothing remains to be dropped. */
  public static final DropAttempt COMPLETE = new DropAttempt(Result.DROPPED, List.of());

  /** Data remains, for example because another server is dropping it or it is not yet due. */
  public static final DropAttempt INCOMPLETE = new DropAttempt(Result.BLOCKED, List.of());

  /** A change to the table's definition must finish first. */
  public static final DropAttempt NOT_READY = new DropAttempt(Result.NOT_READY, List.of());

  /** Returns whether nothing remains to be dropped. */
  public boolean isComplete() {
    return result == Result.DROPPED;
  }

  boolean shouldRetrySoon() {
    return result == Result.BLOCKED || result == Result.NOT_READY;
  }

  boolean isDeferred() {
    return result == Result.BLOCKED || result == Result.FAILED;
  }
}
