package io.stillpoint.tck.history.load;

import io.stillpoint.support.concurrent.Threads;
import io.stillpoint.tck.history.History;
import io.stillpoint.tck.history.Operation;
import io.stillpoint.tck.history.Operation.Write;
import io.stillpoint.tck.history.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs a {@link LoadPlan} on background threads and records every operation in a history. It ends
 * after the planned number of requests or when stopped.
 *
 * <p>Thread-safe. The caller owns the client and closes it after the workload has ended.
 */
public final class Workload implements AutoCloseable {
  /**
   * Keeps fast rejections from using up the planned requests and the CPU time that a restarting
   * server needs.
   */
  private static final long REJECTION_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /** The pause grows with consecutive rejections, up to this factor. */
  private static final int MAX_PAUSE_FACTOR = 20;

  private final LoadPlan plan;
  private final Client client;
  private final History history;
  private final AtomicLong started = new AtomicLong();
  private final AtomicBoolean stopped = new AtomicBoolean();
  private final AtomicReference<Throwable> failure = new AtomicReference<>();
  private final PauseGate gate = new PauseGate();
  private final CountDownLatch ended;
  private final long startNanos = System.nanoTime();

  private Workload(LoadPlan plan, Client client, History history) {
    this.plan = plan;
    this.client = client;
    this.history = history;
    this.ended = new CountDownLatch(plan.threads());
  }

  /**
   * Prints the seed and starts the workload.
   *
   * @param process the name of this client process, unique within the run
   * @param table an empty table with the {@link WorkloadSchema}
   */
  public static Workload start(
      LoadPlan plan, Client client, History history, String process, String table) {
    System.out.println(
        "Load on " + table + ": -D" + LoadPlan.SEED + "=" + plan.seed() + " replays it; " + plan);
    Workload load = new Workload(plan, client, history);
    for (int i = 0; i < plan.threads(); i++) {
      OperationGenerator generator = new OperationGenerator(plan, table, process + "-" + i, i);
      Threads.start("load-" + process + "-" + i, () -> load.run(generator));
    }
    return load;
  }

  /** Returns the number of requests started. */
  public long started() {
    return Math.min(started.get(), plan.operations());
  }

  /**
   * Blocks new operations until {@link #resume} and waits for those in flight.
   *
   * @throws TimeoutException if an operation is still in flight; the workload then continues
   */
  public void pause(Duration timeout) throws InterruptedException, TimeoutException {
    gate.close(timeout);
  }

  /** Resumes a paused workload. */
  public void resume() {
    gate.open();
  }

  /** Prevents further operations. Use {@link #await} to wait for those in flight. */
  public void stop() {
    stopped.set(true);
    gate.open();
  }

  /**
   * Waits for the workload to end.
   *
   * @throws TimeoutException if threads are still running after the timeout
   * @throws AssertionError if a client thread threw an exception
   */
  public void await(Duration timeout) throws InterruptedException, TimeoutException {
    if (!ended.await(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
      throw new TimeoutException(
          ended.getCount()
              + " of "
              + plan.threads()
              + " workload threads are still running after "
              + timeout
              + ", "
              + started()
              + " of "
              + plan.operations()
              + " requests started");
    }
    Throwable cause = failure.get();
    if (cause != null) {
      throw new AssertionError("A workload thread failed: " + cause, cause);
    }
  }

  /** Stops the workload without waiting. */
  @Override
  public void close() {
    stop();
  }

  private void run(OperationGenerator generator) {
    int rejections = 0;
    try {
      while (!stopped.get()) {
        long number = started.getAndIncrement();
        if (number >= plan.operations()) {
          return;
        }
        throttle(number);
        boolean rejected = false;
        gate.enter();
        try {
          if (!stopped.get()) {
            rejected = send(generator.next());
          }
        } finally {
          gate.leave();
        }
        rejections = rejected ? Math.min(rejections + 1, MAX_PAUSE_FACTOR) : 0;
        LockSupport.parkNanos(rejections * REJECTION_PAUSE_NANOS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException | Error e) {
      failure.compareAndSet(null, e);
      stop();
    } finally {
      ended.countDown();
    }
  }

  /** Sends and records a request. Returns true if the server was busy or unavailable. */
  private boolean send(List<Operation> request) {
    if (request.size() == 1) {
      History.Call call = history.invoke(request.get(0));
      Outcome outcome = client.execute(request.get(0));
      call.complete(outcome);
      return outcome instanceof Outcome.NotApplied;
    }
    List<History.Call> calls = new ArrayList<>();
    List<Write> writes = new ArrayList<>();
    for (Operation operation : request) {
      writes.add((Write) operation);
      calls.add(history.invoke(operation));
    }
    List<Outcome> outcomes = client.batchWrite(writes);
    for (int i = 0; i < calls.size(); i++) {
      calls.get(i).complete(outcomes.get(i));
    }
    return outcomes.stream().allMatch(o -> o instanceof Outcome.NotApplied);
  }

  /** Waits until the planned rate allows the request with the given number. */
  private void throttle(long number) {
    if (plan.perSecond() == 0) {
      return;
    }
    long due = startNanos + TimeUnit.SECONDS.toNanos(1) * number / plan.perSecond();
    for (long remaining = due - System.nanoTime(); remaining > 0 && !stopped.get(); ) {
      LockSupport.parkNanos(Math.min(remaining, TimeUnit.MILLISECONDS.toNanos(50)));
      remaining = due - System.nanoTime();
    }
  }
}
