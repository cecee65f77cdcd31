package io.stillpoint.engine.write;

import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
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
      throw failure(e.getCause());
    }
  }

  /**
   * Commits a batch without waiting. A timeout yields an unknown outcome.
   *
   * @return a future that may complete on a backend thread or the JDK's timer thread; neither may
   *     be blocked
   */
  static CompletableFuture<CommitOutcome> commitAsync(
      StorageEngine storage, Batch batch, Deadline deadline) {
    return storage
        .commit(batch, deadline)
        .toCompletableFuture()
        .copy()
        .completeOnTimeout(
            TIMED_OUT,
            Math.max(0, deadline.remainingNanos()) + GRACE.toNanos(),
            TimeUnit.NANOSECONDS);
  }

  /**
   * Returns whether an entry is confirmed durable. A database may expose a write before its
   * standbys have it, but acknowledges a batch that checks the entry only once they do.
   *
   * @throws StaleRevisionException if a table's revision has changed
   * @throws StorageException if the commit fails
   */
  public static boolean isDurable(
      StorageEngine storage,
      List<TableRevision> tables,
      ReadKey key,
      Entry entry,
      Deadline deadline) {
    Change check = Change.check(key.table(), key.space(), key.key(), Expectation.unchanged(entry));
    Batch batch = new Batch(WriteId.fresh(), tables, List.of(check));
    CommitOutcome outcome = commit(storage, batch, deadline);
    if (outcome instanceof CommitOutcome.Stale stale) {
      throw failure(stale);
    }
    return outcome instanceof CommitOutcome.Applied;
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
