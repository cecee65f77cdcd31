package io.stillpoint.engine.admin;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Reports the progress or result of an export.
 *
 * @param items the number of items written
 * @param bytes the number of bytes written
 * @param elapsed the time since the reading began
 * @param keyOrdered whether the items are in key order
 * @param marker the database's own identifier of the snapshot; empty with the change log
 * @param snapshotTime the instant of the items, or the start of a logical copy, by a server's clock
 * @param warning present if a snapshot was kept beyond its age limit
 */
public record ExportSummary(
    long items,
    long bytes,
    Duration elapsed,
    boolean keyOrdered,
    Source source,
    String marker,
    Instant snapshotTime,
    Optional<String> warning) {
  /** How the items were read. Only a logical copy is not of one instant. */
  public enum Source {
    SNAPSHOT,
    CHANGE_LOG,
    LOGICAL_COPY
  }

  public ExportSummary withWarning(String text) {
    return new ExportSummary(
        items, bytes, elapsed, keyOrdered, source, marker, snapshotTime, Optional.of(text));
  }

  public double itemsPerSecond() {
    return items / Math.max(1e-3, elapsed.toNanos() / 1e9);
  }
}
