package io.stillpoint.engine.admin;

import io.stillpoint.api.storage.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Gives the plugins bundle what it needs to replace a backend bundle under load: the state of the
 * bundle's instances, and a way to suspend their requests. Thread safe.
 */
@ProviderType
public interface InstanceControl {
  /**
   * The state of one instance.
   *
   * @param home whether it holds the metadata store
   * @param inMemory whether stopping its bundle would lose tables
   * @param shared whether its database may be open several times, unlike an embedded one
   * @param failed whether it is FAILED or was rejected, so that waiting is unlikely to help
   * @param joining whether it is connected, and the engine is still verifying it
   * @param problem why it is not serving; empty if it is
   */
  record Instance(
      String name,
      boolean home,
      boolean inMemory,
      boolean shared,
      boolean failed,
      boolean joining,
      Optional<String> problem) {
    public boolean isServing() {
      return problem.isEmpty();
    }
  }

  /** Parks new requests until it is closed, for at most 25 seconds. Not thread safe. */
  @ProviderType
  interface Suspension extends AutoCloseable {
    /** Returns the number of requests in flight on the instance. */
    int inFlight();

    /** Returns the number of requests parked so far. */
    int parked();

    /**
     * Waits for the calls in flight, then permanently stops using the instance's current services.
     * The caller must stop their bundle next.
     *
     * @return the number of calls still in flight at the deadline
     */
    int drain(Deadline deadline) throws InterruptedException;

    @Override
    void close();
  }

  /** Returns the instances that a bundle has registered, ordered by name. */
  List<Instance> instances(long bundleId);

  /** Returns the names of a bundle's instances that serve, in order. */
  default List<String> serving(long bundleId) {
    return instances(bundleId).stream().filter(Instance::isServing).map(Instance::name).toList();
  }

  /** Waits until the named instances of a bundle serve, and returns those that did not in time. */
  List<String> awaitServing(long bundleId, List<String> names, Duration timeout)
      throws InterruptedException;

  /**
   * Suspends the requests for an instance.
   *
   * @throws IllegalStateException if they are already suspended
   */
  Suspension suspend(String instance);

  /** Returns the time limits in effect, which may change at any time. Does not block. */
  RolloutSettings timeLimits();

  /**
   * Stops using the present and future services of a bundle that cannot be stopped. They may be
   * half closed, or belong to a version that was rejected.
   *
   * @param instances the instances that the bundle should provide
   */
  void excludeBundle(long bundleId, List<String> instances);

  /** Accepts the services that an excluded bundle registers from now on. */
  void includeBundle(long bundleId);
}
