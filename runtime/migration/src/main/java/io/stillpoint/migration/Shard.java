package io.stillpoint.migration;

import static io.stillpoint.engine.codec.FieldType.ISO_TIME;
import static io.stillpoint.engine.codec.FieldType.LONG;
import static io.stillpoint.engine.codec.FieldType.TEXT;
import static io.stillpoint.engine.codec.FieldType.enumOf;
import static io.stillpoint.migration.SourceTable.child;
import static io.stillpoint.migration.SourceTable.number;
import static io.stillpoint.migration.SourceTable.text;

import io.stillpoint.engine.codec.Fields;
import io.stillpoint.engine.codec.Layout;
import io.stillpoint.protocol.json.JsonFields;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads one shard of the source's stream, and detects records that it has missed.
 *
 * <p>GetRecords can return an empty page in the middle of a shard, and does not say whether more
 * records follow. A shard therefore counts as read up to the present only after a run of empty
 * pages, which is the longer the older its last record is.
 */
final class Shard {
  /** DynamoDB keeps records for 24 hours. The last hour is a margin for differing clocks. */
  static final Duration RETENTION = Duration.ofHours(23);

  private static final int PAGE_RECORDS = 1_000;

  /** DynamoDB closes a shard after about four hours, which limits a stretch without records. */
  private static final int MAX_EMPTY_PAGES = 240;

  private static final int CLOCK_TOLERANCE_MINUTES = 5;

  /** Lower than any sequence number. */
  private static final String NO_RECORD = "0";

  /** The constant names are stored. */
  enum Status {
    /** Reading will begin at the end. Nothing may be copied before it has. */
    UNANCHORED,
    OPEN,
    /** The shard was reopened at its last known record, which must come again to rule out a gap. */
    REOPENED,
    CLOSED
  }

  final String id;

  /** The ID of the shard that this one continues; empty if the source names none. */
  final String parent;

  Status status;

  /** Every record before this time has been read. */
  Instant readTo;

  /** The time of the last record, or before there is one, the shard's earliest possible start. */
  private Instant position;

  /** The sequence number of the last record, or {@link #NO_RECORD}. */
  private String sequence = NO_RECORD;

  /** Where reading continues; empty if the shard is closed or has to be opened. */
  private String iterator = "";

  /** How many more empty pages it takes until the shard counts as read up to the present. */
  private long emptyPagesNeeded;

  /** The number of pages since a client's last change. Not stored. */
  int quietPages;

  Shard(String id, String parent, Status status, Instant position, Instant readTo) {
    this.id = id;
    this.parent = parent;
    this.status = status;
    this.position = position;
    this.readTo = readTo;
  }

  boolean isBehind() {
    return status != Status.CLOSED && (iterator.isEmpty() || emptyPagesNeeded > 0);
  }

  /** Reads a page and passes on its keys. Returns whether a client has changed an item. */
  boolean poll(SourceTable source, String streamArn, Instant now, Consumer<JsonFields> keys) {
    if (status != Status.UNANCHORED && readTo.plus(RETENTION).isBefore(now)) {
      throw SourceException.fatal(
          "The stream was last read up to " + readTo + ", and may have been trimmed since.");
    }
    if (iterator.isEmpty()) {
      open(source, streamArn, now);
    }
    boolean changed = false;
    try {
      if (!iterator.isEmpty()) {
        JsonFields page =
            source.call(
                "GetRecords",
                out -> out.member("ShardIterator", iterator).member("Limit", PAGE_RECORDS));
        changed = read(page.children("Records"), now, keys);
        iterator = text(page, "NextShardIterator");
      }
    } catch (SourceException e) {
      if (!e.is("ExpiredIteratorException")) {
        throw e;
      }
      iterator = "";
      return false;
    }
    if (status == Status.REOPENED && (iterator.isEmpty() || emptyPagesNeeded == 0)) {
      // The shard has been read to its end, and the last known record has not come again.
      throw trimmed();
    } else if (iterator.isEmpty()) {
      status = Status.CLOSED;
      readTo = now;
    }
    quietPages = changed ? 0 : quietPages + 1;
    return changed;
  }

  /** Gets the shard's first iterator, or replaces one that has expired. */
  private void open(SourceTable source, String streamArn, Instant now) {
    boolean resumes = !sequence.equals(NO_RECORD) && position.plus(RETENTION).isAfter(now);
    if (status == Status.UNANCHORED) {
      iterator = requestIterator(source, streamArn, "LATEST", null);
      readTo = now;
      emptyPagesNeeded = 0;
    } else if (resumes) {
      iterator = requestIterator(source, streamArn, "AT_SEQUENCE_NUMBER", sequence);
      // Wait as long as possible for that record, because its absence stops the migration.
      emptyPagesNeeded = MAX_EMPTY_PAGES;
    } else {
      // There is no untrimmed record to resume at. The oldest record is early enough, because
      // poll() has checked that readTo is within the retention period.
      iterator = requestIterator(source, streamArn, "TRIM_HORIZON", null);
      emptyPagesNeeded = emptyPagesUntil(now);
    }
    status = resumes ? Status.REOPENED : Status.OPEN;
  }

  private String requestIterator(
      SourceTable source, String streamArn, String type, @Nullable String sequenceNumber) {
    JsonFields response =
        source.call(
            "GetShardIterator",
            out ->
                out.member("StreamArn", streamArn)
                    .member("ShardId", id)
                    .member("ShardIteratorType", type)
                    .member("SequenceNumber", sequenceNumber));
    return text(response, "ShardIterator");
  }

  /** Passes on the keys of a page. Returns whether it has a new record of a client's change. */
  private boolean read(List<JsonFields> records, Instant now, Consumer<JsonFields> keys) {
    BigInteger known = new BigInteger(sequence);
    boolean advanced = false;
    boolean changed = false;
    for (JsonFields record : records) {
      JsonFields change = record.child("dynamodb");
      keys.accept(change.child("Keys"));
      BigInteger number = new BigInteger(change.text("SequenceNumber"));
      if (number.compareTo(known) > 0) {
        if (status == Status.REOPENED) {
          // A new record has come before the last known one, so that one is gone.
          throw trimmed();
        }
        known = number;
        sequence = change.text("SequenceNumber");
        position = creationTime(change, now);
        advanced = true;
        // TTL goes on at a fenced source, and the copy's own TTL will delete the same items.
        changed |= !text(child(record, "userIdentity"), "Type").equals("Service");
      } else if (status == Status.REOPENED) {
        // A known record has come again, so nothing after it was trimmed.
        status = Status.OPEN;
        advanced = true;
      }
    }
    // Progress starts a new run of empty pages. Any other page counts as an empty one.
    long needed = advanced ? emptyPagesUntil(now) : emptyPagesNeeded - 1;
    // More records probably wait behind a full page, however recent its last one is.
    int atLeast = records.size() >= PAGE_RECORDS ? 1 : 0;
    emptyPagesNeeded = Math.max(atLeast, needed);

    boolean reachedPresent = !advanced && emptyPagesNeeded == 0;
    Instant reached = reachedPresent ? now : position;
    // A time in the future comes from a wrong clock, and would pass for a quiet source.
    boolean correctsClock = readTo.isAfter(now) && (reachedPresent || advanced);
    if (reached.isAfter(readTo) || correctsClock) {
      readTo = reached;
    }
    return changed;
  }

  /** Returns the time of a record, or {@code now} if it has none or one in the future. */
  private static Instant creationTime(JsonFields change, Instant now) {
    long seconds = number(change, "ApproximateCreationDateTime");
    return seconds == 0 || seconds > now.getEpochSecond() ? now : Instant.ofEpochSecond(seconds);
  }

  /** Allows for one empty page for each minute between {@link #position} and now. */
  private long emptyPagesUntil(Instant now) {
    long minutes = Duration.between(position, now).toMinutes() - CLOCK_TOLERANCE_MINUTES;
    return Math.max(0, Math.min(MAX_EMPTY_PAGES, minutes));
  }

  private SourceException trimmed() {
    return SourceException.fatal(
        "The records from " + sequence + " in " + id + " have been trimmed.");
  }

  /** Declares the stored fields, as a {@link Layout} does. */
  static Shard layout(Fields<Shard> fields) {
    Shard shard =
        new Shard(
            fields.required("id", TEXT, s -> s.id),
            fields.required("parent", TEXT, s -> s.parent),
            fields.required("status", enumOf(Status.class), s -> s.status),
            fields.required("position", ISO_TIME, s -> s.position),
            fields.required("readTo", ISO_TIME, s -> s.readTo));
    shard.sequence = fields.required("sequence", TEXT, s -> s.sequence);
    shard.iterator = fields.required("iterator", TEXT, s -> s.iterator);
    shard.emptyPagesNeeded = fields.required("emptyPagesNeeded", LONG, s -> s.emptyPagesNeeded);
    return shard;
  }
}
