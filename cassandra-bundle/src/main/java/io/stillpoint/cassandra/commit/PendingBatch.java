package io.stillpoint.cassandra.commit;

import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.cassandra.layout.RowKey;
import io.stillpoint.cassandra.layout.StoredRow;
import io.stillpoint.support.concurrent.Stages;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;

/**
 * A batch whose caller waits for its outcome. Thread-safe.
 *
 * <p>A group of batches runs until its latest deadline, so one caller can give up while the others
 * continue. An attempt must therefore {@link #claim} a batch before it commits it. A caller that
 * gives up on an unclaimed batch knows that it will never be applied.
 */
final class PendingBatch {
  final List<TableRevision> tables;
  final List<Intent> intents;
  final Set<RowKey> wanted;
  final Predicate<Map<RowKey, StoredRow>> condition;
  final Deadline deadline;

  private final CompletableFuture<Map<RowKey, StoredRow>> outcome = new CompletableFuture<>();
  private boolean claimed;

  /** Takes the parameters of {@link CommitProtocol#commitIf}. */
  PendingBatch(
      List<TableRevision> tables,
      List<Intent> intents,
      Set<RowKey> wanted,
      Predicate<Map<RowKey, StoredRow>> condition,
      Deadline deadline) {
    this.tables = tables;
    this.intents = intents;
    this.wanted = wanted;
    this.condition = condition;
    this.deadline = deadline;
  }

  /** Returns whether the caller still waits for the outcome. */
  boolean isOpen() {
    return !outcome.isDone();
  }

  /** Returns true if the batch may be committed, and false if its caller has given up. */
  synchronized boolean claim() {
    claimed = isOpen();
    return claimed;
  }

  /** Records that no attempt so far has committed the batch, and none of them will. */
  synchronized void unclaim() {
    claimed = false;
  }

  /** Fails the batch as not applied, unless it is claimed. */
  synchronized void withdraw() {
    if (!claimed) {
      fail(new TransientException("Cassandra did not complete the request in time."));
    }
  }

  /** Reports the rows on which the batch was either committed or rejected. */
  void complete(Map<RowKey, StoredRow> rows) {
    outcome.complete(rows);
  }

  void fail(Throwable cause) {
    outcome.completeExceptionally(cause);
  }

  /** Waits until the deadline, or a little longer if the batch is being committed. */
  Map<RowKey, StoredRow> await() {
    if (!endsBy(deadline)) {
      withdraw();
    }
    if (!endsBy(Attempt.withGracePeriod(deadline))) {
      withdraw();
      fail(
          new OutcomeUnknownException(
              "The write may have been committed. Cassandra did not complete it in time."));
    }
    try {
      return outcome.join();
    } catch (RuntimeException e) {
      throw Stages.unchecked(e);
    }
  }

  private boolean endsBy(Deadline limit) {
    try {
      outcome.get(limit.remainingNanos(), TimeUnit.NANOSECONDS);
      return true;
    } catch (ExecutionException | TimeoutException e) {
      return outcome.isDone();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
