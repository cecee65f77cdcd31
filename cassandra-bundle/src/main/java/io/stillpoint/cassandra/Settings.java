package io.stillpoint.cassandra;

import io.stillpoint.cassandra.cql.Address;
import io.stillpoint.support.config.InstanceConfiguration;
import io.stillpoint.support.config.InstanceSettings;
import io.stillpoint.support.config.SecretReference;
import java.time.Duration;

/**
 * The validated settings of one instance.
 *
 * @param allowPeriodicCommitLog whether to accept nodes that acknowledge a write before syncing it
 * @param cqlTables the maximum number of CQL tables for items and indexes
 * @param controlPlaneDelay the minimum duration of a table state transition
 * @param concurrency the maximum number of concurrent calls
 */
public record Settings(
    String instance,
    Address address,
    int replicationFactor,
    boolean allowPeriodicCommitLog,
    int cqlTables,
    Duration controlPlaneDelay,
    int concurrency)
    implements InstanceSettings {
  static final int DEFAULT_REPLICATION_FACTOR = 3;
  static final int DEFAULT_CQL_TABLES = 200;

  /** Validates the settings. The exception's message names the key and the allowed values. */
  public Settings {
    InstanceSettings.validate(instance, controlPlaneDelay, concurrency);
    InstanceSettings.requireRange("replicationFactor", replicationFactor, 1, 9, "replicas");
    InstanceSettings.requireRange("cqlTables", cqlTables, 1, 1000, "tables");
  }

  /**
   * Parses an instance's configuration file.
   *
   * @throws IllegalArgumentException if a value is invalid
   */
  public static Settings parse(InstanceConfiguration values) {
    Address address =
        new Address(
            values.text("contactPoints", ""),
            values.text("localDatacenter", ""),
            values.text("keyspace", ""),
            values.text("user", ""),
            SecretReference.parse("password", values.text("password", "")),
            values.flag("tls"),
            values.text("tlsRootCertificate", ""));
    return new Settings(
        values.instance(),
        address,
        values.number("replicationFactor", DEFAULT_REPLICATION_FACTOR),
        values.flag("allowPeriodicCommitLog"),
        values.number("cqlTables", DEFAULT_CQL_TABLES),
        values.millis("controlPlaneDelay", DEFAULT_CONTROL_PLANE_DELAY),
        values.number("concurrency", DEFAULT_CONCURRENCY));
  }

  @Override
  public int permits() {
    return 0;
  }

  @Override
  public String location() {
    return "Cassandra keyspace '" + address.keyspace() + "' at " + address.contactPoints();
  }
}
