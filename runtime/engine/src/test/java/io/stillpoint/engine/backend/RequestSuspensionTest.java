package io.stillpoint.engine.backend;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** In which order parked calls begin once their hold has ended. */
@Tag("RT-3")
class RequestSuspensionTest {
  /** As a batch does that needs a place on another instance too. */
  @Test
  void aCallThatFindsNoPlaceHoldsUpNoOther() throws Exception {
    CompletableFuture<Boolean> begun = new CompletableFuture<>();
    AtomicInteger looks = new AtomicInteger();
    try (RequestSuspension hold =
        new BackendDirectory().suspensions().suspend("far", Duration.ofMinutes(1))) {
      assertTrue(hold.park(isLast -> isLast || begun.isDone(), 1));
      assertTrue(
          hold.park(isLast -> looks.incrementAndGet() > 2 && begun.complete(isLast), 1),
          "one for which there is a place at the third look");
    }
    assertFalse(
        begun.get(30, TimeUnit.SECONDS), "it begins as soon as there is a place, not at the end");
  }
}
