package io.stillpoint.tck.history.load;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/** Pauses a workload by blocking new operations and waiting for those in flight. Thread-safe. */
final class PauseGate {
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private boolean closed;
  private int inFlight;

  void enter() throws InterruptedException {
    lock.lock();
    try {
      // No timeout is needed: resuming, stopping and a failed pause all reopen the gate.
      while (closed) {
        changed.await();
      }
      inFlight++;
    } finally {
      lock.unlock();
    }
  }

  void leave() {
    lock.lock();
    try {
      inFlight--;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** Blocks new operations and waits for those in flight. Reopens the gate if the wait fails. */
  void close(Duration timeout) throws InterruptedException, TimeoutException {
    long remainingNanos = timeout.toNanos();
    lock.lock();
    boolean drained = false;
    try {
      closed = true;
      while (inFlight > 0 && remainingNanos > 0) {
        remainingNanos = changed.awaitNanos(remainingNanos);
      }
      drained = inFlight == 0;
      if (!drained) {
        throw new TimeoutException(
            inFlight
                + " operations were still in flight "
                + TimeUnit.NANOSECONDS.toMillis(timeout.toNanos())
                + " ms after the pause request");
      }
    } finally {
      if (!drained) {
        open();
      }
      lock.unlock();
    }
  }

  void open() {
    lock.lock();
    try {
      closed = false;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }
}
