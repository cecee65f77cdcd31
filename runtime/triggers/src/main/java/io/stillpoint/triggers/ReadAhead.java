package io.stillpoint.triggers;

import io.stillpoint.protocol.memory.MemoryBudget;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * The events that follow a shard's current one. A read takes several round trips, so a shard that
 * is behind reads many events at once. They can be dropped at any time, because the shard then
 * reads them again. Not thread-safe.
 */
final class ReadAhead {
  private static final int MAX_EVENTS = 16;
  private static final int MAX_RECORDS = 2_000;

  private final Deque<Event> events = new ArrayDeque<>();
  private final MemoryBudget.Reservation memory;

  ReadAhead(MemoryBudget budget) {
    memory = budget.newReservation();
  }

  /** Returns how many records to read at once. The reader also limits them to about 1 MB. */
  static int recordsPerRead(int batchSize) {
    return batchSize * Math.max(1, Math.min(MAX_EVENTS, MAX_RECORDS / batchSize));
  }

  /** Replaces the events, but keeps none unless half of the budget stays free for other shards. */
  void offer(List<Event> following) {
    clear();
    if (memory.tryReserveWorstCase(
        following.stream().mapToLong(event -> event.json().length()).sum())) {
      events.addAll(following);
    }
  }

  boolean isEmpty() {
    return events.isEmpty();
  }

  /** Removes the next event. The caller must account for its memory. */
  Event take() {
    Event event = events.remove();
    memory.resize(memory.bytes() - event.json().length());
    return event;
  }

  void clear() {
    events.clear();
    memory.close();
  }
}
