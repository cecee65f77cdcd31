package io.stillpoint.sqlite;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;

/** The keys of {@code etc/io.stillpoint.sqlite-NAME.cfg}. */
@ObjectClassDefinition(
    name = "SQLite backend instance",
    description = "One embedded database; copy the file to add another instance.")
@interface SqliteConfiguration {
  @AttributeDefinition(
      description = "Instance name, unique within the server: letters, digits, '-' and '_'.")
  String instance();

  @AttributeDefinition(
      required = false,
      description =
          "Database file, absolute or relative to the data folder. Omit with memory=true.")
  String path() default "";

  @AttributeDefinition(description = "Keep tables in memory. They are lost when the server stops.")
  boolean memory() default false;

  @AttributeDefinition(
      description =
          "Minimum time to create, update or delete a table, in milliseconds (0 to 3600000).")
  long controlPlaneDelay() default 250;

  @AttributeDefinition(
      description = "Maximum concurrent calls (1 to 1024). Further requests are queued.")
  int concurrency() default 64;

  @AttributeDefinition(
      description =
          "Read connections (1 to 64). Concurrent snapshots and online copies are limited"
              + " to half this number, at least one.")
  int readers() default 8;
}
