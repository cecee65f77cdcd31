package io.stillpoint.mongodb;

import io.stillpoint.support.config.InstanceSettings;
import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;

/**
 * Describes the keys of {@code etc/io.stillpoint.mongodb-NAME.cfg} for the OSGi Metatype service.
 */
@ObjectClassDefinition(
    name = "MongoDB backend instance",
    description =
        "Stores tables in a MongoDB replica set or sharded cluster. Each file configures one instance.")
@interface MongoConfiguration {
  @AttributeDefinition(
      description = "Instance name, unique in the server: letters, digits, '-' and '_'.")
  String instance();

  @AttributeDefinition(
      description = "Connection string of the replica set or the routers, without credentials.")
  String uri();

  @AttributeDefinition(description = "Database for this instance alone, created if missing.")
  String database();

  @AttributeDefinition(
      required = false,
      description = "User with the readWrite role on the database.")
  String user() default "";

  @AttributeDefinition(
      required = false,
      description = "Reference to the password: file:PATH or env:NAME.")
  String password() default "";

  @AttributeDefinition(required = false, description = "Database in which the user is defined.")
  String authDatabase() default "admin";

  @AttributeDefinition(
      required = false,
      description = "Path of a PEM file of trusted certificates. Enables TLS.")
  String tlsRootCertificate() default "";

  @AttributeDefinition(description = "Maximum open snapshots (1 to 32).")
  int permits() default Settings.DEFAULT_PERMITS;

  @AttributeDefinition(
      description = "Maximum size of an atomic write with its index entries, in MiB (16 to 64).")
  int maxBatchMegabytes() default Settings.DEFAULT_BATCH_MEGABYTES;

  @AttributeDefinition(
      description =
          "Minimum time to create, change or delete a table, in milliseconds (0 to 3600000).")
  long controlPlaneDelay() default 250;

  @AttributeDefinition(
      description = "Maximum concurrent calls (1 to 1024). Further requests are queued.")
  int concurrency() default InstanceSettings.DEFAULT_CONCURRENCY;
}
