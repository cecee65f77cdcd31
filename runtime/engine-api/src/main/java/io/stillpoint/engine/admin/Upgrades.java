package io.stillpoint.engine.admin;

import java.util.List;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Ends an upgrade, after which the servers write formats that the earlier version cannot read.
 * Methods block, and throw {@link AdminException} on failure. Thread-safe.
 */
@ProviderType
public interface Upgrades {
  /**
   * How far the deployment's upgrade to this server's version has come.
   *
   * @param format the number of the formats that the servers write
   * @param latestFormat the number of this version's own formats
   * @param olderServers the listed servers that cannot read those, each as "ID on HOST (VERSION)"
   */
  record Status(int format, int latestFormat, List<String> olderServers) {
    public boolean isFinalized() {
      return format == latestFormat;
    }
  }

  Status status();

  /** Raises the format for good, unless there are older servers. Returns the resulting status. */
  Status finalizeUpgrade();
}
