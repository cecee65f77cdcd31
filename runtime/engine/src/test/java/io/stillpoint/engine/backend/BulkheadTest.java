package io.stillpoint.engine.backend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("RT-4")
class BulkheadTest {
  private final AtomicLong seconds = new AtomicLong();
  private final Bulkhead bulkhead =
      new Bulkhead("local", 1, () -> TimeUnit.SECONDS.toNanos(seconds.get()));

  private List<CompletableFuture<Void>> enter(int requests) {
    return Stream.generate(bulkhead::enter).limit(requests).toList();
  }

  private static void assertRejected(CompletableFuture<Void> entry) {
    Throwable cause =
        assertThrows(ExecutionException.class, () -> entry.get(10, TimeUnit.SECONDS)).getCause();
    assertEquals(ErrorType.SERVICE_UNAVAILABLE, ((ServiceException) cause).type());
  }

  @Test
  void admitsInArrivalOrderAndBoundsQueue() {
    List<CompletableFuture<Void>> entries = enter(1 + Bulkhead.MAX_WAITING);
    assertRejected(bulkhead.enter());
    for (CompletableFuture<Void> next : entries.subList(1, entries.size())) {
      assertFalse(next.isDone());
      bulkhead.exit();
      assertTrue(next.isDone() && !next.isCompletedExceptionally());
      assertEquals(1, bulkhead.inFlight());
    }
  }

  @Test
  void rejectsWithoutWaitingOnceStalled() {
    CompletableFuture<Void> queued = enter(2).get(1);
    seconds.set(3);
    assertTrue(bulkhead.enter().isCompletedExceptionally());
    assertRejected(queued);
    bulkhead.exit();
    assertEquals(0, bulkhead.inFlight());
  }

  @Test
  void boundsWaitOnSlowInstance() {
    CompletableFuture<Void> last = enter(10).get(9);
    while (seconds.incrementAndGet() <= 5) {
      bulkhead.exit();
    }
    assertRejected(last);
  }

  @Test
  void queuedRequestsDoNotStarveJobs() {
    CompletableFuture<Void> queued = enter(2).get(1);
    assertTrue(bulkhead.tryEnter());
    assertFalse(bulkhead.tryEnter());
    bulkhead.exit();
    assertFalse(queued.isDone());
    bulkhead.exit();
    assertTrue(queued.isDone());
  }
}
