package io.stillpoint.postgres;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;

/**
 * Describes the keys of {@code etc/io.stillpoint.postgres-NAME.cfg} for the OSGi Metatype service.
 */
@ObjectClassDefinition(
    name = "PostgreSQL backend instance",
    description = "Stores tables in a PostgreSQL database. Each file configures one instance.")
@interface PostgresConfiguration {
  @AttributeDefinition(
      description = "Instance name, unique in the server: letters, digits, '-' and '_'.")
  String instance();

  @AttributeDefinition(required = false, description = "Host name or IP address of PostgreSQL.")
  String host() default "localhost";

  @AttributeDefinition(required = false, description = "Port of PostgreSQL (1 to 65535).")
  int port() default 5432;

  @AttributeDefinition(description = "Name of an existing database encoded in UTF-8.")
  String database();

  @AttributeDefinition(description = "Role to log in as.")
  String user();

  @AttributeDefinition(
      required = false,
      description = "Reference to the password: file:PATH or env:NAME. Omit if none is required.")
  String password() default "";

  @AttributeDefinition(
      required = false,
      description =
          "Schema for this instance, created if missing: lower-case letters, digits and '_'.")
  String schema() default "stillpoint";

  @AttributeDefinition(
      required = false,
      description = "TLS mode: disable, prefer, require, verify-ca or verify-full.")
  String sslMode() default "prefer";

  @AttributeDefinition(
      required = false,
      description = "Path of the CA certificate, for verify-ca and verify-full.")
  String sslRootCertificate() default "";

  @AttributeDefinition(
      description = "Connection pool size (4 to 200). Up to half can be used by snapshots.")
  int connections() default 10;

  @AttributeDefinition(
      required = false,
      description = "Separate database for the catalog. Omit to store the catalog with the data.")
  String catalogDatabase() default "";

  @AttributeDefinition(
      required = false,
      description = "Host of the catalog database. Default: host.")
  String catalogHost();

  @AttributeDefinition(
      required = false,
      description = "Port of the catalog database. Default: port.")
  int catalogPort();

  @AttributeDefinition(
      required = false,
      description = "Role for the catalog database. Default: user.")
  String catalogUser();

  @AttributeDefinition(
      required = false,
      description = "Reference to the catalog role's password. Default: password.")
  String catalogPassword();

  @AttributeDefinition(description = "Connection pool size of the catalog database (2 to 200).")
  int catalogConnections() default 10;

  @AttributeDefinition(
      description =
          "Minimum time to create, change or delete a table, in milliseconds (0 to 3600000).")
  long controlPlaneDelay() default 250;

  @AttributeDefinition(
      description = "Maximum concurrent calls (1 to 1024). Further requests are queued.")
  int concurrency() default 64;
}
