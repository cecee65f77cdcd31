package io.stillpoint.engine.changelog.stream;

import io.stillpoint.engine.changelog.Chunk;
import io.stillpoint.engine.changelog.LogHead;
import io.stillpoint.engine.changelog.LogRecord;
import io.stillpoint.format.entry.ChangeRecord;
import io.stillpoint.format.table.StreamDefinition;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The records of a stream whose partition keys hash to one value. Shards never split and have no
 * parents.
 *
 * <p>A record's SequenceNumber has DynamoDB's maximum of 40 digits: 13 for its time in epoch
 * milliseconds, 15 for its position, 8 for its nonce, the last 3 of the stream's ID, and the
 * shard's number. The nonce keeps it unique after a rollback of the database. The time only makes
 * it higher than the lost numbers, for consumers that compare them. A place without a nonce has a
 * shorter and thus lower number: the stream's ID, 18 digits for the position, and the shard's
 * number.
 *
 * @param number from 0; a single digit
 */
public record Shard(StreamDefinition stream, int number) {
  private static final long END_OF_TIME = 9_999_999_999_999L;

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
    return record.nonce() == Chunk.NO_NONCE
        ? shortNumber(record.position())
        : longNumber(
            TimeUnit.MICROSECONDS.toMillis(record.time()), record.position(), record.nonce());
  }

  /** Returns a SequenceNumber that is not above that of any record in a span. */
  public String startingNumber(LogHead.Span span) {
    return shortNumber(Chunk.firstPosition(span.start()));
  }

  /** Returns a SequenceNumber that is above that of every record in a closed span. */
  public String endingNumber(LogHead.Span span) {
    return longNumber(END_OF_TIME, Chunk.firstPosition(span.end()), Chunk.NO_NONCE);
  }

  private String shortNumber(long position) {
    return stream.id() + padded(position, 18) + number;
  }

  private String longNumber(long millis, long position, int nonce) {
    return padded(millis, 13) + padded(position, 15) + padded(nonce, 8) + longSuffix();
  }

  private String longSuffix() {
    return padded(stream.id() % 1_000, 3) + number;
  }

  private static String padded(long value, int length) {
    String digits = Long.toString(value);
    return "0".repeat(length - digits.length()) + digits;
  }

  /** Parses a SequenceNumber of this shard. Returns empty for any other text. */
  Optional<Parsed> parse(String text) {
    Matcher shortForm = Pattern.compile("0*" + stream.id() + "(\\d{18})" + number).matcher(text);
    if (shortForm.matches()) {
      return Optional.of(new Parsed(Long.parseLong(shortForm.group(1)), Chunk.NO_NONCE));
    }
    Matcher longForm = Pattern.compile("\\d{13}(\\d{15})(\\d{8})" + longSuffix()).matcher(text);
    return longForm.matches()
        ? Optional.of(
            new Parsed(Long.parseLong(longForm.group(1)), Integer.parseInt(longForm.group(2))))
        : Optional.empty();
  }
}
