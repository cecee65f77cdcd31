package io.stillpoint.engine.table.lifecycle;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Counts the control plane's reconciliation passes and their triggers. Thread-safe. */
public final class ReconcilerStats {
  private final Map<String, Long> wakes = new TreeMap<>();
  private long passes;
  private boolean working;
  private @Nullable Instant lastStart;
  private Duration lastDuration = Duration.ZERO;

  /**
   * A consistent view of the statistics.
   *
   * @param working whether a pass is running
   * @param wakes the number of wake-ups by reason
   */
  public record Summary(
      boolean working,
      long passes,
      Optional<Instant> lastStart,
      Duration lastDuration,
      Map<String, Long> wakes) {}

  synchronized void recordWake(String reason) {
    wakes.merge(reason, 1L, Long::sum);
  }

  synchronized void recordStart(Instant at) {
    passes++;
    working = true;
    lastStart = at;
  }

  synchronized void recordEnd(Instant at) {
    working = false;
    lastDuration = Duration.between(lastStart, at);
  }

  synchronized Summary summary() {
    return new Summary(
        working, passes, Optional.ofNullable(lastStart), lastDuration, Map.copyOf(wakes));
  }
}
