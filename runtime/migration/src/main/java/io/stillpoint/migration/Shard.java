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

/** Reads one shard of the source's stream, and detects records that it has missed. */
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

  /** An empty page need not be the end of a shard, so this many must follow before it counts. */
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
      throw trimmed();
    } else if (iterator.isEmpty()) {
      status = Status.CLOSED;
      readTo = now;
    }
    quietPages = changed ? 0 : quietPages + 1;
    return changed;
  }

  /**
   * Gets an iterator. A quiet shard has no untrimmed record to resume at, so it is read again from
   * its start, which {@link #readTo} shows to be early enough.
   */
  private void open(SourceTable source, String streamArn, Instant now) {
    boolean latest = status == Status.UNANCHORED;
    boolean resumes = !sequence.equals(NO_RECORD) && position.plus(RETENTION).isAfter(now);
    iterator =
        text(
            source.call(
                "GetShardIterator",
                out ->
                    out.member("StreamArn", streamArn)
                        .member("ShardId", id)
                        .member(
                            "ShardIteratorType",
                            latest ? "LATEST" : resumes ? "AT_SEQUENCE_NUMBER" : "TRIM_HORIZON")
                        .member("SequenceNumber", resumes ? sequence : null)),
            "ShardIterator");
    status = resumes ? Status.REOPENED : Status.OPEN;
    readTo = latest ? now : readTo;
    emptyPagesNeeded = latest ? 0 : resumes ? MAX_EMPTY_PAGES : emptyPagesUntil(now);
  }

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
          throw trimmed();
        }
        known = number;
        sequence = change.text("SequenceNumber");
        long created = number(change, "ApproximateCreationDateTime");
        position =
            created == 0 || created > now.getEpochSecond() ? now : Instant.ofEpochSecond(created);
        advanced = true;
        // TTL goes on at a fenced source, and the copy's own TTL will delete the same items.
        changed |= !text(child(record, "userIdentity"), "Type").equals("Service");
      } else if (status == Status.REOPENED) {
        status = Status.OPEN;
        advanced = true;
      }
    }
    boolean full = records.size() >= PAGE_RECORDS;
    emptyPagesNeeded =
        Math.max(full ? 1 : 0, advanced ? emptyPagesUntil(now) : emptyPagesNeeded - 1);
    Instant reached = advanced || emptyPagesNeeded > 0 ? position : now;
    readTo = reached.isAfter(readTo) ? reached : readTo;
    return changed;
  }

  /** Allows for one empty page for each minute that lies ahead. */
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
