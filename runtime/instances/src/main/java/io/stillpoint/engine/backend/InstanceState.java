package io.stillpoint.engine.backend;

import io.stillpoint.api.backend.InstanceStatus;
import java.util.Optional;

/**
 * The state of one instance at a point in time.
 *
 * @param properties the declared service properties
 * @param rejected whether the service has an incompatible contract version, a duplicate name, or
 *     belongs to another deployment
 * @param admission the last verdict of {@link InstanceAdmission}
 * @param problem why the instance cannot be called; empty if it can
 */
public record InstanceState(
    InstanceProperties properties,
    boolean rejected,
    Verdict.Kind admission,
    Optional<String> problem) {
  public String name() {
    return properties.name();
  }

  public boolean admitted() {
    return admission == Verdict.Kind.ADMITTED;
  }

  /** Returns whether the engine keeps the instance out of service until an operator acts. */
  public boolean isRefused() {
    return rejected || admission == Verdict.Kind.REFUSED;
  }

  /** Returns whether the backend is connected, and only the engine's first verdict is missing. */
  public boolean isJoining() {
    return !rejected
        && admission == Verdict.Kind.UNVERIFIED
        && properties.status() == InstanceStatus.SERVING;
  }

  public boolean isServing() {
    return problem.isEmpty();
  }
}
