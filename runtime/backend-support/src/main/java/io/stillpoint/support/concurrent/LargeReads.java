package io.stillpoint.support.concurrent;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Lets only a few calls of an instance hold large values at once (NET-3). The engine charges values
 * to its memory budgets once a call has returned them, which is too late if dozens of calls each
 * receive megabytes.
 *
 * <p>A backend therefore limits what a call receives at first, and a call whose values prove larger
 * reads them during a {@link Turn}. Calls for a few small values never wait here. Thread-safe.
 */
public final class LargeReads {
  /** What a call may receive without a turn. The engine admits one call per 2 MB of heap. */
  public static final int BYTES_PER_CALL = 512 << 10;

  /** A value of up to this size costs no second read while a turn is free. */
  public static final int SMALL_VALUE_BYTES = 64 << 10;

  /** A reply can have 16 MB, of which a driver holds several copies. */
  private static final long HEAP_PER_TURN = 64 << 20;

  private final Semaphore turns =
      new Semaphore((int) Math.max(1, Runtime.getRuntime().maxMemory() / HEAP_PER_TURN), true);

  /** Returns the size limit for each of several values that share a number of bytes. */
  public static int valueLimit(long bytes, int values) {
    return (int)
        Math.min(Integer.MAX_VALUE, Math.max(SMALL_VALUE_BYTES, bytes / Math.max(1, values)));
  }

  /** Returns a turn that has not been taken yet. The caller must close it. */
  public Turn newTurn(Deadline deadline) {
    return new Turn(deadline);
  }

  /** Ends an attempt that has changed nothing, and that needs a turn. Never leaves the backend. */
  public static final class TurnNeededException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public TurnNeededException() {
      super("the values are too large to read without a turn", null, false, false);
    }
  }

  private enum State {
    NEW,
    TAKEN,
    CLOSED
  }

  /** One call's right to hold large values. Thread-safe. */
  public final class Turn implements AutoCloseable {
    private final Deadline deadline;
    private State state = State.NEW;

    private Turn(Deadline deadline) {
      this.deadline = deadline;
    }

    /** Takes the turn if that needs no wait, and returns whether the call now has it. */
    public synchronized boolean tryTake() {
      if (state == State.NEW && !turns.hasQueuedThreads() && turns.tryAcquire()) {
        state = State.TAKEN;
      }
      return state == State.TAKEN;
    }

    /**
     * Like {@link LargeReads#valueLimit}, but for so many values that even small ones could add up
     * to megabytes. Those may exceed {@code bytes} only if the turn can be taken without a wait.
     */
    public int valueLimit(long bytes, int values) {
      long share = bytes / Math.max(1, values);
      return share < SMALL_VALUE_BYTES && !tryTake()
          ? (int) share
          : LargeReads.valueLimit(bytes, values);
    }

    /**
     * Waits for the turn, in arrival order, unless the call has it already.
     *
     * @throws TransientException after half of the remaining time. The database keeps the other
     *     half, because a commit that times out has no known outcome
     */
    public void take() {
      if (tryTake()) {
        return;
      }
      try {
        if (!turns.tryAcquire(deadline.remainingNanos() / 2, TimeUnit.NANOSECONDS)) {
          throw new TransientException(
              "Too many calls are reading large items. Give the server a larger heap.");
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new TransientException("Interrupted while waiting to read large items.", e);
      }
      keepOrRelease();
    }

    /** Another thread may have taken or closed the turn during the wait. */
    private synchronized void keepOrRelease() {
      if (state == State.NEW) {
        state = State.TAKEN;
      } else {
        turns.release();
      }
    }

    @Override
    public synchronized void close() {
      if (state == State.TAKEN) {
        turns.release();
      }
      state = State.CLOSED;
    }
  }
}
