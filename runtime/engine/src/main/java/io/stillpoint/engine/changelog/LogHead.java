package io.stillpoint.engine.changelog;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.format.table.StreamDefinition;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/**
 * The extent of a table's log. Every change to the log replaces the head conditionally, which
 * fences all other sequencers.
 *
 * @param first the oldest chunk that has not been trimmed
 * @param next the number of the next chunk
 * @param time in epoch microseconds; no record in the log is later, and no future record will be
 *     earlier
 * @param streams the chunks of each stream that the sequencer has seen, by stream ID
 * @param expectation holds while the stored head is still this one
 */
public record LogHead(
    long first, long next, long time, Map<Long, Span> streams, Expectation expectation) {
  static final EntryKey KEY = new EntryKey(Bytes.utf8("head"), Bytes.EMPTY);
  private static final byte FORMAT = 1;

  /**
   * The chunks from {@code start} (inclusive) to {@code end} (exclusive) hold all records of a
   * stream.
   */
  public record Span(long start, long end) {
    /** Returns whether the stream is disabled and all of its records are in the log. */
    public boolean isClosed() {
      return end != Long.MAX_VALUE;
    }
  }

  /** Returns the span of a stream in the table's current definition. */
  public Span span(StreamDefinition stream) {
    return streams.getOrDefault(stream.id(), new Span(next, Long.MAX_VALUE));
  }

  Bytes encode() {
    ByteBuffer out = ByteBuffer.allocate(1 + 3 * Long.BYTES * (1 + streams.size()));
    out.put(FORMAT).putLong(first).putLong(next).putLong(time);
    streams.forEach((id, span) -> out.putLong(id).putLong(span.start()).putLong(span.end()));
    return Bytes.wrap(out.array());
  }

  /** Decodes the stored head, which is null for an empty log. */
  static LogHead decode(Entry entry) {
    if (entry == null) {
      return new LogHead(0, 0, 0, Map.of(), Expectation.absent());
    }
    ByteBuffer in = ByteBuffer.wrap(entry.value().array());
    if (in.get() != FORMAT) {
      throw new InternalException("The change log is not in format " + FORMAT);
    }
    long first = in.getLong();
    long next = in.getLong();
    long time = in.getLong();
    Map<Long, Span> streams = new HashMap<>();
    while (in.hasRemaining()) {
      streams.put(in.getLong(), new Span(in.getLong(), in.getLong()));
    }
    return new LogHead(first, next, time, Map.copyOf(streams), Expectation.unchanged(entry));
  }
}
