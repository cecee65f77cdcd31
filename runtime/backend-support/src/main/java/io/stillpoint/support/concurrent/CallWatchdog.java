package io.stillpoint.support.concurrent;

import io.stillpoint.api.storage.Deadline;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Enforces deadlines and aborts on calls into a blocking database driver.
 *
 * <p>At a call's deadline the watchdog <em>cancels</em> it, which asks the database to stop the
 * operation. If the call is still running after {@link #GRACE_PERIOD}, the watchdog <em>kills</em>
 * it, which closes its connection and leaves its outcome unknown. Thread-safe.
 */
public final class CallWatchdog implements AutoCloseable {
  /** The time between canceling a call and killing it. */
  public static final Duration GRACE_PERIOD = Duration.ofMillis(400);

  private static final int CANCEL_THREADS = 4;

  /** A driver operation that stops a call. It runs on a watchdog thread and may block briefly. */
  @FunctionalInterface
  public interface DriverAction {
    void run() throws Exception;
  }

  private final String threadName;
  private final Set<Call> calls = ConcurrentHashMap.newKeySet();
  private final ScheduledExecutorService scheduler;
  private final ThreadPoolExecutor cancelExecutor;
  private volatile boolean aborted;

  /** Creates a watchdog whose thread names start with {@code threadName}. The caller closes it. */
  public CallWatchdog(String threadName) {
    this.threadName = threadName;
    scheduler = Threads.scheduler(threadName, 1);
    // Scheduling the earliest task wakes the scheduler's thread. This task is earlier than most
    // deadlines, which saves each call a context switch.
    var _ = scheduler.scheduleWithFixedDelay(() -> {}, 1, 1, TimeUnit.SECONDS);
    cancelExecutor =
        new ThreadPoolExecutor(
            CANCEL_THREADS,
            CANCEL_THREADS,
            10,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Threads.factory(threadName + "-cancel"));
    cancelExecutor.allowCoreThreadTimeOut(true);
  }

  /**
   * Starts watching a call. The caller must {@linkplain Call#end end} it before reusing its
   * connection.
   *
   * @param cancel asks the database to stop the running operation; if it throws, the call is killed
   * @param kill closes the call's connection; may run more than once, and its exceptions are
   *     ignored
   */
  public Call watch(Deadline deadline, DriverAction cancel, DriverAction kill) {
    Call call = new Call(cancel, kill);
    calls.add(call);
    if (aborted) {
      call.kill();
    }
    call.setTimer(
        scheduler.schedule(call::expire, deadline.remainingNanos(), TimeUnit.NANOSECONDS));
    return call;
  }

  /** Kills all current and future calls. Does not block. */
  public void abort() {
    aborted = true;
    calls.forEach(Call::kill);
  }

  /** Stops the watchdog's threads. Call {@link #abort} first. */
  @Override
  public void close() {
    scheduler.shutdownNow();
    cancelExecutor.shutdownNow();
  }

  /** One watched use of a connection. */
  public final class Call {
    private final DriverAction cancelAction;
    private final DriverAction killAction;
    private @Nullable Future<?> timer;
    private boolean committing;
    private boolean deadlineCleared;
    private volatile boolean ended;
    private volatile boolean canceled;
    private volatile boolean killed;

    private Call(DriverAction cancelAction, DriverAction killAction) {
      this.cancelAction = cancelAction;
      this.killAction = killAction;
    }

    private synchronized void setTimer(Future<?> newTimer) {
      timer = newTimer;
      if (deadlineCleared) {
        timer.cancel(false);
      }
    }

    /** Runs on the scheduler's only thread, so it hands off the round trip to the database. */
    private void expire() {
      cancelExecutor.execute(this::cancel);
      setTimer(killAfter(GRACE_PERIOD, () -> {}));
    }

    /**
     * Holds the monitor to delay {@link #end}: a late request could cancel the connection's next
     * call.
     */
    private synchronized void cancel() {
      if (!deadlineCleared && !committing) {
        canceled = true;
        try {
          cancelAction.run();
        } catch (Exception e) {
          kill();
        }
      }
    }

    /**
     * Disables cancellation, which could misreport the outcome of a commit. The call can still be
     * killed.
     */
    public synchronized void beginCommit() {
      committing = true;
    }

    /** Closes the call's connection asynchronously, unless the call has ended. */
    public void kill() {
      if (!ended) {
        killed = true;
        // Use a new thread: closing a TLS socket blocks while another thread is writing to it.
        Threads.start(threadName + "-kill", this::closeConnection);
      }
    }

    private void closeConnection() {
      try {
        killAction.run();
      } catch (Exception e) {
        // The connection is already closed.
      }
    }

    /**
     * Schedules a kill that is independent of the deadline, to limit the duration of one operation.
     *
     * @param onTimeout runs just before the kill and must not block
     * @return the timer, which the caller must cancel when the operation finishes
     */
    public Future<?> killAfter(Duration timeout, Runnable onTimeout) {
      try {
        return scheduler.schedule(
            () -> {
              onTimeout.run();
              kill();
            },
            timeout.toMillis(),
            TimeUnit.MILLISECONDS);
      } catch (RejectedExecutionException e) {
        // The watchdog is closed, so the call has already been aborted.
        return CompletableFuture.completedFuture(null);
      }
    }

    /** Returns whether the database was asked to cancel the call. */
    public boolean isCanceled() {
      return canceled;
    }

    /** Returns whether the call was killed, in which case its connection must not be reused. */
    public boolean isKilled() {
      return killed;
    }

    /** Lets the call run past its deadline. An abort still kills it. */
    public synchronized void clearDeadline() {
      deadlineCleared = true;
      Objects.requireNonNull(timer).cancel(false);
    }

    /** Stops watching the call, after waiting for any cancel request in flight. */
    public synchronized void end() {
      ended = true;
      clearDeadline();
      calls.remove(this);
    }
  }
}
