package io.stillpoint.tck.storage;

import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.tck.snapshot.ContractAssertions;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Commits as the kit makes them: every failure has to come through the stage, in time. */
public final class Commits {
  private static final Duration LATE = Duration.ofSeconds(1);

  private Commits() {}

  /** Begins a commit; fails if anything is thrown instead of told by the stage. */
  public static CompletableFuture<CommitOutcome> begin(
      StorageEngine storage, Batch batch, Deadline deadline) {
    try {
      return storage.commit(batch, deadline).toCompletableFuture();
    } catch (RuntimeException e) {
      throw ContractAssertions.broken(
          "DDB-12/through-the-stage",
          "a commit's failure comes through its stage",
          e + " thrown",
          e);
    }
  }

  /**
   * Waits for a commit's end.
   *
   * @throws RuntimeException what the stage failed with
   */
  public static CommitOutcome end(CompletableFuture<CommitOutcome> commit, Deadline deadline) {
    try {
      return commit.get(
          Math.max(0, deadline.remainingNanos()) + LATE.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      throw ContractAssertions.broken(
          "DDB-12/by-the-deadline",
          "a commit's stage completes soon after its deadline",
          "not completed " + LATE.toMillis() + " ms after it",
          e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted while a commit was awaited", e);
    } catch (ExecutionException e) {
      Throwable cause =
          e.getCause() instanceof CompletionException wrapped ? wrapped.getCause() : e.getCause();
      if (cause instanceof RuntimeException failure) {
        throw failure;
      }
      throw new AssertionError("a commit's stage failed with what is no storage error", cause);
    }
  }

  /** Commits and waits for the outcome. */
  public static CommitOutcome commit(StorageEngine storage, Batch batch, Deadline deadline) {
    return end(begin(storage, batch, deadline), deadline);
  }
}
