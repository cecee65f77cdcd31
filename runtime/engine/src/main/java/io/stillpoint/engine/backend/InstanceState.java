package io.stillpoint.engine.backend;

/**
 * The state of one instance at a point in time.
 *
 * @param properties the declared service properties
 * @param rejected whether the service has an incompatible contract version, a duplicate name, or
 *     belongs to another cluster
 * @param admitted whether the instance passed {@link InstanceAdmission}
 * @param problem why the instance cannot be called; empty if it can
 */
public record InstanceState(
    InstanceProperties properties, boolean rejected, boolean admitted, String problem) {
  public String name() {
    return properties.name();
  }

  public boolean isServing() {
    return problem.isEmpty();
  }
}
