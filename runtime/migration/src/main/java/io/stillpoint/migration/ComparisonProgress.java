package io.stillpoint.migration;

import io.stillpoint.api.storage.EntryKey;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** How far a {@link SourceComparison} has come. Thread-safe. */
final class ComparisonProgress {
  private final ScanProgress scan;
  private @Nullable EntryKey extrasFrom;
  private long differences;

  ComparisonProgress(ScanProgress scan, @Nullable EntryKey extrasFrom, long differences) {
    this.scan = scan;
    this.extrasFrom = extrasFrom;
    this.differences = differences;
  }

  static ComparisonProgress startingAt(Instant now) {
    return new ComparisonProgress(ScanProgress.startingAt(now), null, 0);
  }

  ScanProgress scan() {
    return scan;
  }

  /** Returns where the search for extra items in the copy resumes, or null outside that search. */
  synchronized @Nullable EntryKey extrasFrom() {
    return extrasFrom;
  }

  synchronized void resumeExtrasAt(@Nullable EntryKey key) {
    extrasFrom = key;
  }

  synchronized long differences() {
    return differences;
  }

  synchronized void addDifferences(long count) {
    differences += count;
  }
}
