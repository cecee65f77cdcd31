package io.stillpoint.engine.admin;

import java.util.Map;
import java.util.Objects;

/**
 * Reports how many snapshots a backend instance can still open.
 *
 * @param permits the maximum number of open snapshots
 * @param freePermits the number of unused permits
 * @param gauges backend-specific measurements
 */
public record SnapshotCapacity(
    String instance, int permits, int freePermits, Map<String, Long> gauges) {
  public SnapshotCapacity {
    Objects.requireNonNull(instance, "instance");
    gauges = Map.copyOf(gauges);
  }
}
