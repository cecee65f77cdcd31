package io.stillpoint.support.concurrent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.storage.Deadline;
import java.io.EOFException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class RetryTest {
  private static final Retry RETRY = Retry.on(IOException.class);

  private final Deadline distant = Deadline.after(Duration.ofHours(1));
  private int attempts;

  private int succeedAtFourthAttempt() throws IOException {
    if (++attempts < 4) {
      throw new IOException("attempt " + attempts);
    }
    return attempts;
  }

  private void assertFailsAtAttempt(int expected, Retry retry, Deadline deadline) {
    IOException failure =
        assertThrows(IOException.class, () -> retry.call(deadline, this::succeedAtFourthAttempt));
    assertEquals("attempt " + expected, failure.getMessage());
  }

  @Test
  void returnsFirstSuccess() throws IOException {
    assertEquals(4, RETRY.call(distant, this::succeedAtFourthAttempt));
  }

  @Test
  void doesNotRetryFailureOfAnotherType() {
    assertFailsAtAttempt(1, Retry.on(EOFException.class), distant);
  }

  @Test
  void doesNotRetryFailureThatMissesCondition() {
    assertFailsAtAttempt(2, Retry.on(IOException.class, failure -> attempts == 1), distant);
  }

  @Test
  void throwsLastFailureWhenAttemptsAreUsedUp() {
    assertFailsAtAttempt(3, RETRY.atMost(3), distant);
  }

  @Test
  void makesOneAttemptAfterDeadline() {
    assertFailsAtAttempt(1, RETRY, Deadline.after(Duration.ZERO));
  }

  @Test
  void doesNotSleepPastDeadline() {
    Duration day = Duration.ofDays(1);
    assertFailsAtAttempt(1, RETRY.withBackoff(new Backoff(day, day)), distant);
  }

  @Test
  void stopsAtInterruptAndKeepsIt() {
    Thread.currentThread().interrupt();
    try {
      assertFailsAtAttempt(1, RETRY, distant);
    } finally {
      assertTrue(Thread.interrupted());
    }
  }

  @Test
  void showsRuleEveryFailure() {
    List<Integer> seen = new ArrayList<>();
    assertFailsAtAttempt(2, Retry.when((failure, count) -> seen.add(count)).atMost(2), distant);
    assertEquals(List.of(1, 2), seen);
  }

  @Test
  void runsActionOnlyBetweenAttempts() {
    List<Integer> seen = new ArrayList<>();
    assertFailsAtAttempt(3, RETRY.atMost(3).beforeRetry(() -> seen.add(attempts)), distant);
    assertEquals(List.of(1, 2), seen);
  }

  @Test
  void returnsFirstAcceptedResult() {
    int result = Retry.onResult().callUntil(distant, () -> ++attempts, count -> count >= 3);
    assertEquals(3, result);
  }

  @Test
  void returnsLastResultIfNoneIsAccepted() {
    int result = Retry.onResult().atMost(2).callUntil(() -> ++attempts, count -> false);
    assertEquals(2, result);
  }

  @Test
  void refusesToRetryWithoutLimit() {
    assertThrows(IllegalStateException.class, () -> RETRY.callUntil(() -> 1, result -> true));
  }
}
