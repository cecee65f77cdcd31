package io.stillpoint.engine.changelog;

import io.stillpoint.engine.time.Countdown;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.format.table.StreamDefinition;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * Remembers which chunks this server has seen a log gain within the retention period.
 *
 * <p>A clock that is two days behind dates its records two days back, and they would expire as soon
 * as it is corrected. The monotonic clock knows better. Not thread-safe.
 */
final class YoungChunks {
  /** Chunks that arrive within this time share one entry. */
  private static final Duration RESOLUTION = Duration.ofHours(1);

  /** The chunks from a number on, which are young until a countdown has passed. */
  private record Arrival(long first, Countdown young) {}

  private final EngineClock clock;
  private final Deque<Arrival> oldestFirst = new ArrayDeque<>();

  /** The number of the next chunk. Nothing is known of those that the log had at first sight. */
  private long end = Long.MAX_VALUE;

  /** Counts from the last observation, which the next chunks follow. Empty during a sleep. */
  private Optional<Countdown> lastObserved = Optional.empty();

  YoungChunks(EngineClock clock) {
    this.clock = clock;
  }

  /**
   * Notes that the log has just begun. Another server can add chunks before this one first reads
   * the head. A log that a swap has brought looks the same, and is trimmed up to a day late.
   */
  void observeEmptyLog() {
    end = 0;
    lastObserved = Optional.of(clock.after(StreamDefinition.RETENTION));
  }

  void observe(LogHead head) {
    Countdown fromNow = clock.after(StreamDefinition.RETENTION);
    if (head.next() > end && !hasRecentArrival()) {
      oldestFirst.add(new Arrival(end, lastObserved.orElse(fromNow)));
    }
    oldestFirst.removeIf(arrival -> arrival.young().hasPassed());
    end = head.next();
    lastObserved = Optional.of(fromNow);
  }

  /** Notes that the next observation waits for a write, so that its chunks will be new then. */
  void sleep() {
    lastObserved = Optional.empty();
  }

  private boolean hasRecentArrival() {
    return !oldestFirst.isEmpty()
        && oldestFirst
                .getLast()
                .young()
                .remaining()
                .plus(RESOLUTION)
                .compareTo(StreamDefinition.RETENTION)
            > 0;
  }

  /** Returns the number of the oldest chunk that is young, or has not been observed yet. */
  long first() {
    return oldestFirst.isEmpty() ? end : oldestFirst.getFirst().first();
  }
}
