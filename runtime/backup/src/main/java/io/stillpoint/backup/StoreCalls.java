package io.stillpoint.backup;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.engine.time.Scheduler;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Calls a store on behalf of requests, so that a store that hangs cannot hold their threads and
 * bulkhead permits. Thread-safe.
 */
public final class StoreCalls {
  private static final int THREADS = 8;

  private final Scheduler executor;

  StoreCalls(EngineClock clock) {
    executor = new Scheduler(clock, "store-call", THREADS);
  }

  /**
   * Returns the result of a call, or empty if the deadline passes first. The call may then still
   * finish.
   */
  public <T> Optional<T> call(Deadline deadline, Supplier<T> call) {
    Future<T> result = executor.submit(call::get);
    try {
      return Optional.of(result.get(deadline.remainingNanos(), TimeUnit.NANOSECONDS));
    } catch (TimeoutException e) {
      return Optional.empty();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException cause
          ? cause
          : new IllegalStateException(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new TransientException("The server is stopping.", e);
    } finally {
      result.cancel(false);
    }
  }

  void close() {
    executor.close();
  }
}
