package io.stillpoint.engine.backend.guard;

import io.stillpoint.api.storage.Deadline;

/**
 * A backend call in flight. The watchdog cancels an overdue call by interrupting its thread or
 * failing its stage. Thread safe.
 */
final class RunningCall {
  private final String operation;
  private final Deadline deadline;
  private final Thread thread;
  private final Runnable onCancel;
  private boolean completed;
  private boolean canceled;

  /**
   * Creates a blocking or an asynchronous call.
   *
   * @param thread the calling thread, or null if the call is asynchronous
   * @param onCancel fails the caller's future; null if the call is blocking
   */
  RunningCall(String operation, Deadline deadline, Thread thread, Runnable onCancel) {
    this.operation = operation;
    this.deadline = deadline;
    this.thread = thread;
    this.onCancel = onCancel;
  }

  String operation() {
    return operation;
  }

  /** Returns whether the call was canceled, in which case it has already been reported. */
  synchronized boolean wasCanceled() {
    return canceled;
  }

  /** Marks the call as complete. A blocking call must do this on its own thread. */
  synchronized void complete() {
    completed = true;
    if (canceled && thread != null) {
      // Clear the interrupt so that it does not affect the thread's next task.
      boolean unused = Thread.interrupted();
    }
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
