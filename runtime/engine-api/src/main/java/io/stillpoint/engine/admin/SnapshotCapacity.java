package io.stillpoint.engine.admin;

import io.stillpoint.api.storage.Gauge;
import java.util.List;

/**
 * Reports how many snapshots a backend instance can still open.
 *
 * @param permits the maximum number of open snapshots
 * @param freePermits the number of unused permits
 * @param gauges backend-specific measurements
 */
public record SnapshotCapacity(String instance, int permits, int freePermits, List<Gauge> gauges) {
  public SnapshotCapacity {
    gauges = List.copyOf(gauges);
  }
}
