package io.stillpoint.cassandra;

import io.stillpoint.support.config.InstanceSettings;
import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;

/**
 * Describes the keys of {@code etc/io.stillpoint.cassandra-NAME.cfg} for the OSGi Metatype service.
 */
@ObjectClassDefinition(
    name = "Cassandra backend instance",
    description = "Stores tables in a Cassandra keyspace. Each file configures one instance.")
@interface CassandraConfiguration {
  @AttributeDefinition(
      description = "Instance name, unique in the server: letters, digits, '-' and '_'.")
  String instance();

  @AttributeDefinition(description = "Nodes to contact first: HOST:PORT, separated by commas.")
  String contactPoints();

  @AttributeDefinition(description = "Datacenter to use, as shown by nodetool status.")
  String localDatacenter();

  @AttributeDefinition(description = "Keyspace for this instance alone, created if missing.")
  String keyspace();

  @AttributeDefinition(description = "Replicas of the keyspace in the datacenter (1 to 9).")
  int replicationFactor() default Settings.DEFAULT_REPLICATION_FACTOR;

  @AttributeDefinition(required = false, description = "Role with all permissions on the keyspace.")
  String user() default "";

  @AttributeDefinition(
      required = false,
      description = "Reference to the password: file:PATH or env:NAME.")
  String password() default "";

  @AttributeDefinition(description = "Use TLS and trust the JVM's certificates.")
  boolean tls() default false;

  @AttributeDefinition(
      required = false,
      description = "Path of a PEM file of trusted certificates. Enables TLS.")
  String tlsRootCertificate() default "";

  @AttributeDefinition(
      description = "Accept nodes that can lose acknowledged writes in a power failure.")
  boolean allowPeriodicCommitLog() default false;

  @AttributeDefinition(
      description = "Number of CQL tables beyond which tables and indexes share them (1 to 1000).")
  int cqlTables() default Settings.DEFAULT_CQL_TABLES;

  @AttributeDefinition(
      description =
          "Minimum time to create, change or delete a table, in milliseconds (0 to 3600000).")
  long controlPlaneDelay() default 250;

  @AttributeDefinition(
      description = "Maximum concurrent calls (1 to 1024). Further requests are queued.")
  int concurrency() default InstanceSettings.DEFAULT_CONCURRENCY;
}
