package io.stillpoint.triggers;

import io.stillpoint.engine.deployment.signed.DeploymentRecord;
import io.stillpoint.triggers.admin.Triggers.Definition;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Finds the most concurrent calls of a URL: the lowest limit that any of its triggers sets, on
 * whichever server that trigger runs. Does not block. Thread-safe.
 */
final class UrlLimits {
  private final Supplier<DeploymentRecord> record;
  private final int fallback;

  /** The stored triggers from which the limits were computed. */
  private Map<String, String> source = Map.of();

  private Map<String, Integer> limits = Map.of();

  UrlLimits(Supplier<DeploymentRecord> record, int fallback) {
    this.record = record;
    this.fallback = fallback;
  }

  synchronized int of(String url) {
    DeploymentRecord current = record.get();
    if (!current.triggers().equals(source)) {
      limits = new HashMap<>();
      for (Trigger trigger : Trigger.allOf(current)) {
        Definition target = trigger.definition();
        target.concurrency().ifPresent(limit -> limits.merge(target.url(), limit, Math::min));
      }
    }
    source = current.triggers();
    return limits.getOrDefault(url, fallback);
  }
}
