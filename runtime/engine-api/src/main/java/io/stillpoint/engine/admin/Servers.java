package io.stillpoint.engine.admin;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Manages the servers of the deployment and the metadata store that they share. Methods block, and
 * throw {@link AdminException} on failure. Thread-safe.
 */
@ProviderType
public interface Servers {
  /** The worst result of a server's health checks. Servers store these names in their reports. */
  enum Status {
    OK,
    WARNING,
    FAILED,
    /** The server has not reported for 15 seconds. */
    UNREACHABLE,
    /**
     * The last report is over 30 seconds old, but the fault may be here or in the metadata store.
     */
    UNKNOWN
  }

  /**
   * Describes a server as it last reported itself.
   *
   * @param id stays the same for as long as the server keeps its data folder
   * @param host the name of the machine
   * @param address the URL on which the endpoint listens; empty if it does not
   * @param bundles the version of each bundle, by symbolic name
   * @param masterKeys the fingerprints of the master keys that the server can read
   * @param lastContact by that server's clock
   * @param self whether this is the server that answers
   * @param activity has no findings or traffic if the health is {@code UNREACHABLE} or {@code
   *     UNKNOWN}
   */
  record Summary(
      String id,
      String host,
      String address,
      String version,
      Map<String, String> bundles,
      Status health,
      List<String> masterKeys,
      Instant lastContact,
      boolean self,
      Activity activity) {

    /** Returns whether the server has stopped reporting without shutting down. */
    public boolean isUnreachable() {
      return health == Status.UNREACHABLE;
    }
  }

  /** The result of a server's health checks, with the values that {@link Summary} describes. */
  record Health(Status status, List<Finding> findings) {}

  /** A result of a health check that is a warning or, if {@code failed}, worse. */
  record Finding(String check, boolean failed, String detail) {}

  /**
   * What a server adds to the view of the whole deployment.
   *
   * @param settings as in {@link DeploymentTarget#settingDigests}
   * @param requestsPerSecond the sum over all its tables
   * @param tables the 50 busiest; likewise the access keys
   */
  record Activity(
      List<Finding> findings,
      Map<String, String> settings,
      double requestsPerSecond,
      List<Usage.Traffic> tables,
      List<Usage.Traffic> accessKeys) {}

  /** The service from which a server learns its own health. May block for a few seconds. */
  interface HealthSource {
    Health health();
  }

  /** Describes this server and runs its health checks. Works without the metadata store. */
  Summary self();

  /**
   * Like {@link #self}, but with the health that it last reported to the others. Does not block.
   */
  Summary selfWithoutChecks();

  /** Lists the other servers by ID. A server leaves the list when it shuts down or is dismissed. */
  List<Summary> others();

  /** Like {@link #others}, but from the reports that this server has last read. Does not block. */
  List<Summary> lastKnownOthers();

  /**
   * Removes a server from the list, and returns its last report. Watches a server that has reported
   * lately for some seconds, and fails if it reports again.
   */
  Summary dismiss(String id);

  /**
   * Moves the metadata store to an instance while item requests continue. Does nothing if it is
   * there already. After a failure, the store is on exactly one of the two instances.
   */
  void moveHome(String instance);
}
