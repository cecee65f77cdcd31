package io.stillpoint.launcher;

import io.stillpoint.launcher.error.LaunchException;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine.Option;

/**
 * The options of {@code start} for the admin listener and the log. Each is null unless it was
 * given.
 */
final class MonitoringOptions {
  @Option(
      names = "--admin-port",
      paramLabel = "N",
      description = "Port of the web console and metrics (default: first free from 9800).")
  Integer adminPort;

  @Option(
      names = "--admin-host",
      paramLabel = "IP",
      description = "Address of the web console and metrics (default: 127.0.0.1).")
  String adminHost;

  @Option(names = "--log-format", paramLabel = "NAME", description = "text (default) or json.")
  String logFormat;

  void validate(boolean starting) throws LaunchException {
    if (!starting && (adminPort != null || adminHost != null || logFormat != null)) {
      throw LaunchException.usage(
          "--admin-port, --admin-host and --log-format apply only to start.");
    }
    if (logFormat != null && !logFormat.equals("text") && !logsJson()) {
      throw LaunchException.usage("--log-format takes text or json, not '" + logFormat + "'.");
    }
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof MonitoringOptions that
        && Objects.equals(adminPort, that.adminPort)
        && Objects.equals(adminHost, that.adminHost)
        && Objects.equals(logFormat, that.logFormat);
  }

  @Override
  public int hashCode() {
    return Objects.hash(adminPort, adminHost, logFormat);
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
