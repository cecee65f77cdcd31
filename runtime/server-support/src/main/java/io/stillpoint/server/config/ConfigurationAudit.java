package io.stillpoint.server.config;

import io.stillpoint.server.audit.Actor;
import io.stillpoint.server.audit.AuditEvent;
import io.stillpoint.server.audit.AuditEvent.Result;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Records changes in {@code etc/} in the audit trail. Values are left out: they may be secrets.
 * Thread-safe.
 */
public final class ConfigurationAudit {
  private static final String WITHOUT_VALUE = "a key without a value";

  private ConfigurationAudit() {}

  /** A secret on a line of its own reads as a key, and any Base64 padding as its value. */
  private static boolean hasValue(Map<String, String> values, String key) {
    return !values.getOrDefault(key, "").matches("=*");
  }

  /** Records the keys in which a file differs from its old values, which are empty if it is new. */
  public static void recordChange(
      String file, Map<String, String> old, Map<String, String> values, Result result) {
    String keys =
        Stream.concat(old.keySet().stream(), values.keySet().stream())
            .filter(key -> !Objects.equals(old.get(key), values.get(key)))
            .map(key -> hasValue(old, key) || hasValue(values, key) ? key : WITHOUT_VALUE)
            .distinct()
            .sorted()
            .collect(Collectors.joining(", "));
    record(file, result, "Changed keys: " + keys);
  }

  /**
   * Records an event of a file.
   *
   * @param file the path relative to the data folder
   * @param detail may be empty, and must not contain secrets
   */
  public static void record(String file, Result result, String detail) {
    new AuditEvent(Actor.FILE, "configure", file, result).with("detail", detail).record();
  }
}
