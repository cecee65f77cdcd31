package io.stillpoint.migration;

import static io.stillpoint.engine.codec.FieldType.BOOLEAN;
import static io.stillpoint.engine.codec.FieldType.HEX_KEY;
import static io.stillpoint.engine.codec.FieldType.INT;
import static io.stillpoint.engine.codec.FieldType.ISO_TIME;
import static io.stillpoint.engine.codec.FieldType.LINES;
import static io.stillpoint.engine.codec.FieldType.LONG;
import static io.stillpoint.engine.codec.FieldType.TEXT;
import static io.stillpoint.engine.codec.FieldType.enumOf;
import static io.stillpoint.engine.codec.FieldType.listOf;
import static io.stillpoint.engine.codec.FieldType.objectOf;
import static java.util.Objects.requireNonNullElse;

import io.stillpoint.backup.files.SourceCursor;
import io.stillpoint.engine.codec.FieldType;
import io.stillpoint.engine.codec.Fields;
import io.stillpoint.migration.Checkpoint.Backlog;
import io.stillpoint.migration.Checkpoint.Listing;
import io.stillpoint.migration.Checkpoint.Messages;
import io.stillpoint.migration.Checkpoint.Pass;
import io.stillpoint.migration.Checkpoint.StreamPosition;
import io.stillpoint.migration.MigrationState.CatchingUp;
import io.stillpoint.migration.MigrationState.Compared;
import io.stillpoint.migration.MigrationState.Comparing;
import io.stillpoint.migration.MigrationState.Copying;
import io.stillpoint.migration.MigrationState.Draining;
import io.stillpoint.migration.MigrationState.FinalComparison;
import io.stillpoint.migration.MigrationState.FinishRequest;
import io.stillpoint.migration.MigrationState.Following;
import io.stillpoint.migration.MigrationState.Stopped;
import io.stillpoint.migration.ScanProgress.Segment;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads format 1 of a {@link Checkpoint}, which is no longer written. It is a flat object that
 * spells the state as a phase and flags, and an absent value as an empty string, 0 or the epoch. No
 * other class knows these markers.
 *
 * @param fromExport whether the first copy loads an export
 */
record FlatCheckpoint(Fields<Checkpoint> fields, boolean fromExport) {
  /** The position of a segment that has been scanned to its end. */
  private static final String DONE = "done";

  /** One line for each segment: its last key, nothing before its first page, or {@link #DONE}. */
  private static final FieldType<List<Segment>> OPEN_SEGMENTS =
      TEXT.as(
          "a list of segments",
          FlatCheckpoint::parseSegments,
          value -> {
            throw neverWritten();
          });

  private enum Phase {
    COPYING,
    CATCHING_UP,
    FOLLOWING
  }

  /** Returns whether the fields have this format, which has no format number. */
  boolean isPresent() {
    return optional("phase", TEXT) != null;
  }

  Checkpoint read() {
    return new Checkpoint(
        state(),
        listing(),
        stream(),
        new Backlog(timeUnlessEpoch("synced"), required("dirty", BOOLEAN)),
        lastPass(),
        timeUnlessEpoch("compared"),
        new Messages(
            required("source", TEXT), required("problem", TEXT), required("notes", LINES)));
  }

  private MigrationState state() {
    Phase phase = required("phase", enumOf(Phase.class));
    // During the first copy, this says that a comparison follows.
    boolean comparing = required("comparing", BOOLEAN);
    Long repairedBefore = optional("repairedBefore", LONG);
    if (required("stopped", BOOLEAN)) {
      return new Stopped(phase == Phase.COPYING ? new Copying(firstCopy(), comparing) : null);
    } else if (phase == Phase.COPYING) {
      return new Copying(firstCopy(), comparing);
    } else if (repairedBefore != null) {
      return new FinalComparison(request(), comparison(), repairedBefore);
    } else if (optional("confirmed", BOOLEAN) != null) {
      return new Compared(request());
    } else if (comparing) {
      return new Comparing(comparison(), phase == Phase.FOLLOWING);
    } else if (request().quietSeconds() > 0) {
      return new Draining(request(), requireNonNullElse(optional("trustsStream", BOOLEAN), false));
    }
    return phase == Phase.FOLLOWING ? new Following() : new CatchingUp();
  }

  private PassProgress firstCopy() {
    ScanProgress scan = scan();
    if (!fromExport) {
      return scan;
    }
    return new ExportProgress(
        scan.started(),
        new SourceCursor.Checkpoint(
            required("parts", INT), required("offset", LONG), scan.items(), 0));
  }

  private ScanProgress scan() {
    return new ScanProgress(
        required("scanStarted", ISO_TIME),
        required("scanned", LONG),
        required("segments", OPEN_SEGMENTS));
  }

  private static List<Segment> parseSegments(String text) {
    String[] positions = text.split("\n", -1);
    List<Segment> open = new ArrayList<>();
    for (int number = 0; number < SourceTable.SEGMENTS; number++) {
      String position = positions[number];
      if (!position.equals(DONE)) {
        open.add(new Segment(number, position.isEmpty() ? null : position));
      }
    }
    return open;
  }

  private ComparisonProgress comparison() {
    return new ComparisonProgress(
        scan(), optional("extrasFrom", HEX_KEY), required("differences", LONG));
  }

  private FinishRequest request() {
    return new FinishRequest(required("quietSeconds", LONG), required("finishExpires", ISO_TIME));
  }

  private @Nullable Listing listing() {
    String tableId = required("sourceId", TEXT);
    return tableId.isEmpty()
        ? null
        : new Listing(tableId, required("total", LONG), required("listed", ISO_TIME));
  }

  private @Nullable StreamPosition stream() {
    String arn = required("streamArn", TEXT);
    List<Shard> shards = required("shards", listOf(objectOf(Shard::layout)));
    return arn.isEmpty() ? null : new StreamPosition(arn, new ArrayList<>(shards));
  }

  private Pass lastPass() {
    long differences = required("differences", LONG);
    Long millis = optional("passMillis", LONG);
    return millis == null
        ? new Pass(required("scanned", LONG), differences, null)
        : new Pass(required("passItems", LONG), differences, Duration.ofMillis(millis));
  }

  private @Nullable Instant timeUnlessEpoch(String name) {
    Instant time = required(name, ISO_TIME);
    return time.equals(Instant.EPOCH) ? null : time;
  }

  private <V> V required(String name, FieldType<V> type) {
    return fields.required(
        name,
        type,
        value -> {
          throw neverWritten();
        });
  }

  private <V> @Nullable V optional(String name, FieldType<V> type) {
    return fields.optional(
        name,
        type,
        value -> {
          throw neverWritten();
        });
  }

  private static UnsupportedOperationException neverWritten() {
    return new UnsupportedOperationException("Format 1 is only read");
  }
}
