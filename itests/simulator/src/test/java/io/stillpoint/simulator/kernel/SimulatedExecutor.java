package io.stillpoint.simulator.kernel;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.Delayed;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * Stands in for every thread pool. It runs each task as a fiber of the process that created it, and
 * as many at a time as the pool has threads. It never rejects a task for lack of threads.
 */
public final class SimulatedExecutor extends ScheduledThreadPoolExecutor {
  private final Kernel kernel = Kernel.current();
  private final SimulatedProcess process = kernel.process();
  private final int threads;
  private final Deque<Runnable> ready = new ArrayDeque<>();
  private final List<Fiber> workers = new ArrayList<>();
  private boolean shutDown;

  /** A delayed task. Nothing asks for its remaining delay. */
  private static final class Timer<T> extends FutureTask<T> implements ScheduledFuture<T> {
    Timer(Callable<T> task) {
      super(task);
    }

    @Override
    public long getDelay(TimeUnit unit) {
      throw new UnsupportedOperationException();
    }

    @Override
    public int compareTo(Delayed other) {
      throw new UnsupportedOperationException();
    }
  }

  SimulatedExecutor(int threads) {
    super(0);
    this.threads = threads;
    // The JDK keeps each live pool in a hash set. Here all hash codes are equal, so the pools of
    // earlier seeds would make each new one slower.
    super.shutdown();
  }

  /** Replaces the constructor of {@code ThreadPoolExecutor} with these parameters. */
  public SimulatedExecutor(
      int core, int max, long keepAlive, TimeUnit unit, BlockingQueue<Runnable> queue) {
    this(max);
  }

  /** Replaces the constructor of {@code ThreadPoolExecutor} with these parameters. */
  public SimulatedExecutor(
      int core,
      int max,
      long keepAlive,
      TimeUnit unit,
      BlockingQueue<Runnable> queue,
      ThreadFactory factory) {
    this(max);
  }

  @Override
  public void execute(Runnable task) {
    requireOpen();
    ready.add(task);
    startWorker();
  }

  private void requireOpen() {
    if (shutDown) {
      throw new RejectedExecutionException("The executor was shut down.");
    }
  }

  private void startWorker() {
    if (workers.size() < threads && !ready.isEmpty()) {
      Runnable task = ready.remove();
      workers.add(kernel.start(process, Duration.ZERO, () -> work(task)));
    }
  }

  private void work(Runnable task) {
    task.run();
    workers.remove(kernel.running());
    startWorker();
  }

  @Override
  public <T> ScheduledFuture<T> schedule(Callable<T> task, long delay, TimeUnit unit) {
    requireOpen();
    Timer<T> timer = new Timer<>(task);
    if (delay <= 0) {
      execute(timer);
    } else {
      kernel.start(
          process,
          Duration.ofNanos(unit.toNanos(delay)),
          () -> {
            if (!shutDown) {
              execute(timer);
            }
          });
    }
    return timer;
  }

  @Override
  public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
    return schedule(Executors.callable(task), delay, unit);
  }

  @Override
  public ScheduledFuture<?> scheduleWithFixedDelay(
      Runnable task, long first, long delay, TimeUnit unit) {
    Timer<Void> series = new Timer<>(() -> null);
    schedule(
        new Runnable() {
          @Override
          public void run() {
            if (!series.isCancelled()) {
              task.run();
              schedule(this, delay, unit);
            }
          }
        },
        first,
        unit);
    return series;
  }

  @Override
  public ScheduledFuture<?> scheduleAtFixedRate(
      Runnable task, long first, long period, TimeUnit unit) {
    return scheduleWithFixedDelay(task, first, period, unit);
  }

  @Override
  public boolean remove(Runnable task) {
    return ready.remove(task);
  }

  @Override
  public void shutdown() {
    shutDown = true;
  }

  @Override
  public List<Runnable> shutdownNow() {
    shutDown = true;
    workers.forEach(worker -> worker.interrupted = true);
    List<Runnable> dropped = List.copyOf(ready);
    ready.clear();
    return dropped;
  }

  @Override
  public boolean isShutdown() {
    return shutDown;
  }

  @Override
  public boolean isTerminated() {
    return shutDown && workers.isEmpty();
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
    return kernel.awaitInterruptibly(workers::isEmpty, Duration.ofNanos(unit.toNanos(timeout)));
  }
}
