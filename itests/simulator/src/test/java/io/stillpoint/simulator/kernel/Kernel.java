package io.stillpoint.simulator.kernel;

import java.nio.file.FileSystem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Runs all threads of a simulation one at a time, in simulated time.
 *
 * <p>A {@link Fiber} runs until it ends or blocks. The kernel then moves the time to the next event
 * and runs that event's fiber. The seed delays each event a little, and so chooses their order. As
 * only one fiber runs, no code of the simulator needs locks.
 */
public final class Kernel {
  /** A timeout that never ends. */
  public static final Duration FOREVER = Duration.ofDays(10_000);

  private static final int MAX_JITTER_NANOS = 200_000;

  /** Reading the clock takes time, so that a loop which waits for a deadline ends. */
  private static final int CLOCK_READ_NANOS = 100;

  /** The real time after which a run without a new event counts as hanging. */
  private static final Duration REAL_TIME_LIMIT = Duration.ofMinutes(1);

  private static Kernel current;

  private final long seed;
  private final SplittableRandom random;
  private final Trace trace;
  private final FileSystem files;
  private final PriorityQueue<Event> events = new PriorityQueue<>();
  private final List<Fiber> blocked = new ArrayList<>();
  private final Monitors monitors = new Monitors(this);
  private final Carriers carriers = new Carriers(this::runOnCarrier);
  private final CompletableFuture<Void> outcome = new CompletableFuture<>();
  private Fiber running;
  private long nanos;
  private volatile long eventCount;

  /** Starts or resumes a fiber, unless the fiber has got another event since. */
  record Event(long nanos, long number, Fiber fiber) implements Comparable<Event> {
    @Override
    public int compareTo(Event other) {
      return nanos != other.nanos
          ? Long.compare(nanos, other.nanos)
          : Long.compare(number, other.number);
    }
  }

  /** Unwinds the fibers that are left when the run ends. */
  private static final class Halt extends Error {
    Halt() {
      super("The simulation has ended.", null, false, false);
    }
  }

  /** Creates a kernel for one run. The caller closes the file system afterward. */
  public Kernel(long seed, Trace trace, FileSystem files) {
    this.seed = seed;
    this.random = new SplittableRandom(seed);
    this.trace = trace;
    this.files = files;
  }

  /** Returns the kernel of the calling fiber. A class loader has one run at a time. */
  public static Kernel current() {
    return current;
  }

  /** Runs until {@code main} returns, or a fiber throws. Returns that failure. */
  public Optional<Throwable> run(Runnable main) {
    current = this;
    start(
        new SimulatedProcess("driver", this),
        Duration.ZERO,
        () -> {
          main.run();
          outcome.complete(null);
        });
    switchTo(nextFiber());
    Optional<Throwable> failure = awaitOutcome();
    running.carrier.awaitEnd();
    for (Fiber left : List.copyOf(blocked)) {
      switchTo(left);
      left.carrier.awaitEnd();
    }
    carriers.close();
    return failure;
  }

  private Optional<Throwable> awaitOutcome() {
    long eventsBefore = eventCount;
    try {
      outcome.get(REAL_TIME_LIMIT.toSeconds(), TimeUnit.SECONDS);
      return Optional.empty();
    } catch (ExecutionException e) {
      return Optional.of(e.getCause());
    } catch (TimeoutException | InterruptedException e) {
      if (e instanceof TimeoutException && eventCount != eventsBefore) {
        return awaitOutcome();
      }
      var hang =
          new IllegalStateException(
              "Seed " + seed + ": a fiber spins, or blocks in a way that has no substitute.");
      hang.setStackTrace(running.carrier.stackTrace());
      throw hang;
    }
  }

  /** Ends the run with a failure, as soon as the running fiber ends or blocks. */
  public void fail(Throwable failure) {
    outcome.completeExceptionally(failure);
  }

  /** Creates a fiber that begins after a delay. */
  public Fiber start(SimulatedProcess process, Duration delay, Runnable task) {
    Fiber fiber = new Fiber(process, task);
    schedule(fiber, delay);
    return fiber;
  }

  /** Blocks until a condition holds, which must not block itself. Returns false on a timeout. */
  public boolean await(BooleanSupplier condition, Duration timeout) {
    long end = nanos + toNanos(timeout);
    while (!condition.getAsBoolean()) {
      if (nanos >= end) {
        return false;
      }
      block(condition, Duration.ofNanos(end - nanos));
    }
    return true;
  }

  /** Like {@link #await}, but ends if the fiber is interrupted. */
  boolean awaitInterruptibly(BooleanSupplier condition, Duration timeout)
      throws InterruptedException {
    Fiber self = running;
    await(() -> self.interrupted || condition.getAsBoolean(), timeout);
    boolean holds = condition.getAsBoolean();
    if (!holds && self.interrupted) {
      self.interrupted = false;
      throw new InterruptedException();
    }
    return holds;
  }

  /** Lets other fibers run. The caller does not continue while its process is paused or dead. */
  public void sleep(Duration duration) {
    block(null, duration);
  }

  private void block(BooleanSupplier condition, Duration timeout) {
    haltIfEnded();
    Fiber self = running;
    self.condition = condition;
    blocked.add(self);
    schedule(self, timeout);
    Fiber next = nextFiber();
    if (next != self) {
      switchTo(next);
      self.carrier.awaitTurn();
    }
    blocked.remove(self);
    haltIfEnded();
  }

  private void haltIfEnded() {
    if (outcome.isDone()) {
      throw new Halt();
    }
  }

  void schedule(Fiber fiber, Duration delay) {
    long due = nanos + toNanos(delay) + random.nextInt(MAX_JITTER_NANOS);
    fiber.event = new Event(due, eventCount++, fiber);
    events.add(fiber.event);
  }

  private static long toNanos(Duration delay) {
    return delay.compareTo(FOREVER) > 0 ? FOREVER.toNanos() : Math.max(0, delay.toNanos());
  }

  private Fiber nextFiber() {
    for (Fiber fiber : blocked) {
      if (fiber.condition != null && fiber.condition.getAsBoolean()) {
        fiber.condition = null;
        schedule(fiber, Duration.ZERO);
      }
    }
    while (true) {
      Event event = events.remove();
      Fiber fiber = event.fiber();
      if (fiber.event == event && fiber.process.admit(fiber)) {
        nanos = Math.max(nanos, event.nanos());
        return fiber;
      }
    }
  }

  private void switchTo(Fiber next) {
    running = next;
    if (next.carrier == null) {
      next.carrier = carriers.take();
    }
    next.carrier.giveTurn();
  }

  /**
   * Runs the current fiber, and then new ones, which saves switches between real threads. Returns
   * whether the carrier can be used again.
   */
  private boolean runOnCarrier() {
    Carriers.Carrier carrier = running.carrier;
    while (true) {
      try {
        running.task.run();
      } catch (RuntimeException | Error e) {
        fail(e);
      }
      if (outcome.isDone()) {
        return false;
      }
      Fiber next = nextFiber();
      if (next.carrier != null) {
        carriers.giveBack(carrier);
        switchTo(next);
        return true;
      }
      next.carrier = carrier;
      running = next;
    }
  }

  /** Returns the true time since the run began. */
  public Duration elapsed() {
    return Duration.ofNanos(nanos);
  }

  long readClock() {
    return nanos += CLOCK_READ_NANOS;
  }

  /** Lets time pass while nothing runs, as on suspended machines. */
  public void advance(Duration duration) {
    nanos += duration.toNanos();
  }

  /** Adds a line to the trace. */
  public void log(Trace.Level level, Supplier<String> text) {
    if (!outcome.isDone() && trace.includes(level)) {
      trace.add(elapsed(), running.process.name(), text.get());
    }
  }

  public SplittableRandom random() {
    return random;
  }

  /** Returns the file system in memory that holds the servers' data folders. */
  public FileSystem files() {
    return files;
  }

  /** Returns the process of the calling fiber. */
  public SimulatedProcess process() {
    return running.process;
  }

  Fiber running() {
    return running;
  }

  Monitors monitors() {
    return monitors;
  }
}
