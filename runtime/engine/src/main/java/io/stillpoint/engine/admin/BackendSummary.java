package io.stillpoint.engine.admin;

import java.util.Objects;

/**
 * Summarizes a backend instance. Properties that the backend did not declare are empty strings.
 *
 * @param instance the instance name
 * @param backend the backend name, such as {@code sqlite}
 * @param bundle the symbolic name and version of the providing bundle
 * @param status {@code CONNECTING}, {@code SERVING} or {@code FAILED} as reported by the backend,
 *     or {@code REFUSED} if the engine rejected the instance. It is CONNECTING until admitted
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
    String status,
    String reason,
    boolean home,
    boolean durable,
    String scanOrder) {
  public BackendSummary {
    Objects.requireNonNull(instance, "instance");
    Objects.requireNonNull(backend, "backend");
    Objects.requireNonNull(bundle, "bundle");
    Objects.requireNonNull(status, "status");
    Objects.requireNonNull(reason, "reason");
    Objects.requireNonNull(scanOrder, "scanOrder");
  }
}
