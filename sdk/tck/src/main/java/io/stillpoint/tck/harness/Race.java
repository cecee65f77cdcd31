package io.stillpoint.tck.harness;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;

/** Runs tasks concurrently, starting them together from a barrier. */
public final class Race {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private Race() {}

  /**
   * Runs each task on its own thread and returns the results in task order.
   *
   * @throws Exception if a task fails or does not finish within a minute
   */
  public static <T> List<T> run(List<Callable<T>> callers) throws Exception {
    CyclicBarrier barrier = new CyclicBarrier(callers.size());
    ExecutorService pool = Executors.newFixedThreadPool(callers.size());
    try {
      List<Future<T>> futures = new ArrayList<>();
      for (Callable<T> caller : callers) {
        futures.add(
            pool.submit(() -> {
              barrier.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
              return caller.call();
            }));
      }
      List<T> results = new ArrayList<>();
      for (Future<T> future : futures) {
        results.add(future.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
      }
      return results;
    } catch (ExecutionException e) {
      if (e.getCause() instanceof AssertionError failure) {
        throw failure;
      }
      throw e;
    } finally {
      pool.shutdownNow();
    }
  }

  /** Runs the given number of tasks, creating each from its index. */
  public static <T> List<T> run(int callers, IntFunction<Callable<T>> caller) throws Exception {
    List<Callable<T>> all = new ArrayList<>();
    for (int i = 0; i < callers; i++) {
      all.add(caller.apply(i));
    }
    return run(all);
  }

  /** Runs the tasks, and counts a unit of work if two of them were in progress at once. */
  static <T> List<T> runCounted(
      Work work, String unit, int callers, IntFunction<Callable<T>> caller) throws Exception {
    AtomicInteger inProgress = new AtomicInteger();
    AtomicBoolean overlapped = new AtomicBoolean();
    List<T> results =
        run(
            callers,
            index -> {
              Callable<T> task = caller.apply(index);
              return () -> {
                if (inProgress.incrementAndGet() > 1) {
                  overlapped.set(true);
                }
                T result = task.call();
                inProgress.decrementAndGet();
                return result;
              };
            });
    work.count(unit, overlapped.get());
    return results;
  }
}
