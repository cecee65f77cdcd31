package io.stillpoint.support.embedded;

import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.support.concurrent.BlockingCalls;
import io.stillpoint.support.concurrent.Threads;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs calls on threads of their own, and answers each by its deadline or on {@link #abort}, even
 * if the store hangs. A call that was answered early keeps its locks until the store returns.
 * Thread-safe.
 */
final class Calls {
  static final String STOPPED = "the instance was stopped";

  /** Few, because each may hold values that the engine has not counted against its memory yet. */
  private static final int READERS = 8;

  private final BlockingCalls readers;
  private final BlockingCalls others;
  private final ScheduledExecutorService timer;
  private final Set<Call> pending = ConcurrentHashMap.newKeySet();

  /** Creates the pools. {@code threads} limits the calls other than those of {@link #read}. */
  Calls(String threadName, int threads) {
    readers = new BlockingCalls(threadName + "-read", READERS);
    others = new BlockingCalls(threadName + "-call", threads);
    timer = Threads.elasticScheduler(threadName + "-deadline", 1);
  }

  /** Starts a read, which never queues behind a write. */
  <T> CompletableFuture<T> read(Deadline deadline, Function<Call, T> work) {
    return start(readers, deadline, work);
  }

  /** Starts a call that may write or take long. */
  <T> CompletableFuture<T> start(Deadline deadline, Function<Call, T> work) {
    return start(others, deadline, work);
  }

  private <T> CompletableFuture<T> start(
      BlockingCalls pool, Deadline deadline, Function<Call, T> work) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Call call = new Call(deadline, result);
    pending.add(call);
    try {
      Future<?> expiry =
          timer.schedule(
              () -> call.cancel(Call.EXPIRED), deadline.remainingNanos(), TimeUnit.NANOSECONDS);
      pool.submit(deadline, () -> work.apply(call))
          .whenComplete((value, failure) -> {
            pending.remove(call);
            expiry.cancel(false);
            if (failure == null) {
              result.complete(value);
            } else {
              result.completeExceptionally(
                  failure instanceof StorageException
                      ? failure
                      : new InternalException("The call failed (" + failure + ").", failure));
            }
          });
    } catch (RejectedExecutionException e) {
      pending.remove(call);
      call.cancel(STOPPED);
    }
    return result;
  }

  /** Like {@link #start}, but waits. An interrupt must not report a running write as failed. */
  <T> T run(Deadline deadline, Function<Call, T> work) {
    try {
      return start(deadline, work).join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof StorageException failure ? failure : e;
    }
  }

  /** Fails the pending and all later calls. Does not block. */
  void abort() {
    timer.shutdown();
    readers.close();
    others.close();
    pending.forEach(call -> call.cancel(STOPPED));
  }

  /** One call. It is canceled as transient until it begins to write, and as unknown afterward. */
  static final class Call {
    private static final String EXPIRED = "the deadline passed";

    private final Deadline deadline;
    private final CompletableFuture<?> result;
    private volatile @Nullable String cancelReason;
    private boolean writing;

    private Call(Deadline deadline, CompletableFuture<?> result) {
      this.deadline = deadline;
      this.result = result;
    }

    /** Throws if nobody waits for the answer any longer. */
    void requireActive() {
      String reason = deadline.hasPassed() ? EXPIRED : cancelReason;
      if (reason != null) {
        throw new TransientException(reason);
      }
    }

    /** Waits for an event, and throws if the call is canceled first. */
    void await(CompletableFuture<?> event) {
      CompletableFuture.anyOf(event, result).exceptionally(canceled -> canceled).join();
      requireActive();
    }

    synchronized void beginWrite() {
      requireActive();
      writing = true;
    }

    private void cancel(String reason) {
      StorageException failure;
      synchronized (this) {
        cancelReason = reason;
        failure = writing ? new OutcomeUnknownException(reason) : new TransientException(reason);
      }
      result.completeExceptionally(failure);
    }
  }
}
