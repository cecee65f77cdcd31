package io.stillpoint.simulator.kernel;

import io.stillpoint.support.concurrent.Threads;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;

/** A pool of the real threads on which fibers run. Java has no public API for continuations. */
final class Carriers {
  private final BooleanSupplier work;
  private final Deque<Carrier> idle = new ArrayDeque<>();
  private boolean closed;

  /** Creates a pool whose threads do the work at each turn, until it returns false. */
  Carriers(BooleanSupplier work) {
    this.work = work;
  }

  final class Carrier {
    private final Semaphore turn = new Semaphore(0);
    private final Semaphore ended = new Semaphore(0);
    private final Thread thread = Threads.start("simulator-carrier", this::run);

    private void run() {
      do {
        awaitTurn();
      } while (!closed && work.getAsBoolean());
      ended.release();
    }

    void giveTurn() {
      turn.release();
    }

    void awaitTurn() {
      turn.acquireUninterruptibly();
    }

    void awaitEnd() {
      ended.acquireUninterruptibly();
    }

    StackTraceElement[] stackTrace() {
      return thread.getStackTrace();
    }
  }

  Carrier take() {
    return idle.isEmpty() ? new Carrier() : idle.pop();
  }

  void giveBack(Carrier carrier) {
    idle.push(carrier);
  }

  void close() {
    closed = true;
    idle.forEach(Carrier::giveTurn);
  }
}
