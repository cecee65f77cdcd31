package io.stillpoint.migration;

import static java.util.Objects.requireNonNullElse;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.backup.files.SourceCursor;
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
import io.stillpoint.migration.MigrationState.Finishing;
import io.stillpoint.migration.MigrationState.Following;
import io.stillpoint.migration.MigrationState.Stopped;
import io.stillpoint.migration.ScanProgress.Segment;
import io.stillpoint.protocol.json.JsonFields;
import io.stillpoint.protocol.json.JsonWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Converts a {@link Checkpoint} to and from its stored form, a flat JSON object. That form spells
 * the state as a phase and flags, and an absent value as an empty string, 0 or the epoch. No other
 * class knows these markers.
 */
final class CheckpointFormat {
  /** The position of a segment that has been scanned to its end. */
  private static final String DONE = "done";

  /** The constant names are stored. */
  private enum Phase {
    COPYING,
    CATCHING_UP,
    FOLLOWING
  }

  private CheckpointFormat() {}

  static Bytes encode(Checkpoint checkpoint) {
    JsonWriter out = new JsonWriter().object();
    writeState(out, checkpoint);
    writeProgress(out, checkpoint);
    writeStream(out, checkpoint);
    Messages messages = checkpoint.messages();
    out.member("source", messages.source()).member("problem", messages.problem());
    out.member("notes", String.join("\n", messages.notes()));
    return out.endObject().toBytes();
  }

  private static void writeState(JsonWriter out, Checkpoint checkpoint) {
    MigrationState state = checkpoint.state();
    Copying copying = checkpoint.firstCopy();
    out.member("phase", phase(checkpoint).name()).member("stopped", state instanceof Stopped);
    out.member(
        "comparing", copying == null ? checkpoint.comparison() != null : copying.comparesNext());
    FinishRequest request = state instanceof Finishing finishing ? finishing.request() : null;
    out.member("quietSeconds", request == null ? 0 : request.quietSeconds());
    out.member("finishExpires", format(request == null ? null : request.expires()));
    if (state instanceof Draining draining) {
      out.member("trustsStream", draining.trustsStream());
    } else if (state instanceof FinalComparison comparing) {
      out.member("repairedBefore", comparing.repairedBefore());
    } else if (state instanceof Compared) {
      out.member("confirmed", true);
    }
  }

  private static Phase phase(Checkpoint checkpoint) {
    MigrationState state = checkpoint.state();
    if (checkpoint.firstCopy() != null) {
      return Phase.COPYING;
    } else if (state instanceof Comparing comparing) {
      return comparing.caughtUp() ? Phase.FOLLOWING : Phase.CATCHING_UP;
    }
    return state instanceof CatchingUp ? Phase.CATCHING_UP : Phase.FOLLOWING;
  }

  private static void writeProgress(JsonWriter out, Checkpoint checkpoint) {
    ScanProgress scan = checkpoint.scan();
    String[] segments = new String[SourceTable.SEGMENTS];
    Arrays.fill(segments, DONE);
    if (scan != null) {
      scan.openSegments()
          .forEach(open -> segments[open.number()] = requireNonNullElse(open.after(), ""));
    }
    out.member("segments", String.join("\n", segments)).member("scanned", checkpoint.scanned());
    out.member("scanStarted", format(scan == null ? null : scan.started()));
    Copying copying = checkpoint.firstCopy();
    var export = copying == null ? SourceCursor.Checkpoint.START : copying.export();
    out.member("parts", export.parts()).member("offset", export.offset());
    ComparisonProgress comparison = checkpoint.comparison();
    EntryKey extrasFrom = comparison == null ? null : comparison.extrasFrom();
    out.member("extrasFrom", extrasFrom == null ? null : extrasFrom.joined().hex());
    out.member("differences", checkpoint.differences());
    out.member("compared", format(checkpoint.compared()));
    Pass last = checkpoint.lastPass();
    if (last.duration() != null) {
      out.member("passItems", last.items()).member("passMillis", last.duration().toMillis());
    }
  }

  private static void writeStream(JsonWriter out, Checkpoint checkpoint) {
    Listing listing = requireNonNullElse(checkpoint.listing(), new Listing("", 0, Instant.EPOCH));
    out.member("sourceId", listing.tableId()).member("total", listing.items());
    out.member("listed", format(listing.time()));
    out.member("synced", format(checkpoint.backlog().synced()));
    out.member("dirty", checkpoint.backlog().dirty());
    var stream = requireNonNullElse(checkpoint.stream(), new StreamPosition("", List.of()));
    out.member("streamArn", stream.arn()).name("shards").array();
    stream.shards().forEach(shard -> shard.encode(out));
    out.endArray();
  }

  private static String format(@Nullable Instant time) {
    return requireNonNullElse(time, Instant.EPOCH).toString();
  }

  /** Throws {@code IllegalArgumentException} if the value is malformed. */
  static Checkpoint decode(Bytes value) {
    JsonFields json = JsonFields.parse(value);
    String tableId = json.text("sourceId");
    String arn = json.text("streamArn");
    List<Shard> shards = json.children("shards").stream().map(Shard::decode).toList();
    return new Checkpoint(
        readState(json),
        tableId.isEmpty() ? null : new Listing(tableId, json.number("total"), json.time("listed")),
        arn.isEmpty() ? null : new StreamPosition(arn, new ArrayList<>(shards)),
        new Backlog(optionalTime(json, "synced"), json.flag("dirty")),
        readPass(json),
        optionalTime(json, "compared"),
        new Messages(
            json.text("source"), json.text("problem"), json.text("notes").lines().toList()));
  }

  private static MigrationState readState(JsonFields json) {
    Phase phase = Phase.valueOf(json.text("phase"));
    if (json.flag("stopped")) {
      return new Stopped(phase == Phase.COPYING ? readCopying(json) : null);
    } else if (phase == Phase.COPYING) {
      return readCopying(json);
    } else if (has(json, "repairedBefore")) {
      return new FinalComparison(
          readRequest(json), readComparison(json), json.number("repairedBefore"));
    } else if (has(json, "confirmed")) {
      return new Compared(readRequest(json));
    } else if (json.flag("comparing")) {
      return new Comparing(readComparison(json), phase == Phase.FOLLOWING);
    } else if (json.number("quietSeconds") > 0) {
      return new Draining(
          readRequest(json), has(json, "trustsStream") && json.flag("trustsStream"));
    }
    return phase == Phase.FOLLOWING ? new Following() : new CatchingUp();
  }

  private static FinishRequest readRequest(JsonFields json) {
    return new FinishRequest(json.number("quietSeconds"), json.time("finishExpires"));
  }

  private static Pass readPass(JsonFields json) {
    long differences = json.number("differences");
    return has(json, "passMillis")
        ? new Pass(
            json.number("passItems"), differences, Duration.ofMillis(json.number("passMillis")))
        : new Pass(json.number("scanned"), differences, null);
  }

  private static Copying readCopying(JsonFields json) {
    return new Copying(
        readScan(json),
        new SourceCursor.Checkpoint(
            (int) json.number("parts"), json.number("offset"), json.number("scanned"), 0),
        json.flag("comparing"));
  }

  private static ComparisonProgress readComparison(JsonFields json) {
    String from = SourceTable.text(json, "extrasFrom");
    return new ComparisonProgress(
        readScan(json),
        from.isEmpty() ? null : EntryKey.split(Bytes.wrap(HexFormat.of().parseHex(from))),
        json.number("differences"));
  }

  private static ScanProgress readScan(JsonFields json) {
    String[] positions = json.text("segments").split("\n", -1);
    List<Segment> open = new ArrayList<>();
    for (int number = 0; number < SourceTable.SEGMENTS; number++) {
      String position = positions[number];
      if (!position.equals(DONE)) {
        open.add(new Segment(number, position.isEmpty() ? null : position));
      }
    }
    return new ScanProgress(json.time("scanStarted"), json.number("scanned"), open);
  }

  private static boolean has(JsonFields json, String name) {
    return json.object().get(name) != null;
  }

  private static @Nullable Instant optionalTime(JsonFields json, String name) {
    Instant time = json.time(name);
    return time.equals(Instant.EPOCH) ? null : time;
  }
}
