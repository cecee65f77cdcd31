package io.stillpoint.engine.item.write;

import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.protocol.error.InstanceFailure;
import io.stillpoint.protocol.error.Throwables;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Commits batches with a bounded wait, even if the backend ignores its deadline. */
public final class Commits {
  /** How long past the deadline to wait for the backend's own outcome. */
  private static final Duration GRACE = Duration.ofSeconds(1);

  private static final CommitOutcome TIMED_OUT =
      new CommitOutcome.Unknown("The backend did not complete the commit by its deadline");

  private Commits() {}

  /**
   * Commits a batch and waits for the outcome. A timeout or interrupt yields an unknown outcome.
   *
   * @throws StorageException if {@link StorageEngine#commit} fails
   */
  public static CommitOutcome commit(StorageEngine storage, Batch batch, Deadline deadline) {
    try {
      return storage
          .commit(batch, deadline)
          .toCompletableFuture()
          .get(Math.max(0, deadline.remainingNanos()) + GRACE.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      return TIMED_OUT;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new CommitOutcome.Unknown("Interrupted while waiting for the commit");
    } catch (ExecutionException e) {
      throw failure(Throwables.cause(e));
    }
  }

  /** Converts a stale or transient outcome of a commit on an instance to an exception. */
  public static StorageException notApplied(String instance, CommitOutcome outcome) {
    return outcome instanceof CommitOutcome.Stale stale
        ? failure(stale)
        : InstanceFailure.attribute(
            instance, new TransientException(((CommitOutcome.Transient) outcome).reason()));
  }

  /** Converts a stale outcome to an exception. */
  public static StaleRevisionException failure(CommitOutcome.Stale stale) {
    return new StaleRevisionException(
        "The definition of table " + stale.table() + " changed", stale.revision());
  }

  /** Unwraps the failure of a stage as an unchecked exception. Rethrows an {@link Error}. */
  public static RuntimeException failure(Throwable cause) {
    Throwable failure = cause instanceof CompletionException ? cause.getCause() : cause;
    if (failure instanceof Error error) {
      throw error;
    }
    return failure instanceof RuntimeException unchecked
        ? unchecked
        : new InternalException("The backend failed to commit: " + failure, failure);
  }
}
