package io.stillpoint.tck.harness;

import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Commits batches for tests, asserting that the backend reports every result through the returned
 * stage and on time.
 */
public final class Commits {
  private static final Duration GRACE_PERIOD = Duration.ofSeconds(1);

  private Commits() {}

  /** Starts a commit. Fails the test if the backend throws synchronously. */
  public static CompletableFuture<CommitOutcome> begin(
      StorageEngine storage, Batch batch, Deadline deadline) {
    try {
      return storage.commit(batch, deadline).toCompletableFuture();
    } catch (RuntimeException e) {
      throw ContractAssertions.violation(
          "DDB-12/through-the-stage",
          "a commit reports failure through its stage",
          e + " thrown",
          e);
    }
  }

  /**
   * Waits for the outcome of a commit.
   *
   * @throws RuntimeException the exception that the stage completed with
   */
  public static CommitOutcome await(CompletableFuture<CommitOutcome> commit, Deadline deadline) {
    try {
      return commit.get(
          Math.max(0, deadline.remainingNanos()) + Contracts.timeLimit(GRACE_PERIOD).toNanos(),
          TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      throw ContractAssertions.violation(
          "DDB-12/by-the-deadline",
          "a commit's stage completes soon after its deadline",
          "not completed " + GRACE_PERIOD.toMillis() + " ms after it",
          e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted while waiting for a commit", e);
    } catch (ExecutionException e) {
      Throwable cause =
          e.getCause() instanceof CompletionException wrapped ? wrapped.getCause() : e.getCause();
      if (cause instanceof RuntimeException failure) {
        throw failure;
      }
      throw new AssertionError(
          "a commit failed with something other than a StorageException", cause);
    }
  }

  /** Commits and waits for the outcome. */
  public static CommitOutcome commit(StorageEngine storage, Batch batch, Deadline deadline) {
    return await(begin(storage, batch, deadline), deadline);
  }
}
