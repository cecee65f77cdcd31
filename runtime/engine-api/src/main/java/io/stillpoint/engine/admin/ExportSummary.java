package io.stillpoint.engine.admin;

import java.time.Duration;
import java.time.Instant;

/**
 * Reports the progress or result of an export.
 *
 * @param items the number of items written
 * @param bytes the number of bytes written
 * @param elapsed the time since the snapshot was opened
 * @param keyOrdered whether the items are in key order
 * @param marker the database's own identifier of the snapshot
 * @param snapshotTime the time at which the snapshot was opened, by this server's clock
 */
public record ExportSummary(
    long items,
    long bytes,
    Duration elapsed,
    boolean keyOrdered,
    String marker,
    Instant snapshotTime) {
  public double itemsPerSecond() {
    return items / Math.max(1e-3, elapsed.toNanos() / 1e9);
  }
}
