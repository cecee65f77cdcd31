package io.stillpoint.plugins.jar;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.server.config.ConfigurationFile;
import io.stillpoint.server.config.ServerKeys;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The names by which commands and files refer to a backend. A jar is installed only if they can.
 *
 * @param backend the short name, such as {@code sqlite}
 * @param pid the factory PID, with which the names of its files in {@code etc/} begin
 */
public record BackendNames(String symbolicName, String backend, String pid) {
  /** Leaves room for an instance's name in the name of a file. */
  private static final int MAX_LENGTH = 128;

  /** An OSGi symbolic name that a command cannot take for an option or for a jar. */
  private static final Pattern NAME = Pattern.compile("\\w[\\w-]*(\\.[\\w-]+)*(?<!\\.jar)");

  /** Reads the attributes of a {@link BackendProperties#CAPABILITY}. */
  static BackendNames of(String symbolicName, Map<String, String> attributes) {
    return new BackendNames(
        symbolicName,
        attributes.getOrDefault(BackendProperties.BACKEND, symbolicName),
        attributes.getOrDefault(BackendProperties.CAPABILITY_PID, symbolicName));
  }

  void requireUsable(String displayName) throws RejectedJarException {
    requireWellFormed(displayName, "symbolic name", symbolicName);
    requireWellFormed(displayName, "backend name", backend);
    requireWellFormed(displayName, "PID", pid);
    if (ServerKeys.ALL_PIDS.contains(pid)) {
      throw new RejectedJarException(
          "%s has the PID '%s', which belongs to the server. Choose another."
              .formatted(displayName, pid));
    }
  }

  private static void requireWellFormed(String displayName, String kind, String name)
      throws RejectedJarException {
    if (name.length() > MAX_LENGTH || !NAME.matcher(name).matches()) {
      throw new RejectedJarException(
          ("%s has the %s '%s', which is not allowed. Use at most %d letters, digits, '_' and '-',"
                  + " with single dots between them. Do not begin with '-' or end in '.jar'.")
              .formatted(displayName, kind, name, MAX_LENGTH));
    }
  }

  /** Refuses names that would also mean the backend of another bundle. */
  public void requireDistinctFrom(BackendNames other) throws RejectedJarException {
    if (symbolicName.equals(other.symbolicName)) {
      return;
    }
    for (String name : List.of(backend, symbolicName)) {
      if (name.equals(other.backend) || name.equals(other.symbolicName)) {
        throw new RejectedJarException(
            "%s uses the name '%s', which already means %s. Rename it, or uninstall that bundle."
                .formatted(symbolicName, name, other.symbolicName));
      }
    }
    if (ConfigurationFile.belongsTo(pid, other.pid)
        || ConfigurationFile.belongsTo(other.pid, pid)) {
      throw new RejectedJarException(
          "%s has the PID '%s' and %s has '%s', so a file in etc/ could belong to both. Choose another PID."
              .formatted(symbolicName, pid, other.symbolicName, other.pid));
    }
  }
}
