package io.stillpoint.engine.changelog.stream;

import io.stillpoint.engine.changelog.Chunk;
import io.stillpoint.engine.changelog.LogHead;
import io.stillpoint.engine.changelog.LogRecord;
import io.stillpoint.format.entry.ChangeRecord;
import io.stillpoint.format.table.StreamDefinition;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The records of a stream whose partition keys hash to one value. Shards never split and have no
 * parents.
 *
 * <p>A SequenceNumber has 38 digits and no leading zero, so it fits an attribute of type N and
 * sorts alike as a number and as text: 12 digits for the record's time in hundredths of a second,
 * 15 for its position, 7 for its nonce, the last 3 of the stream's ID, and the shard's number. The
 * nonce keeps it unique after a rollback of the database. The time only makes it higher than the
 * lost numbers, for consumers that compare them.
 *
 * @param number from 0; a single digit
 */
public record Shard(StreamDefinition stream, int number) {
  private static final long MICROS_PER_TICK = 10_000;

  /** The times that have 12 digits, from the year 2001 to 2286. */
  private static final long FIRST_TICK = 100_000_000_000L;

  private static final long LAST_TICK = 999_999_999_999L;

  /** The parts of a SequenceNumber that identify a record. */
  record Parsed(long position, int nonce) {}

  /** Returns the shards of a stream in the order of their IDs. */
  public static List<Shard> allOf(StreamDefinition stream) {
    return IntStream.range(0, stream.shards())
        .mapToObj(number -> new Shard(stream, number))
        .toList();
  }

  /** Returns the ShardId. The KCL adapter reads the creation time from its middle part. */
  public String id() {
    return String.format(Locale.ROOT, "shardId-%020d-%08x", stream.id(), number);
  }

  boolean contains(ChangeRecord change) {
    return change.streamId() == stream.id() && stream.shardOf(change.hash()) == number;
  }

  LogHead.ShardKey key() {
    return new LogHead.ShardKey(stream.id(), number);
  }

  /** Returns the SequenceNumber of one of this shard's records. */
  public String sequenceNumber(LogRecord record) {
    return format(record.time() / MICROS_PER_TICK, record.position(), record.nonce());
  }

  /** Returns a SequenceNumber that is not above that of any record in a span. */
  public String startingNumber(LogHead.Span span) {
    return format(FIRST_TICK, Chunk.firstPosition(span.start()), Chunk.NO_NONCE);
  }

  /** Returns a SequenceNumber above those of a closed span, whose records end by a log time. */
  String numberAfter(LogHead.Span span, long time) {
    return format(time / MICROS_PER_TICK, Chunk.firstPosition(span.end()), Chunk.NO_NONCE);
  }

  private String format(long tick, long position, int nonce) {
    return Math.max(FIRST_TICK, Math.min(LAST_TICK, tick))
        + padded(position, 15)
        + padded(nonce, 7)
        + suffix();
  }

  private String suffix() {
    return padded(stream.id() % 1_000, 3) + number;
  }

  private static String padded(long value, int length) {
    String digits = Long.toString(value);
    return "0".repeat(length - digits.length()) + digits;
  }

  /** Parses a SequenceNumber of this shard. Returns empty for any other text. */
  Optional<Parsed> parse(String text) {

    Matcher parts = Pattern.compile("\\d{12}(\\d{15})(\\d{7})" + suffix()).matcher(text);
    return parts.matches()
        ? Optional.of(new Parsed(Long.parseLong(parts.group(1)), Integer.parseInt(parts.group(2))))
        : Optional.empty();
  }
}
