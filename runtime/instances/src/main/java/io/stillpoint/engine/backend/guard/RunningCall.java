package io.stillpoint.engine.backend.guard;

import io.stillpoint.api.storage.Deadline;
import org.jspecify.annotations.Nullable;

/**
 * A backend call in flight. The watchdog cancels an overdue call by interrupting its thread or
 * failing its stage. Thread safe.
 */
final class RunningCall {
  private final String operation;
  private final Deadline deadline;
  private final CallCounters counters;
  private final @Nullable Runnable onCancel;
  private final long startNanos = System.nanoTime();
  private @Nullable Thread thread;
  private boolean completed;
  private boolean canceled;
  private boolean counted;

  /**
   * Creates a blocking or an asynchronous call.
   *
   * @param onCancel completes the caller's future; null if the call is blocking
   */
  RunningCall(
      String operation, Deadline deadline, CallCounters counters, @Nullable Runnable onCancel) {
    this.counters = counters;
    this.operation = operation;
    this.deadline = deadline;
    this.onCancel = onCancel;
  }

  String operation() {
    return operation;
  }

  /** Returns whether the call was canceled, in which case it has already been reported. */
  synchronized boolean wasCanceled() {
    return canceled;
  }

  /** Counts the call, unless it has an outcome already. */
  synchronized void count(CallOutcome outcome) {
    if (!counted) {
      counted = true;
      counters.count(operation, outcome);
      if (outcome == CallOutcome.ANSWERED) {
        counters.time(operation, System.nanoTime() - startNanos);
      }
    }
  }

  /** Marks the call as complete. A blocking call must do this on its own thread. */
  synchronized void complete() {
    completed = true;
    detachThread();
  }

  /** Records that the current thread is entering the backend. */
  synchronized void attachThread() {
    thread = Thread.currentThread();
  }

  /** Records that the calling thread has left the backend. Must be called on that thread. */
  synchronized void detachThread() {
    if (canceled && thread != null) {
      // Clear the interrupt so that it does not affect the thread's next task.
      var _ = Thread.interrupted();
    }
    thread = null;
  }

  /**
   * Completes the caller's stage if the call has overrun its deadline by the given time. Returns
   * whether a stage is still pending.
   */
  boolean timeOutIfLate(long lateNanos) {
    if (onCancel != null && deadline.remainingNanos() <= -lateNanos) {
      count(CallOutcome.UNANSWERED);
      onCancel.run();
      return false;
    }
    return onCancel != null;
  }

  /**
   * Cancels the call if it has overrun its deadline by the grace period. Returns true only once.
   */
  boolean cancelIfOverdue(long graceNanos) {
    synchronized (this) {
      if (completed || canceled || deadline.remainingNanos() > -graceNanos) {
        return false;
      }
      canceled = true;
      count(CallOutcome.UNANSWERED);
      if (thread != null) {
        thread.interrupt();
      }
    }
    if (onCancel != null) {
      onCancel.run();
    }
    return true;
  }
}
