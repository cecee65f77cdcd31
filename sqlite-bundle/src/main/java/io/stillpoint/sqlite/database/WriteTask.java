package io.stillpoint.sqlite.database;

import io.stillpoint.api.storage.Deadline;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Tracks one write operation from the writer's queue to its outcome. The first outcome set wins.
 */
final class WriteTask<T> {
  private enum State {
    QUEUED,
    STARTED,
    CANCELED
  }

  private final Writer.Operation<T> operation;
  private final Deadline deadline;
  private final AtomicReference<State> state = new AtomicReference<>(State.QUEUED);
  private final CompletableFuture<WriteOutcome<T>> outcome = new CompletableFuture<>();

  /** Replaced once the operation has run, by the outcome that it has if its group commits. */
  private WriteOutcome<T> ifCommitted = new WriteOutcome.NotApplied<>("the write did not run");

  WriteTask(Writer.Operation<T> operation, Deadline deadline) {
    this.operation = operation;
    this.deadline = deadline;
  }

  /** Marks the task as started. Returns false if it was canceled or its deadline has passed. */
  boolean start() {
    if (deadline.hasPassed()) {
      markNotApplied("the deadline passed before the write started");
      state.compareAndSet(State.QUEUED, State.CANCELED);
      return false;
    }
    return state.compareAndSet(State.QUEUED, State.STARTED);
  }

  boolean isSingleStatement() {
    return operation.isSingleStatement();
  }

  long bytes() {
    return operation.bytes();
  }

  void run(Connection connection) throws SQLException {
    ifCommitted = new WriteOutcome.Committed<>(operation.apply(connection));
  }

  void markCommitted() {
    outcome.complete(ifCommitted);
  }

  void markNotApplied(String reason) {
    outcome.complete(new WriteOutcome.NotApplied<>(reason));
  }

  void markUnknown(String reason) {
    outcome.complete(new WriteOutcome.Unknown<>(reason));
  }

  void markFailed(Exception cause) {
    outcome.complete(new WriteOutcome.Failed<>(cause));
  }

  /** Returns the outcome. Dependent actions run on the thread that completes it. */
  CompletionStage<WriteOutcome<T>> outcome() {
    return outcome.minimalCompletionStage();
  }

  /** Completes an expired task: as not applied if it is still queued, otherwise as unknown. */
  void expire() {
    if (!deadline.hasPassed() || outcome.isDone()) {
      return;
    }
    if (state.compareAndSet(State.QUEUED, State.CANCELED)) {
      markNotApplied("the write timed out in the queue");
    } else {
      markUnknown("the commit was still in progress at the deadline");
    }
  }

  /** Completes the task now: as not applied if it is still queued, otherwise as unknown. */
  void abandon(String reason) {
    if (state.compareAndSet(State.QUEUED, State.CANCELED)) {
      markNotApplied(reason);
    } else {
      markUnknown(reason);
    }
  }

  /** Waits for the outcome, at most until the deadline. */
  WriteOutcome<T> await() {
    try {
      return outcome.get(Math.max(0, deadline.remainingNanos()), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      expire();
      return outcome.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return state.compareAndSet(State.QUEUED, State.CANCELED)
          ? new WriteOutcome.NotApplied<>("the calling thread was interrupted")
          : new WriteOutcome.Unknown<>("the calling thread was interrupted during the commit");
    } catch (ExecutionException e) {
      throw new IllegalStateException("A write outcome must never complete exceptionally", e);
    }
  }
}
