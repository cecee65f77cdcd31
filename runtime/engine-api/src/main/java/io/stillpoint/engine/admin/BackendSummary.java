package io.stillpoint.engine.admin;

import java.util.Objects;
import java.util.Optional;

/**
 * Summarizes a backend instance. Properties that the backend did not declare are empty strings.
 *
 * @param instance the instance name
 * @param backend the backend name, such as {@code sqlite}
 * @param bundle the symbolic name and version of the providing bundle
 * @param reason the instance's current problem, or empty
 * @param home whether this instance holds the metadata store
 * @param durable whether acknowledged writes survive a restart
 * @param scanOrder {@code key}, or {@code token} if scans follow the database's hash of the
 *     partition key
 */
public record BackendSummary(
    String instance,
    String backend,
    String bundle,
    Status status,
    Optional<String> reason,
    boolean home,
    boolean durable,
    String scanOrder) {
  /** Whether an instance serves requests. The names appear in the shell and in JSON. */
  public enum Status {
    /** The backend has not reached its database, or the engine has not admitted it yet. */
    CONNECTING,
    SERVING,
    /** The backend reports a problem that an operator must fix. */
    FAILED,
    /** The engine keeps the instance out of service until an operator acts. */
    REFUSED,
    /** The instance is configured, but not registered. {@link Backends} never lists these. */
    ABSENT
  }

  public BackendSummary {
    Objects.requireNonNull(instance, "instance");
    Objects.requireNonNull(backend, "backend");
    Objects.requireNonNull(bundle, "bundle");
    Objects.requireNonNull(status, "status");
    Objects.requireNonNull(reason, "reason");
    Objects.requireNonNull(scanOrder, "scanOrder");
  }
}
