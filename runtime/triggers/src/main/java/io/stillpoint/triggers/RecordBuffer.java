package io.stillpoint.triggers;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.changelog.Bookmark;
import io.stillpoint.engine.changelog.LogRecord;
import io.stillpoint.engine.changelog.stream.RecordJson;
import io.stillpoint.engine.changelog.stream.StreamReader;
import io.stillpoint.engine.time.Countdown;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.format.entry.WriteTimes;
import io.stillpoint.protocol.json.JsonWriter;
import io.stillpoint.protocol.memory.MemoryBudget;
import io.stillpoint.protocol.model.ShardIterator;
import io.stillpoint.protocol.model.StreamRef;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The records that a shard has read and its filters have matched, until they become an event. They
 * wait here for the batching window, or because a shard that is behind reads many events at once.
 * They lie after the checkpoint, so they can be dropped at any time: the shard then reads them
 * again. Not thread-safe.
 */
final class RecordBuffer {
  /** So many bytes end a batching window. */
  private static final int FULL_BYTES = 1 << 20;

  private record Entry(Event.Part part, Bytes json, Countdown window) {}

  private final Trigger trigger;
  private final Predicate<Bytes> filter;
  private final EngineClock clock;
  private final MemoryBudget.Reservation memory;
  private final Deque<Entry> entries = new ArrayDeque<>();
  private long bytes;
  private long filteredAtEnd;
  private Optional<Bookmark> end = Optional.empty();

  RecordBuffer(Trigger trigger, Predicate<Bytes> filter, EngineClock clock, MemoryBudget budget) {
    this.trigger = trigger;
    this.filter = filter;
    this.clock = clock;
    memory = budget.newReservation();
  }

  /** Adds the page that follows {@link #end}. */
  void add(StreamReader.Records page) {
    StreamRef stream = trigger.stream();
    for (LogRecord record : page.records()) {
      JsonWriter out = new JsonWriter();
      RecordJson.writeForLambda(out, page.shard(), record, trigger.region(), stream);
      Bytes json = out.toBytes();
      if (filter.test(json)) {
        Instant time = WriteTimes.toInstant(record.time());
        var part =
            new Event.Part(page.shard().sequenceNumber(record), time, record.end(), filteredAtEnd);
        entries.add(new Entry(part, json, windowFrom(time)));
        bytes += json.length();
        filteredAtEnd = 0;
      } else {
        filteredAtEnd++;
      }
      end = Optional.of(record.end());
    }
    ShardIterator next = page.next();
    if (next != null) {
      end = Optional.of(new Bookmark(next.position(), next.nonce()));
    }
  }

  /** Counts from the write, so that a takeover does not begin the window again. */
  private Countdown windowFrom(Instant written) {
    Duration window = trigger.definition().batchingWindow();
    Duration age = Duration.between(written, clock.instant());
    return clock.after(age.isNegative() ? window : window.minus(age));
  }

  /** Returns where the next read begins, or empty if that is at the checkpoint. */
  Optional<Bookmark> end() {
    return end;
  }

  /** Returns how many records were filtered out after the last match. */
  long filteredAtEnd() {
    return filteredAtEnd;
  }

  boolean isEmpty() {
    return entries.isEmpty();
  }

  Instant oldestTime() {
    return entries.element().part().time();
  }

  /** Returns what is left of the oldest record's batching window; empty without records. */
  Optional<Duration> windowLeft() {
    return Optional.ofNullable(entries.peek()).map(oldest -> oldest.window().remaining());
  }

  /** Returns whether an event is due (Lambda Developer Guide, "Batching behavior"). */
  boolean hasEvent(int batchSize) {
    return entries.size() >= batchSize
        || bytes >= FULL_BYTES
        || windowLeft().filter(Duration::isZero).isPresent();
  }

  /**
   * Accounts for the records, unless that would leave other shards less than half of the budget.
   */
  boolean tryKeep() {
    return memory.tryReserveWorstCase(bytes);
  }

  /** Removes the oldest records. The caller must account for the event's memory. */
  Event take(int batchSize) {
    JsonWriter out = new JsonWriter().object().name("Records").array();
    List<Event.Part> parts = new ArrayList<>();
    while (parts.size() < batchSize && !entries.isEmpty()) {
      Entry entry = entries.remove();
      out.raw(entry.json());
      parts.add(entry.part());
      bytes -= entry.json().length();
    }
    if (!tryKeep()) {
      clear();
    }
    return new Event(out.endArray().endObject().toBytes(), parts);
  }

  void clear() {
    entries.clear();
    bytes = 0;
    filteredAtEnd = 0;
    end = Optional.empty();
    memory.close();
  }
}
