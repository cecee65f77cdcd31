package io.stillpoint.plugins.config;

import io.stillpoint.support.audit.Actor;
import io.stillpoint.support.audit.AuditEvent;
import io.stillpoint.support.audit.AuditEvent.Result;
import io.stillpoint.support.config.ConfigurationFile;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Records changes in {@code etc/} in the audit trail. Values are left out: they may be secrets. */
final class ConfigurationAudit {
  private static final String WITHOUT_VALUE = "a key without a value";

  private ConfigurationAudit() {}

  /** A secret on a line of its own reads as a key, and any Base64 padding as its value. */
  private static boolean hasValue(Map<String, String> values, String key) {
    return !values.getOrDefault(key, "").matches("=*");
  }

  static void loaded(Map<String, String> old, ConfigurationFile file) {
    String keys =
        Stream.concat(old.keySet().stream(), file.values().keySet().stream())
            .filter(key -> !Objects.equals(old.get(key), file.values().get(key)))
            .map(key -> hasValue(old, key) || hasValue(file.values(), key) ? key : WITHOUT_VALUE)
            .distinct()
            .sorted()
            .collect(Collectors.joining(", "));
    record(file.toString(), Result.DONE, "Changed keys: " + keys);
  }

  static void record(String file, Result result, String detail) {
    new AuditEvent(Actor.FILE, "configure", file, result).with("detail", detail).record();
  }
}
