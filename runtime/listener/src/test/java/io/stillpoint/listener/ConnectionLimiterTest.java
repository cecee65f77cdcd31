package io.stillpoint.listener;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.listener.ConnectionLimiter.Decision;
import io.stillpoint.support.concurrent.Wait;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("OPS-13")
class ConnectionLimiterTest {
  @Test
  void sparesConnectionUntilServerHasTurnedToIt() {
    ConnectionLimiter limiter = new ConnectionLimiter();
    Client unattended = new Client(() -> {});
    limiter.add(unattended);

    // A later connection to another listener shows when a grace period has passed.
    ConnectionLimiter other = new ConnectionLimiter();
    Client attended = new Client(() -> {});
    other.add(attended);
    attended.renewGrace();
    awaitRoom(other);
    assertEquals(Decision.WAIT, limiter.makeRoom(1));
    assertFalse(unattended.evicted);

    unattended.renewGrace();
    awaitRoom(limiter);
    assertTrue(unattended.evicted);
  }

  private static void awaitRoom(ConnectionLimiter limiter) {
    assertTrue(
        Wait.until(
            Deadline.after(Duration.ofMinutes(1)),
            ConnectionLimiter.RETRY_DELAY,
            () -> limiter.makeRoom(1) == Decision.ADMIT));
  }
}
