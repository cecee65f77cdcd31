package io.stillpoint.support.concurrent;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Checks a collection of waiting requests for expired ones every 100 ms, until the collection is
 * empty. This costs far less than a timer per request. It uses the JDK's timer thread, so it need
 * not be closed. Thread-safe.
 */
public final class ExpiryTimer {
  private static final Executor DELAYED =
      CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS, Runnable::run);

  private final BooleanSupplier check;
  private final AtomicBoolean armed = new AtomicBoolean();

  /**
   * Creates an idle timer.
   *
   * @param check fails the expired requests without blocking, and returns whether others remain
   */
  public ExpiryTimer(BooleanSupplier check) {
    this.check = check;
  }

  /** Schedules a check unless one is pending. Call after adding a request to the collection. */
  public void arm() {
    if (!armed.get() && armed.compareAndSet(false, true)) {
      DELAYED.execute(this::run);
    }
  }

  private void run() {
    armed.set(false);
    boolean again = true;
    try {
      again = check.getAsBoolean();
    } finally {
      if (again) {
        arm();
      }
    }
  }
}
