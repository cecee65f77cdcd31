package io.stillpoint.launcher;

import io.stillpoint.launcher.error.LaunchException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The options of {@code start} for the admin listener and the log. Each is null unless it was
 * given.
 */
record MonitoringOptions(
    @Nullable Integer adminPort, @Nullable String adminHost, @Nullable String logFormat) {
  static final MonitoringOptions NONE = new MonitoringOptions(null, null, null);

  void validate(boolean starting) throws LaunchException {
    if (!starting && (adminPort != null || adminHost != null || logFormat != null)) {
      throw LaunchException.usage(
          "--admin-port, --admin-host and --log-format apply only to start.");
    }
    if (logFormat != null && !logFormat.equals("text") && !logsJson()) {
      throw LaunchException.usage("--log-format takes text or json, not '" + logFormat + "'.");
    }
  }

  boolean logsJson() {
    return "json".equals(logFormat);
  }

  /** Adds the framework properties that the admin listener reads and validates. */
  void addTo(Map<String, String> properties) {
    if (adminPort != null) {
      properties.put("stillpoint.admin.port", adminPort.toString());
    }
    if (adminHost != null) {
      properties.put("stillpoint.admin.host", adminHost);
    }
  }
}
