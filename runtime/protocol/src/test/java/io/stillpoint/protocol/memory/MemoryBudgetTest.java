package io.stillpoint.protocol.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.protocol.error.ServiceException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests when a reservation waits for memory. */
@Tag("DDB-10")
class MemoryBudgetTest {
  private static final Deadline DEADLINE = Deadline.after(Duration.ofMinutes(1));

  private final MemoryBudget memory = MemoryBudget.forResponses(1000);

  @Test
  void leavesMemoryForOtherAccounts() {
    Function<String, MemoryBudget> budgets = memory.byAccount();
    MemoryBudget.Reservation first = budgets.apply("a").newReservation();
    MemoryBudget.Reservation second = budgets.apply("b").newReservation();
    first.growUpTo(Long.MAX_VALUE);
    second.growUpTo(Long.MAX_VALUE);
    assertEquals(first.bytes() / 8, second.bytes());
    assertEquals(second.bytes(), budgets.apply("b").reserved());

    long share = first.bytes();
    first.close();
    second.growUpTo(Long.MAX_VALUE);
    assertEquals(share, second.bytes());
  }

  @Test
  void waitsForReleasedMemory() throws Exception {
    MemoryBudget.Reservation others = memory.newReservation().reserve(1, DEADLINE);
    CompletableFuture<Long> waiting = new CompletableFuture<>();
    Thread thread =
        new Thread(() -> {
          try (MemoryBudget.Reservation reservation =
              memory.newReservation().reserve(1000, DEADLINE)) {
            waiting.complete(reservation.bytes());
          } catch (ServiceException e) {
            waiting.completeExceptionally(e);
          }
        });
    thread.start();
    while (thread.getState() != Thread.State.TIMED_WAITING && thread.isAlive()) {
      Thread.onSpinWait();
    }
    others.close();
    assertEquals(1000, waiting.get(10, TimeUnit.SECONDS), "bytes reserved");
    thread.join(10_000);
    assertEquals(0, memory.reserved());
  }

  /** A waiting large reservation must not block all others. */
  @Test
  void smallReservationBypassesQueue() throws Exception {
    CompletableFuture<Void> rejected = new CompletableFuture<>();
    try (MemoryBudget.Reservation others = memory.newReservation().reserve(600, DEADLINE)) {
      Thread large =
          new Thread(() -> {
            try (MemoryBudget.Reservation reservation =
                memory.newReservation().reserve(1000, DEADLINE)) {
              rejected.completeExceptionally(
                  new AssertionError("unexpectedly reserved " + reservation.bytes()));
            } catch (ServiceException e) {
              rejected.complete(null);
            }
          });
      large.start();
      while (large.getState() != Thread.State.TIMED_WAITING && large.isAlive()) {
        Thread.onSpinWait();
      }
      try (MemoryBudget.Reservation small = memory.newReservation()) {
        small.reserveInitial(64, Deadline.after(Duration.ofMillis(100)));
        assertEquals(64, small.bytes());
        assertFalse(rejected.isDone(), "the large reservation is still waiting");
      }
      rejected.get(10, TimeUnit.SECONDS);
      assertEquals(600, others.bytes());
    }
  }

  @Test
  void growsWithoutWaiting() {
    try (MemoryBudget.Reservation others = memory.newReservation().reserve(600, DEADLINE);
        MemoryBudget.Reservation page = memory.newReservation()) {
      page.reserveInitial(300, DEADLINE);
      assertEquals(300, page.bytes());
      page.growUpTo(300);
      assertEquals(400, page.bytes());
      page.growUpTo(300);
      assertEquals(400, page.bytes());
      assertEquals(600, others.bytes());
    }
    assertEquals(0, memory.reserved());
  }

  @Test
  void doesNotWaitPastDeadline() {
    try (MemoryBudget.Reservation others = memory.newReservation().reserve(1000, DEADLINE)) {
      assertEquals(1000, others.bytes());
      assertThrows(
          ServiceException.class,
          () -> memory.newReservation().reserve(1, Deadline.after(Duration.ZERO)));
    }
  }
}
