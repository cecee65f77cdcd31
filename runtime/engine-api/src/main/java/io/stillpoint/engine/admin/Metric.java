package io.stillpoint.engine.admin;

import java.util.Map;
import java.util.Objects;

/**
 * Holds the current value of one time series.
 *
 * @param name a Prometheus metric name without the prefix {@code stillpoint_}. It ends in its unit,
 *     such as {@code _seconds} or {@code _bytes}. The suffix {@code _total} marks a counter; any
 *     other metric is a gauge.
 * @param description a short label for operators, equal for all series with this name
 * @param labels what distinguishes the series with this name. Use {@code backend_instance} for an
 *     instance, because Prometheus reserves {@code instance} for the scraped server.
 */
public record Metric(String name, String description, Map<String, String> labels, double value) {
  public Metric {
    Objects.requireNonNull(name, "name");
    Objects.requireNonNull(description, "description");
    labels = Map.copyOf(labels);
  }

  /** Creates a series that describes one table. */
  public static Metric ofTable(
      String name, String description, String account, String table, double value) {
    return new Metric(name, description, Map.of("account", account, "table", table), value);
  }
}
