package io.stillpoint.system;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import software.amazon.awssdk.core.waiters.WaiterOverrideConfiguration;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/** Polling helpers for state that tests cannot be notified about. */
public final class Waits {
  private Waits() {}

  /** Makes an SDK waiter poll every 25 ms, instead of every 20 s, for two minutes. */
  public static WaiterOverrideConfiguration fastPolling() {
    return WaiterOverrideConfiguration.builder()
        .maxAttempts(Integer.MAX_VALUE)
        .waitTimeout(Duration.ofMinutes(2))
        .backoffStrategyV2(BackoffStrategy.fixedDelayWithoutJitter(Duration.ofMillis(25)))
        .build();
  }

  /** Polls until the condition holds, and fails after two minutes. */
  public static void until(String description, BooleanSupplier condition) {
    until(() -> description, condition);
  }

  /** Like {@link #until(String, BooleanSupplier)}, but evaluates the description on timeout. */
  public static void until(Supplier<String> description, BooleanSupplier condition) {
    long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - end > 0) {
        throw new AssertionError("timed out after two minutes waiting until " + description.get());
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
    }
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
