package io.stillpoint.system;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import software.amazon.awssdk.core.waiters.WaiterOverrideConfiguration;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/** Polling helpers for state that tests cannot be notified about. */
public final class Waits {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private Waits() {}

  /** Makes an SDK waiter poll every 25 ms, instead of every 20 s, for two minutes. */
  public static WaiterOverrideConfiguration fastPolling() {
    return WaiterOverrideConfiguration.builder()
        .maxAttempts(Integer.MAX_VALUE)
        .waitTimeout(TIMEOUT)
        .backoffStrategyV2(BackoffStrategy.fixedDelayWithoutJitter(Duration.ofMillis(25)))
        .build();
  }

  /** Polls until the condition holds, and fails after two minutes. */
  public static void until(String description, BooleanSupplier condition) {
    until(() -> description, condition);
  }

  /** Like {@link #until(String, BooleanSupplier)}, but evaluates the description on timeout. */
  public static void until(Supplier<String> description, BooleanSupplier condition) {
    long start = System.nanoTime();
    for (long asked = start; !condition.getAsBoolean(); asked = System.nanoTime()) {
      pause(description, TIMEOUT, start, asked);
    }
  }

  /** Polls a condition that may throw, and fails after a timeout. */
  public static void until(
      Supplier<String> description, Duration timeout, Callable<Boolean> condition)
      throws Exception {
    long start = System.nanoTime();
    for (long asked = start; !condition.call(); asked = System.nanoTime()) {
      pause(description, timeout, start, asked);
    }
  }

  /** Repeats a command until its output is as expected, and fails with the last output. */
  public static void forOutput(Supplier<String> command, Predicate<String> expected) {
    AtomicReference<String> last = new AtomicReference<>();
    until(
        () -> "the output changes from: " + last.get(),
        () -> {
          last.set(command.get());
          return expected.test(last.get());
        });
  }

  /**
   * Pauses longer after a costly poll, and as the wait goes on. Polling would otherwise take the
   * processors from the work that it waits for.
   */
  private static void pause(
      Supplier<String> description, Duration timeout, long start, long asked) {
    long now = System.nanoTime();
    if (now - start > timeout.toNanos()) {
      throw new AssertionError("waited " + timeout + " for: " + description.get());
    }
    long pause = Math.max(3 * (now - asked), (now - start) / 20);
    LockSupport.parkNanos(Math.max(MIN_PAUSE_NANOS, Math.min(pause, MAX_PAUSE_NANOS)));
  }

  /** Polls until a table's latest restorable time is after the given one. */
  public static void untilRestorable(DynamoDbClient client, String table, Instant time) {
    until(
        table + " is restorable to " + time,
        () -> {
          Instant latest =
              client
                  .describeContinuousBackups(d -> d.tableName(table))
                  .continuousBackupsDescription()
                  .pointInTimeRecoveryDescription()
                  .latestRestorableDateTime();
          return latest != null && latest.isAfter(time);
        });
  }
}
