package io.stillpoint.engine.backend.probe;

import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TableInUseException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.admin.CompatibilityResult;
import io.stillpoint.support.concurrent.Backoff;
import io.stillpoint.support.concurrent.Failures;
import io.stillpoint.support.concurrent.Retry;
import io.stillpoint.support.concurrent.Threads;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Runs probes side by side, so that a distant database costs few round trips, and judges their
 * failures. They run on their own threads, because a defective backend may ignore its deadline.
 *
 * @param databaseWorks whether the database is known to allow these calls. If not, an error may
 *     only mean that it is full or read-only
 */
record ProbeRunner(int threads, boolean databaseWorks, Deadline deadline) {
  /** Another server may create or seal a table at the same time. */
  private static final Retry RETRY =
      Retry.on(StorageException.class)
          .atMost(3)
          .withBackoff(new Backoff(Duration.ofMillis(20), Duration.ofMillis(100)));

  /** Returns the worst result, by the deadline. */
  CompatibilityResult run(List<Probe> probes) {
    ExecutorService pool =
        Executors.newFixedThreadPool(threads, Threads.numberedFactory("stillpoint-probe"));
    try {
      Map<Probe, Future<?>> running = new LinkedHashMap<>();
      probes.forEach(
          probe -> running.put(probe, pool.submit(() -> RETRY.run(deadline, probe.body()))));
      return running.entrySet().stream()
          .map(each -> await(each.getKey(), each.getValue()))
          .reduce(CompatibilityResult.passed(), CompatibilityResult::and);
    } finally {
      pool.shutdownNow();
    }
  }

  private CompatibilityResult await(Probe probe, Future<?> running) {
    try {
      running.get(deadline.remainingNanos(), TimeUnit.NANOSECONDS);
      return CompatibilityResult.passed();
    } catch (ExecutionException e) {
      Throwable failure = Failures.cause(e);
      String reason =
          describe(
              probe,
              failure instanceof WrongAnswerException
                  ? Failures.message(failure)
                  : "a call failed with "
                      + failure.getClass().getSimpleName()
                      + ": "
                      + Failures.message(failure));
      return isDefect(failure)
          ? new CompatibilityResult.Failed(reason)
          : new CompatibilityResult.Incomplete(reason);
    } catch (TimeoutException e) {
      return new CompatibilityResult.Incomplete(
          describe(probe, "the backend did not answer in time"));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new CompatibilityResult.Incomplete(describe(probe, "the check was interrupted"));
    }
  }

  private boolean isDefect(Throwable failure) {
    if (failure instanceof TransientException
        || failure instanceof OutcomeUnknownException
        || failure instanceof TableInUseException
        || failure instanceof OutOfMemoryError) {
      return false;
    }
    return databaseWorks || !(failure instanceof StorageException);
  }

  private static String describe(Probe probe, String what) {
    return "in the test of " + probe.name() + ", " + what + (what.endsWith(".") ? "" : ".");
  }
}
