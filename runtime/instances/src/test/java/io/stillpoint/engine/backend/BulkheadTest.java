package io.stillpoint.engine.backend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.engine.backend.Bulkhead.Ticket;
import io.stillpoint.engine.backend.Bulkhead.User;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("RT-4")
@Tag("RT-13")
class BulkheadTest {
  private final AtomicLong seconds = new AtomicLong();
  private final Bulkhead bulkhead =
      new Bulkhead("local", 1, 1 << 30, () -> TimeUnit.SECONDS.toNanos(seconds.get()), true);

  private List<CompletableFuture<Ticket>> enter(int requests) {
    return enter("account", "table", requests);
  }

  private List<CompletableFuture<Ticket>> enter(String account, String table, int requests) {
    User user = new User(account, table, "PutItem");
    return Stream.generate(() -> bulkhead.enter(user, 0)).limit(requests).toList();
  }

  private static long admitted(List<CompletableFuture<Ticket>> entries) {
    return entries.stream().filter(e -> e.isDone() && !e.isCompletedExceptionally()).count();
  }

  private static void assertRejected(CompletableFuture<Ticket> entry) {
    Throwable cause =
        assertThrows(ExecutionException.class, () -> entry.get(10, TimeUnit.SECONDS)).getCause();
    assertEquals(ErrorType.SERVICE_UNAVAILABLE, ((ServiceException) cause).type());
  }

  @Test
  void admitsInArrivalOrderAndBoundsQueue() {
    var entries = enter(1 + Bulkhead.MAX_WAITING);
    assertRejected(enter(1).get(0));
    assertEquals(Bulkhead.MAX_WAITING, bulkhead.waiting());
    for (int i = 1; i < entries.size(); i++) {
      assertFalse(entries.get(i).isDone());
      entries.get(i - 1).getNow(null).release();
      assertEquals(1, bulkhead.inFlight());
    }
  }

  @Test
  void rejectsWithoutWaitingOnceStalled() {
    var entries = enter(2);
    seconds.set(3);
    assertTrue(enter(1).get(0).isCompletedExceptionally());
    assertRejected(entries.get(1));
    entries.get(0).join().release();
    assertEquals(0, bulkhead.inFlight());
  }

  @Test
  void boundsWaitOnSlowInstance() {
    var entries = enter(10);
    while (seconds.get() <= 5) {
      entries.get((int) seconds.getAndIncrement()).join().release();
    }
    assertRejected(entries.get(9));
  }

  @Test
  void stuckTableLeavesOthersTheirShare() {
    bulkhead.concurrency(8);
    var stuck = enter(20);
    assertEquals(8, admitted(stuck), "a table that is alone gets everything");
    seconds.set(3);
    var neighbor = enter("account", "other", 20);
    assertEquals(4, admitted(neighbor));
    assertRejected(stuck.get(19));
    neighbor.get(0).join().release();
    assertEquals(5, admitted(neighbor));
    assertEquals(4, admitted(enter("second", "table", 20)));
    assertEquals(2, admitted(enter("third", "table", 20)), "an account's share, from the reserve");
    assertEquals(1, admitted(enter("account", "third", 20)), "one request of an idle table");
    Stream.of("a", "b", "c", "d", "e", "f").forEach(table -> enter("account", table, 1));
    assertEquals(24, bulkhead.inFlight(), "three times the limit is the most");
  }

  @Test
  void stuckTablesOfOneAccountLeaveTheReserveToOthers() {
    bulkhead.concurrency(12);
    List<Long> admitted =
        Stream.of("a", "b", "c", "d", "e")
            .map(name -> admitted(enter("account", name, 20)))
            .toList();
    assertEquals(List.of(12L, 6L, 4L, 2L, 1L), admitted, "shares end at twice the limit");
    assertEquals(6, admitted(enter("second", "table", 20)));
  }

  @Test
  void stuckWritesLeaveRoomForReadsOfTheirTable() {
    bulkhead.concurrency(8);
    enter(20);
    assertTrue(bulkhead.enter(new User("account", "table", "GetItem"), 0).isDone());
  }

  @Test
  void shedsLargestBacklogFirst() {
    var heavy = enter(1 + Bulkhead.MAX_WAITING);
    var light = enter("account", "other", 3);
    assertRejected(heavy.get(heavy.size() - 1));
    assertRejected(heavy.get(heavy.size() - 2));
    assertFalse(light.get(2).isDone());
    var large = bulkhead.enter(new User("account", "other", "X"), Bulkhead.MAX_WAITING_BYTES);
    assertRejected(large);
    assertFalse(light.get(2).isDone());
  }

  @Test
  void queuedRequestsDoNotStarveJobs() {
    var entries = enter(2);
    enter("second", "table", 1).get(0).join();
    assertTrue(bulkhead.tryEnter());
    assertFalse(bulkhead.tryEnter());
    bulkhead.exit();
    assertFalse(entries.get(1).isDone());
  }

  @Test
  void jobsRestOnlyWhileRequestsAreBusy() {
    Duration work = Duration.ofMillis(100);
    bulkhead.concurrency(64);
    assertEquals(Duration.ZERO, bulkhead.restAfter(work));
    var entries = enter(32);
    seconds.set(1);
    entries.forEach(entry -> entry.join().release());
    assertEquals(work.multipliedBy(3), bulkhead.restAfter(work));
    assertEquals(Duration.ofSeconds(1), bulkhead.restAfter(Duration.ofMinutes(1)));
    seconds.set(2);
    assertEquals(Duration.ZERO, bulkhead.restAfter(work));
  }
}
