package io.stillpoint.engine.testing;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.support.concurrent.Wait;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Waits for other threads, and by default fails after a minute. */
public final class Waits {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /** The limit for work that is so large that it takes a busy machine more than a minute. */
  public static final Duration LARGE_WORK_TIMEOUT = Duration.ofMinutes(5);

  private Waits() {}

  public static void await(String what, BooleanSupplier condition) {
    await(() -> what, condition);
  }

  /** Waits for a condition. {@code what} is evaluated on timeout to describe the failure. */
  public static void await(Supplier<String> what, BooleanSupplier condition) {
    await(what, TIMEOUT, condition);
  }

  /** Like {@link #await(Supplier, BooleanSupplier)}, with another limit. */
  public static void await(Supplier<String> what, Duration timeout, BooleanSupplier condition) {
    if (!Wait.until(Deadline.after(timeout), Duration.ofMillis(1), condition)) {
      throw new AssertionError("gave up waiting until " + what.get());
    }
  }

  /** Waits for a value other than null. */
  public static <T> T await(String what, Supplier<T> found) {
    AtomicReference<T> value = new AtomicReference<>();
    await(() -> what, () -> value.updateAndGet(none -> found.get()) != null);
    return value.get();
  }

  /** Waits for a latch. An interrupt has the effect that it has on a call to a backend. */
  public static void await(CountDownLatch latch) {
    try {
      if (!latch.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        throw new AssertionError("the latch was not released");
      }
    } catch (InterruptedException e) {
      throw new TransientException("the engine stopped", e);
    }
  }
}
