package io.stillpoint.engine.backend;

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

  public boolean isServing() {
    return problem.isEmpty();
  }
}
