package io.stillpoint.postgres;

import io.stillpoint.postgres.database.Address;
import io.stillpoint.support.config.InstanceSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;

/**
 * The validated settings of one instance.
 *
 * @param instance the instance name
 * @param address the data database
 * @param catalog the catalog database, or null to store the catalog with the data
 * @param connections the size of the data database's pool
 * @param catalogConnections the size of the catalog database's pool; unused without one
 * @param controlPlaneDelay the minimum duration of a table state transition
 * @param concurrency the maximum number of concurrent calls, including those waiting for a
 *     connection
 * @param epochMark the file that records the highest recovery epoch issued, or null for none
 */
public record Settings(
    String instance,
    Address address,
    Address catalog,
    int connections,
    int catalogConnections,
    Duration controlPlaneDelay,
    int concurrency,
    Path epochMark)
    implements InstanceSettings {
  /**
   * Validates the settings.
   *
   * @throws IllegalArgumentException if a value is invalid; the message names the key and the
   *     allowed values
   */
  public Settings {
    Objects.requireNonNull(address, "address");
    InstanceSettings.validate(instance, controlPlaneDelay, concurrency);
    InstanceSettings.requireRange("connections", connections, 4, 200, "connections");
    InstanceSettings.requireRange("catalogConnections", catalogConnections, 2, 200, "connections");
    if (catalog != null && catalog.location().equals(address.location())) {
      throw new IllegalArgumentException(
          "catalogDatabase='"
              + catalog.database()
              + "' is the data database: omit it to store the catalog with the data");
    }
  }

  /**
   * Returns the snapshot limit: half the pool, so that snapshots cannot starve requests (SNAP-8).
   */
  @Override
  public int permits() {
    return connections / 2;
  }

  /** Returns the default settings, without an epoch mark. */
  public static Settings of(String instance, Address address) {
    return of(instance, address, null);
  }

  /** Returns the default settings with an epoch mark. */
  public static Settings of(String instance, Address address, Path epochMark) {
    return new Settings(
        instance,
        address,
        null,
        10,
        10,
        DEFAULT_CONTROL_PLANE_DELAY,
        DEFAULT_CONCURRENCY,
        epochMark);
  }

  /** Returns a copy that uses a separate catalog database. */
  public Settings withCatalog(Address newCatalog) {
    return new Settings(
        instance,
        address,
        newCatalog,
        connections,
        catalogConnections,
        controlPlaneDelay,
        concurrency,
        epochMark);
  }

  /** Returns a copy with a different control-plane delay. */
  public Settings withControlPlaneDelay(Duration delay) {
    return new Settings(
        instance, address, catalog, connections, catalogConnections, delay, concurrency, epochMark);
  }

  /** Autovacuum removes them, and altering a table regularly would keep canceling it. */
  @Override
  public boolean purgesDeletedEntries() {
    return true;
  }

  @Override
  public String location() {
    return catalog == null
        ? address.location()
        : address.location() + " with the catalog in the " + catalog.location();
  }
}
