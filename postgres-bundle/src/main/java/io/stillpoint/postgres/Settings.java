package io.stillpoint.postgres;

import io.stillpoint.api.backend.InstanceConfiguration;
import io.stillpoint.postgres.database.Address;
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
    Path epochMark) {
  /**
   * @throws IllegalArgumentException naming the key, the value's problem and the allowed form
   */
  public Settings {
    Objects.requireNonNull(address, "address");
    Objects.requireNonNull(controlPlaneDelay, "controlPlaneDelay");
    InstanceConfiguration.requireName(instance);
    if (connections < 4 || connections > 200) {
      throw new IllegalArgumentException(
          "connections=" + connections + ": use 4 to 200 connections");
    }
    if (catalogConnections < 2 || catalogConnections > 200) {
      throw new IllegalArgumentException(
          "catalogConnections=" + catalogConnections + ": use 2 to 200 connections");
    }
    if (catalog != null && catalog.location().equals(address.location())) {
      throw new IllegalArgumentException(
          "catalogDatabase='"
              + catalog.database()
              + "': leave it out to keep catalog and data in one database");
    }
    if (controlPlaneDelay.isNegative() || controlPlaneDelay.compareTo(Duration.ofHours(1)) > 0) {
      throw new IllegalArgumentException(
          "controlPlaneDelay=" + controlPlaneDelay.toMillis() + ": use 0 to 3600000 milliseconds");
    }
    if (concurrency < 1 || concurrency > 1024) {
      throw new IllegalArgumentException("concurrency=" + concurrency + ": use 1 to 1024 calls");
    }
  }

  /**
   * Snapshots at once: half of the connections (SNAP-8). Of the other half a quarter is for
   * restores, so that a quarter is left for requests: hence at least four connections.
   */
  public int permits() {
    return connections / 2;
  }

  /** With the defaults, and no mark. */
  public static Settings of(String instance, Address address) {
    return of(instance, address, null);
  }

  /** With the defaults. */
  public static Settings of(String instance, Address address, Path epochMark) {
    return new Settings(instance, address, null, 10, 10, Duration.ofMillis(250), 64, epochMark);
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

  /** Where everything is, for people. */
  public String place() {
    return catalog == null
        ? address.location()
        : address.location() + " with the catalog in the " + catalog.location();
  }
}
