package io.stillpoint.engine.backend;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Counts calls in flight and rejects new calls once closed. The count and the closed flag share one
 * atomic word, so no call can enter between the check and the increment. Thread safe.
 */
public final class Gate {
  private static final int CLOSED = Integer.MIN_VALUE;

  private final AtomicInteger state = new AtomicInteger();
  private final CountDownLatch empty = new CountDownLatch(1);

  /** Enters unless the gate is closed. If this returns true, the caller must call {@link #exit}. */
  public boolean tryEnter() {
    while (true) {
      int current = state.get();
      if (current < 0) {
        return false;
      }
      if (state.compareAndSet(current, current + 1)) {
        return true;
      }
    }
  }

  public void exit() {
    if (state.decrementAndGet() == CLOSED) {
      empty.countDown();
    }
  }

  /** Rejects all further calls. Idempotent. */
  public void close() {
    if (state.getAndUpdate(current -> current | CLOSED) == 0) {
      empty.countDown();
    }
  }

  /**
   * Waits for the last call to exit after {@link #close}.
   *
   * @return false on timeout
   */
  public boolean awaitEmpty(long timeout, TimeUnit unit) throws InterruptedException {
    return empty.await(timeout, unit);
  }

  int inFlight() {
    return state.get() & ~CLOSED;
  }
}
