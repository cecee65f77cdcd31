package io.stillpoint.engine.migration;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** How far a parallel scan of the source has come. Thread-safe. */
final class ScanProgress {
  /**
   * A segment that has not been read to its end.
   *
   * @param after its LastEvaluatedKey as JSON, or null at its start
   */
  record Segment(int number, @Nullable String after) {}

  private final Instant started;
  private final Map<Integer, Segment> open = new TreeMap<>();
  private long items;

  ScanProgress(Instant started, long items, List<Segment> open) {
    this.started = started;
    this.items = items;
    open.forEach(segment -> this.open.put(segment.number(), segment));
  }

  static ScanProgress startingAt(Instant now) {
    return new ScanProgress(
        now,
        0,
        IntStream.range(0, SourceTable.SEGMENTS).mapToObj(i -> new Segment(i, null)).toList());
  }

  Instant started() {
    return started;
  }

  synchronized long items() {
    return items;
  }

  synchronized List<Segment> openSegments() {
    return List.copyOf(open.values());
  }

  /** Records a page that has been applied. Returns the rest of its segment, or null at the end. */
  synchronized @Nullable Segment advance(Segment segment, SourceTable.ScanPage page) {
    items += page.items().size();
    if (page.next() == null) {
      open.remove(segment.number());
    } else {
      open.put(segment.number(), new Segment(segment.number(), page.next()));
    }
    return open.get(segment.number());
  }
}
