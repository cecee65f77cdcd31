package io.stillpoint.api.storage;

import java.util.Objects;

/**
 * Reports the current value of a backend-specific measurement, shown by {@code instance:info}.
 *
 * <p>The web console shows a card for a backend that drops tables in the background, if it reports
 * the gauge {@code poller_passes}. The card also has {@code deferred_drops}, {@code poller_active}
 * (0 or 1), {@code poller_last_pass_age_ms}, {@code poller_next_pass_ms}, and a count {@code
 * poller_wakes_REASON} for each cause of a pass.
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
