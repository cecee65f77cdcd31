package io.stillpoint.api.storage;

import java.util.Objects;

/**
 * One number of an instance as it is now, for operators: the shell and the metrics show it as it
 * is.
 *
 * @param name letters, digits and {@code _}, with the unit as its last part: {@code log_bytes}
 * @param description half a sentence that says what it counts, and why one looks at it
 */
public record Gauge(String name, long value, String description) {
  public Gauge {
    Objects.requireNonNull(name, "name");
    Objects.requireNonNull(description, "description");
  }
}
