package io.stillpoint.api.storage;

import java.util.Objects;

/**
 * Reports the current value of a backend-specific measurement, shown by {@code instance:info}.
 *
 * @param name an identifier of letters, digits and underscores. The suffix {@code _bytes} marks a
 *     size and {@code _ms} a duration in milliseconds; any other value is shown as a count.
 * @param description a short label for operators, such as "Write-ahead log size"
 */
public record Gauge(String name, long value, String description) {
  public Gauge {
    Objects.requireNonNull(name, "name");
    Objects.requireNonNull(description, "description");
  }
}
