/**
 * DynamoDB's semantics, on top of backends that store only sorted keys and values.
 *
 * <p>This module authorizes and executes the API's operations, and keeps indexes and change logs.
 * It runs the background work on tables as jobs, such as filling an index or swapping a table to
 * another instance. Backups, migrations and triggers plug in through the package {@code feature}.
 */
@org.jspecify.annotations.NullMarked
@SuppressWarnings("module") // The targets of qualified exports are compiled later.
module io.stillpoint.engine {
  requires transitive io.stillpoint.engine.access;
  requires com.github.benmanes.caffeine;
  requires io.github.bucket4j.core;
  requires io.stillpoint.format;
  requires io.stillpoint.protocol;
  requires io.stillpoint.server;
  requires io.stillpoint.support;
  requires org.apache.felix.healthcheck.api;
  requires org.slf4j;
  requires static org.apache.felix.framework;
  requires static org.jspecify;
  requires static org.osgi.service.component.annotations;
}
