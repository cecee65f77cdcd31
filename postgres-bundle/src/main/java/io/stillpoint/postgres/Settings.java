package io.stillpoint.postgres;

import io.stillpoint.postgres.database.Address;
import io.stillpoint.support.config.InstanceSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;

/**
 * One instance's settings, checked.
 *
 * @param instance its name
 * @param address the database
 * @param catalog the database of the catalog; null if that lies with the data
 * @param connections how many connections the pool has
 * @param catalogConnections how many the catalog's own pool has, if it has one
 * @param controlPlaneDelay how long a table's transition takes at least
 * @param concurrency how many calls may run at once; those above the connections wait for one
 * @param epochMark the file of the highest epoch that was issued; null to keep none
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
   * @throws IllegalArgumentException naming the key, the value's problem and the allowed form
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
              + "': leave it out to keep catalog and data in one database");
    }
  }

  /**
   * Snapshots at once: half of the connections (SNAP-8). Of the other half a quarter is for
   * restores, so that a quarter is left for requests: hence at least four connections.
   */
  @Override
  public int permits() {
    return connections / 2;
  }

  /** With the defaults, and no mark. */
  public static Settings of(String instance, Address address) {
    return of(instance, address, null);
  }

  /** With the defaults. */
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

  /** The same with the catalog in a database of its own. */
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

  /** The same with another delay. */
  public Settings withControlPlaneDelay(Duration delay) {
    return new Settings(
        instance, address, catalog, connections, catalogConnections, delay, concurrency, epochMark);
  }

  @Override
  public String location() {
    return catalog == null
        ? address.location()
        : address.location() + " with the catalog in the " + catalog.location();
  }
}
