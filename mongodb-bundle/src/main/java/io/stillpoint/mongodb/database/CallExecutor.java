package io.stillpoint.mongodb.database;

import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.support.concurrent.Threads;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs driver calls on worker threads, and fails them at their deadline or on abort. The driver
 * offers no way to close the socket of a blocked call, so callers must not use it on their own
 * threads.
 *
 * <p>Thread-safe. The engine's concurrency limit bounds the number of workers.
 */
public final class CallExecutor implements Executor, AutoCloseable {
  private static final long EXPIRY_INTERVAL_MILLIS = 100;

  /** The time that workers get to roll back their transactions when the instance closes. */
  private static final long CLOSE_TIMEOUT_MILLIS = 1_000;

  private final String instance;
  private final Set<Call<?>> inFlight = ConcurrentHashMap.newKeySet();
  private final LongAdder failures = new LongAdder();
  private final ExecutorService workers;
  private final ScheduledExecutorService timer;
  private volatile @Nullable TransientException aborted;

  CallExecutor(String instance) {
    this.instance = instance;
    workers =
        Executors.newCachedThreadPool(Threads.numberedFactory("stillpoint-mongodb-" + instance));
    timer = Threads.scheduler("stillpoint-mongodb-deadlines-" + instance, 1);
    Future<?> _ =
        timer.scheduleWithFixedDelay(
            this::expireOverdue,
            EXPIRY_INTERVAL_MILLIS,
            EXPIRY_INTERVAL_MILLIS,
            TimeUnit.MILLISECONDS);
  }

  /** Creates a call whose work the caller schedules. The call may already have failed. */
  public <T> Call<T> register(Deadline deadline) {
    Call<T> call = new Call<>(instance, deadline);
    inFlight.add(call);
    call.stage()
        .whenComplete((value, error) -> {
          inFlight.remove(call);
          if (error instanceof TransientException || error instanceof OutcomeUnknownException) {
            failures.increment();
          }
        });
    if (aborted != null) {
      call.fail(aborted);
    } else if (deadline.hasPassed()) {
      call.expire();
    }
    return call;
  }

  /** Starts work on a worker thread. Does not block. */
  public <T> Call<T> start(Deadline deadline, Function<Call<T>, T> work) {
    return start(register(deadline), work);
  }

  /** Starts the work of a {@linkplain #register registered} call. Does not block. */
  public <T> Call<T> start(Call<T> call, Function<Call<T>, T> work) {
    try {
      execute(() -> perform(call, work));
    } catch (RejectedExecutionException e) {
      call.fail(Objects.requireNonNullElseGet(aborted, () -> unavailable("it is stopping")));
    }
    return call;
  }

  /**
   * Runs work on a worker thread and waits for its result. Throws only {@code StorageException}.
   */
  public <T> T run(Deadline deadline, Function<Call<T>, T> work) {
    return start(deadline, work).await();
  }

  private static <T> void perform(Call<T> call, Function<Call<T>, T> work) {
    try {
      if (!call.hasFailed()) {
        call.complete(work.apply(call));
      }
    } catch (RuntimeException | Error e) {
      call.fail(e);
    }
  }

  @Override
  public void execute(Runnable task) {
    workers.execute(task);
  }

  private void expireOverdue() {
    inFlight.stream().filter(call -> call.deadline().hasPassed()).forEach(Call::expire);
  }

  /** Returns how many calls have failed transiently or with an unknown outcome. */
  long failures() {
    return failures.sum();
  }

  boolean isAborted() {
    return aborted != null;
  }

  /** Fails all current and future calls. Does not block. */
  public void abort(String reason) {
    TransientException failure = unavailable(reason);
    aborted = failure;
    inFlight.forEach(call -> call.fail(failure));
  }

  private TransientException unavailable(String reason) {
    return new TransientException("Instance '" + instance + "' is unavailable: " + reason);
  }

  @Override
  public void close() {
    abort("its connections were closed");
    timer.shutdownNow();
    workers.shutdown();
    try {
      workers.awaitTermination(CLOSE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    workers.shutdownNow();
  }
}
