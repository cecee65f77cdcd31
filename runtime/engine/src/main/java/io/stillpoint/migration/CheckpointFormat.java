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

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.backup.files.SourceCursor;
import io.stillpoint.engine.codec.FieldType;
import io.stillpoint.engine.codec.Fields;
import io.stillpoint.engine.codec.Layout;
import io.stillpoint.engine.codec.RecordCodec;
import io.stillpoint.engine.codec.UnreadableRecordException;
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
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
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

  private static final FinishRequest NO_REQUEST = new FinishRequest(0, Instant.EPOCH);
  private static final Listing NO_LISTING = new Listing("", 0, Instant.EPOCH);
  private static final StreamPosition NO_STREAM = new StreamPosition("", List.of());

  /** One line for each segment: its last key, nothing before its first page, or {@link #DONE}. */
  private static final FieldType<List<Segment>> OPEN_SEGMENTS =
      TEXT.as(
          "a list of segments", CheckpointFormat::parseSegments, CheckpointFormat::formatSegments);

  private static final Layout<FinishRequest> REQUEST =
      fields ->
          new FinishRequest(
              fields.required("quietSeconds", LONG, FinishRequest::quietSeconds),
              fields.required("finishExpires", ISO_TIME, FinishRequest::expires));

  private static final Layout<Listing> LISTING =
      fields ->
          new Listing(
              fields.required("sourceId", TEXT, Listing::tableId),
              fields.required("total", LONG, Listing::items),
              fields.required("listed", ISO_TIME, Listing::time));

  private static final Layout<Backlog> BACKLOG =
      fields ->
          new Backlog(
              nullIfEpoch(
                  fields.required("synced", ISO_TIME, backlog -> orEpoch(backlog.synced()))),
              fields.required("dirty", BOOLEAN, Backlog::dirty));

  private static final Layout<StreamPosition> STREAM =
      fields ->
          new StreamPosition(
              fields.required("streamArn", TEXT, StreamPosition::arn),
              new ArrayList<>(
                  fields.required(
                      "shards", listOf(objectOf(Shard::layout)), StreamPosition::shards)));

  private static final Layout<Messages> MESSAGES =
      fields ->
          new Messages(
              fields.required("source", TEXT, Messages::source),
              fields.required("problem", TEXT, Messages::problem),
              fields.required("notes", LINES, Messages::notes));

  private static final RecordCodec<Checkpoint> CODEC =
      RecordCodec.json("migration checkpoint", CheckpointFormat::layout);

  private CheckpointFormat() {}

  static Bytes encode(Checkpoint checkpoint) {
    return CODEC.encode(checkpoint);
  }

  /** Throws {@link UnreadableRecordException} if the value is damaged. */
  static Checkpoint decode(Bytes value) {
    return CODEC.decode(value);
  }

  private static Checkpoint layout(Fields<Checkpoint> fields) {
    Flags flags = fields.inline(Flags.LAYOUT, Flags::of);
    Passes passes = fields.inline(Passes.LAYOUT, Passes::of);
    Listing listing =
        fields.inline(LISTING, checkpoint -> requireNonNullElse(checkpoint.listing(), NO_LISTING));
    Backlog backlog = fields.inline(BACKLOG, Checkpoint::backlog);
    StreamPosition stream =
        fields.inline(STREAM, checkpoint -> requireNonNullElse(checkpoint.stream(), NO_STREAM));
    return new Checkpoint(
        flags.toState(passes),
        listing.tableId().isEmpty() ? null : listing,
        stream.arn().isEmpty() ? null : stream,
        backlog,
        passes.toLastPass(),
        nullIfEpoch(passes.compared()),
        fields.inline(MESSAGES, Checkpoint::messages));
  }

  /**
   * The stored form of the state.
   *
   * @param comparing whether a comparison is running or, during the first copy, follows it
   * @param trustsStream null unless the state is {@link Draining}
   * @param repairedBefore null unless the state is {@link FinalComparison}
   * @param confirmed null unless the state is {@link Compared}
   */
  private record Flags(
      Phase phase,
      boolean stopped,
      boolean comparing,
      FinishRequest request,
      @Nullable Boolean trustsStream,
      @Nullable Long repairedBefore,
      @Nullable Boolean confirmed) {
    static final Layout<Flags> LAYOUT =
        fields ->
            new Flags(
                fields.required("phase", enumOf(Phase.class), Flags::phase),
                fields.required("stopped", BOOLEAN, Flags::stopped),
                fields.required("comparing", BOOLEAN, Flags::comparing),
                fields.inline(REQUEST, Flags::request),
                fields.optional("trustsStream", BOOLEAN, Flags::trustsStream),
                fields.optional("repairedBefore", LONG, Flags::repairedBefore),
                fields.optional("confirmed", BOOLEAN, Flags::confirmed));

    static Flags of(Checkpoint checkpoint) {
      MigrationState state = checkpoint.state();
      Copying copying = checkpoint.firstCopy();
      return new Flags(
          phaseOf(checkpoint),
          state instanceof Stopped,
          copying == null ? checkpoint.comparison() != null : copying.comparesNext(),
          state instanceof Finishing finishing ? finishing.request() : NO_REQUEST,
          state instanceof Draining draining ? draining.trustsStream() : null,
          state instanceof FinalComparison comparison ? comparison.repairedBefore() : null,
          state instanceof Compared ? true : null);
    }

    private static Phase phaseOf(Checkpoint checkpoint) {
      MigrationState state = checkpoint.state();
      if (checkpoint.firstCopy() != null) {
        return Phase.COPYING;
      } else if (state instanceof Comparing comparing) {
        return comparing.caughtUp() ? Phase.FOLLOWING : Phase.CATCHING_UP;
      }
      return state instanceof CatchingUp ? Phase.CATCHING_UP : Phase.FOLLOWING;
    }

    MigrationState toState(Passes passes) {
      if (stopped) {
        return new Stopped(phase == Phase.COPYING ? passes.toCopying(comparing) : null);
      } else if (phase == Phase.COPYING) {
        return passes.toCopying(comparing);
      } else if (repairedBefore != null) {
        return new FinalComparison(request, passes.toComparison(), repairedBefore);
      } else if (confirmed != null) {
        return new Compared(request);
      } else if (comparing) {
        return new Comparing(passes.toComparison(), phase == Phase.FOLLOWING);
      } else if (request.quietSeconds() > 0) {
        return new Draining(request, requireNonNullElse(trustsStream, false));
      }
      return phase == Phase.FOLLOWING ? new Following() : new CatchingUp();
    }
  }

  /**
   * The stored form of the current pass over the source, and of the last complete one.
   *
   * @param parts with {@code offset}, the position in an export
   * @param passItems with {@code passMillis}, the last complete pass; null if it was not measured
   */
  private record Passes(
      List<Segment> openSegments,
      long scanned,
      Instant scanStarted,
      int parts,
      long offset,
      @Nullable EntryKey extrasFrom,
      long differences,
      Instant compared,
      @Nullable Long passItems,
      @Nullable Long passMillis) {
    static final Layout<Passes> LAYOUT =
        fields ->
            new Passes(
                fields.required("segments", OPEN_SEGMENTS, Passes::openSegments),
                fields.required("scanned", LONG, Passes::scanned),
                fields.required("scanStarted", ISO_TIME, Passes::scanStarted),
                fields.required("parts", INT, Passes::parts),
                fields.required("offset", LONG, Passes::offset),
                fields.optional("extrasFrom", HEX_KEY, Passes::extrasFrom),
                fields.required("differences", LONG, Passes::differences),
                fields.required("compared", ISO_TIME, Passes::compared),
                fields.optional("passItems", LONG, Passes::passItems),
                fields.optional("passMillis", LONG, Passes::passMillis));

    static Passes of(Checkpoint checkpoint) {
      ScanProgress scan = checkpoint.scan();
      Copying copying = checkpoint.firstCopy();
      var export = copying == null ? SourceCursor.Checkpoint.START : copying.export();
      ComparisonProgress comparison = checkpoint.comparison();
      Duration measured = checkpoint.lastPass().duration();
      return new Passes(
          scan == null ? List.of() : scan.openSegments(),
          checkpoint.scanned(),
          scan == null ? Instant.EPOCH : scan.started(),
          export.parts(),
          export.offset(),
          comparison == null ? null : comparison.extrasFrom(),
          checkpoint.differences(),
          orEpoch(checkpoint.compared()),
          measured == null ? null : checkpoint.lastPass().items(),
          measured == null ? null : measured.toMillis());
    }

    Copying toCopying(boolean comparesNext) {
      return new Copying(
          toScan(), new SourceCursor.Checkpoint(parts, offset, scanned, 0), comparesNext);
    }

    ComparisonProgress toComparison() {
      return new ComparisonProgress(toScan(), extrasFrom, differences);
    }

    Pass toLastPass() {
      return passItems == null || passMillis == null
          ? new Pass(scanned, differences, null)
          : new Pass(passItems, differences, Duration.ofMillis(passMillis));
    }

    private ScanProgress toScan() {
      return new ScanProgress(scanStarted, scanned, openSegments);
    }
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

  private static String formatSegments(List<Segment> open) {
    String[] positions = new String[SourceTable.SEGMENTS];
    Arrays.fill(positions, DONE);
    open.forEach(segment -> positions[segment.number()] = requireNonNullElse(segment.after(), ""));
    return String.join("\n", positions);
  }

  private static Instant orEpoch(@Nullable Instant time) {
    return requireNonNullElse(time, Instant.EPOCH);
  }

  private static @Nullable Instant nullIfEpoch(Instant time) {
    return time.equals(Instant.EPOCH) ? null : time;
  }
}
