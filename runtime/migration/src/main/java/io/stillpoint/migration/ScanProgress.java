package io.stillpoint.migration;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** How far a parallel scan of the source has come. Thread-safe. */
final class ScanProgress implements PassProgress {
  /**
   * A segment that has not been read to its end.
   *
   * @param after its LastEvaluatedKey as JSON, or null at its start
   */
  record Segment(int number, @Nullable String after) {}

  /**
   * How far one step has got in a segment.
   *
   * @param rest null at the segment's end
   * @param items the items of this step
   * @param cursorAccepted whether the source has accepted a LastEvaluatedKey
   */
  record Advance(int segment, @Nullable Segment rest, long items, boolean cursorAccepted) {}

  private Instant started;
  private final Map<Integer, Segment> open = new TreeMap<>();
  private long items;

  /** The restarts since the source last accepted a cursor. Not stored. */
  private int futileRestarts;

  ScanProgress(Instant started, long items, List<Segment> open) {
    this.started = started;
    this.items = items;
    open.forEach(segment -> this.open.put(segment.number(), segment));
  }

  static ScanProgress startingAt(Instant now) {
    return new ScanProgress(now, 0, allSegments());
  }

  private static List<Segment> allSegments() {
    return IntStream.range(0, SourceTable.SEGMENTS).mapToObj(i -> new Segment(i, null)).toList();
  }

  /** Begins again. Returns how often that has happened since the source accepted a cursor. */
  synchronized int restart(Instant now) {
    started = now;
    items = 0;
    allSegments().forEach(segment -> open.put(segment.number(), segment));
    return ++futileRestarts;
  }

  /** Moves the start of a scan that has been waiting, so that its duration predicts the next. */
  synchronized void startUnlessBegun(Instant now) {
    if (items == 0 && openSegments().equals(allSegments())) {
      started = now;
    }
  }

  @Override
  public synchronized Instant started() {
    return started;
  }

  @Override
  public synchronized long items() {
    return items;
  }

  synchronized List<Segment> openSegments() {
    return List.copyOf(open.values());
  }

  /** Records pages that have been applied. */
  synchronized void advance(Advance advance) {
    items += advance.items();
    if (advance.cursorAccepted()) {
      futileRestarts = 0;
    }
    Segment rest = advance.rest();
    if (rest == null) {
      open.remove(advance.segment());
    } else {
      open.put(advance.segment(), rest);
    }
  }
}
