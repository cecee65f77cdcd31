package io.stillpoint.engine.admin;

import java.util.List;
import java.util.Map;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Tells how the calls to a backend instance end, here and on other servers. Never blocks, and so
 * works without the metadata store. Thread safe.
 */
@ProviderType
public interface CallStatistics {
  /** Whether this server calls an instance. */
  enum Availability {
    SERVING,
    /** The instance is in quarantine, or would be if it were not the home. */
    QUARANTINED,
    /** The backend has no connection to its database, or the instance is absent or refused. */
    DOWN
  }

  /**
   * What this server knows of an instance.
   *
   * @param embedded whether the instance is not down, and no other server can use its database
   * @param total the calls since the backend registered the instance
   * @param recent those of the last one to two minutes
   */
  record Reading(
      Availability availability, boolean embedded, CallCounts total, CallCounts recent) {}

  /**
   * Another server's total in its last report. The report may be of any age, so only the difference
   * between two reports describes the present.
   *
   * @param bundles the version of each bundle, by symbolic name
   */
  record PeerReading(String server, Map<String, String> bundles, CallCounts total) {}

  Reading read(String instance);

  /** Returns nothing for an instance whose database the servers cannot share. */
  List<PeerReading> readPeers(String instance);
}
