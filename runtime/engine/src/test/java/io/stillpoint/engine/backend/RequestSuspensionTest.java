package io.stillpoint.engine.backend;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("RT-3")
class RequestSuspensionTest {
  /** The first request simulates a batch that waits for another instance's bulkhead. */
  @Test
  void blockedRequestDoesNotDelayOthers() throws Exception {
    CompletableFuture<Boolean> resumed = new CompletableFuture<>();
    AtomicInteger attempts = new AtomicInteger();
    try (RequestSuspension suspension =
        new BackendDirectory().suspensions().suspend("far", Duration.ofMinutes(1))) {
      assertTrue(suspension.park(lastAttempt -> lastAttempt || resumed.isDone(), 1));
      assertTrue(
          suspension.park(
              lastAttempt -> attempts.incrementAndGet() > 2 && resumed.complete(lastAttempt), 1),
          "parks a request that succeeds on its third attempt");
    }
    assertFalse(resumed.get(30, TimeUnit.SECONDS), "the request must resume before the timeout");
  }
}
