package io.stillpoint.engine.admin;

import io.stillpoint.support.concurrent.Threads;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Runs a task on its own thread so that interrupting the caller does not cancel it. Closing a shell
 * interrupts the running command, but operations such as an export must still complete.
 */
public final class DetachedTask {
  private static final long PROGRESS_INTERVAL_MILLIS = 500;

  private DetachedTask() {}

  /** Runs the task on a thread with the given name and waits uninterruptibly for its result. */
  public static <T> T run(String name, Supplier<T> work) {
    return run(name, work, () -> {});
  }

  /**
   * Runs the task and reports progress while waiting uninterruptibly for its result.
   *
   * @param reportProgress called twice a second on the calling thread; if it blocks, the task still
   *     proceeds
   */
  public static <T> T run(String name, Supplier<T> work, Runnable reportProgress) {
    FutureTask<T> task = new FutureTask<>(work::get);
    Threads.start(name, task);
    while (true) {
      try {
        return task.get(PROGRESS_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
      } catch (TimeoutException e) {
        reportProgress.run();
      } catch (InterruptedException e) {
        // The shell closed; keep waiting. A server shutdown fails the task, which ends the wait.
      } catch (ExecutionException e) {
        throw e.getCause() instanceof RuntimeException unchecked
            ? unchecked
            : new IllegalStateException(e.getCause());
      }
    }
  }
}
