package io.stillpoint.support.concurrent;

import io.stillpoint.api.storage.Deadline;
import java.time.Duration;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Repeats a blocking call on the caller's thread. A policy is immutable, so it can be a constant.
 *
 * <pre>{@code
 * Retry.on(StaleRevisionException.class).atMost(20).call(deadline, () -> alter(table));
 * }</pre>
 *
 * <p>The first attempt is always made. Retries end when the attempts are used up, when the next one
 * could not begin before the deadline, or when the thread is interrupted. The caller then gets the
 * last attempt's own result or exception, and an interrupted thread stays interrupted.
 *
 * <p>Retry an unknown outcome only if the call is idempotent. If that call fails in the end, its
 * last exception does not say whether an earlier attempt was applied.
 */
public final class Retry {
  /** One try of a call. */
  @FunctionalInterface
  public interface Attempt<T extends @Nullable Object, E extends Exception> {
    T run() throws E;
  }

  /** Selects the failures to retry. It sees every failure once, including the last. */
  @FunctionalInterface
  public interface Rule {
    /**
     * Returns whether another attempt is safe, and may succeed.
     *
     * @param attempts the number of attempts so far, from 1
     */
    boolean allowsRetry(Exception failure, int attempts);
  }

  private static final int UNLIMITED = Integer.MAX_VALUE;

  private final Rule rule;
  private final int maxAttempts;
  private final @Nullable Backoff backoff;
  private final Runnable beforeRetry;

  private Retry(Rule rule, int maxAttempts, @Nullable Backoff backoff, Runnable beforeRetry) {
    this.rule = rule;
    this.maxAttempts = maxAttempts;
    this.backoff = backoff;
    this.beforeRetry = beforeRetry;
  }

  /** Retries the failures of one type. */
  public static Retry on(Class<? extends Exception> type) {
    return when((failure, attempts) -> type.isInstance(failure));
  }

  /** Retries the failures of one type that meet a condition. */
  public static <X extends Exception> Retry on(Class<X> type, Predicate<? super X> condition) {
    return when(
        (failure, attempts) -> type.isInstance(failure) && condition.test(type.cast(failure)));
  }

  /** Retries no failure, but only the results that {@code callUntil} rejects. */
  public static Retry onResult() {
    return when((failure, attempts) -> false);
  }

  /** Retries the failures that a rule selects. */
  public static Retry when(Rule rule) {
    return new Retry(rule, UNLIMITED, null, () -> {});
  }

  /** Limits the number of attempts, including the first. */
  public Retry atMost(int attempts) {
    return new Retry(rule, attempts, backoff, beforeRetry);
  }

  /** Sleeps for a {@linkplain Backoff#jitteredDelay random delay} instead of retrying at once. */
  public Retry withBackoff(Backoff delays) {
    return new Retry(rule, maxAttempts, delays, beforeRetry);
  }

  /** Begins each attempt after the first with an action, whose failure counts as the attempt's. */
  public Retry beforeRetry(Runnable action) {
    return new Retry(rule, maxAttempts, backoff, action);
  }

  /** Returns the result of the first attempt that succeeds. */
  public <T extends @Nullable Object, E extends Exception> T call(
      Deadline deadline, Attempt<T, E> attempt) throws E {
    return repeat(deadline, attempt, result -> true);
  }

  /** Like {@link #call}, without a result. */
  public void run(Deadline deadline, Runnable attempt) {
    call(
        deadline,
        () -> {
          attempt.run();
          return true;
        });
  }

  /** Returns the first result that is accepted, or else the last result. */
  public <T, E extends Exception> T callUntil(
      Deadline deadline, Attempt<T, E> attempt, Predicate<? super T> accepted) throws E {
    return repeat(deadline, attempt, accepted);
  }

  /**
   * Like {@link #callUntil(Deadline, Attempt, Predicate)}, for attempts with their own timeouts.
   *
   * @throws IllegalStateException if the number of attempts is not limited
   */
  public <T, E extends Exception> T callUntil(Attempt<T, E> attempt, Predicate<? super T> accepted)
      throws E {
    if (maxAttempts == UNLIMITED) {
      throw new IllegalStateException("Retries need a deadline or a limit on attempts.");
    }
    return repeat(null, attempt, accepted);
  }

  private <T extends @Nullable Object, E extends Exception> T repeat(
      @Nullable Deadline deadline, Attempt<T, E> attempt, Predicate<? super T> accepted) throws E {
    for (int attempts = 1; ; attempts++) {
      try {
        if (attempts > 1) {
          beforeRetry.run();
        }
        T result = attempt.run();
        if (accepted.test(result) || !awaitRetry(attempts, deadline)) {
          return result;
        }
      } catch (Exception failure) {
        if (!rule.allowsRetry(failure, attempts) || !awaitRetry(attempts, deadline)) {
          throw failure;
        }
      }
    }
  }

  /** Sleeps until the next attempt is due. Returns false if there is to be none. */
  private boolean awaitRetry(int attempts, @Nullable Deadline deadline) {
    Duration delay = backoff == null ? Duration.ZERO : backoff.jitteredDelay(attempts - 1);
    return attempts < maxAttempts
        && (deadline == null || delay.toNanos() < deadline.remainingNanos())
        && Wait.pause(delay);
  }
}
