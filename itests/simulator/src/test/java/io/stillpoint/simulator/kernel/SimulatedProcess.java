package io.stillpoint.simulator.kernel;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** A group of fibers that share a clock, and that pause and die together. */
public final class SimulatedProcess {
  /** The true time at which each run begins. */
  public static final Instant START = Instant.parse("2030-01-01T00:00:00Z");

  private enum State {
    RUNNING,
    PAUSED,
    DEAD
  }

  private final String name;
  private final Kernel kernel;
  private final long monotonicOrigin;

  /** The fibers that became due during the pause. */
  private final List<Fiber> held = new ArrayList<>();

  private State state = State.RUNNING;
  private Duration clockError = Duration.ZERO;

  public SimulatedProcess(String name, Kernel kernel) {
    this.name = name;
    this.kernel = kernel;
    monotonicOrigin = kernel.random().nextLong(Duration.ofDays(365).toNanos());
  }

  String name() {
    return name;
  }

  long nanoTime() {
    return monotonicOrigin + kernel.readClock();
  }

  Instant wallClock() {
    return START.plusNanos(kernel.readClock()).plus(clockError);
  }

  /** Steps the wall clock, so that it differs from the true time by this much. */
  public void setClockError(Duration error) {
    clockError = error;
  }

  /** Returns whether a fiber that is due may run. Keeps it if it may run later. */
  boolean admit(Fiber fiber) {
    if (state == State.PAUSED) {
      held.add(fiber);
    }
    return isRunning();
  }

  public void pause() {
    if (state == State.RUNNING) {
      state = State.PAUSED;
    }
  }

  public void resume() {
    if (state == State.PAUSED) {
      state = State.RUNNING;
      held.forEach(fiber -> kernel.schedule(fiber, Duration.ZERO));
      held.clear();
    }
  }

  /** Acts like {@code kill -9}: no fiber continues, not even with a finally block. */
  public void kill() {
    state = State.DEAD;
  }

  public boolean isRunning() {
    return state == State.RUNNING;
  }

  public boolean isDead() {
    return state == State.DEAD;
  }
}
