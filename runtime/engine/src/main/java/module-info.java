/** DynamoDB's semantics and the background work on tables. */
@org.jspecify.annotations.NullMarked
module io.stillpoint.engine {
  requires transitive io.stillpoint.api;
  requires aircompressor;
  requires com.github.benmanes.caffeine;
  requires com.google.crypto.tink;
  requires de.siegmar.fastcsv;
  requires io.github.bucket4j.core;
  requires io.stillpoint.format;
  requires io.stillpoint.protocol;
  requires io.stillpoint.support;
  // Aircompressor uses sun.misc.Unsafe, but has no descriptor that says so.
  requires jdk.unsupported;
  requires org.apache.felix.healthcheck.api;
  requires org.slf4j;
  requires static org.apache.felix.framework;
  requires static org.jspecify;
  requires static org.osgi.annotation.bundle;
  requires static org.osgi.annotation.versioning;
  requires static org.osgi.service.component.annotations;

  exports io.stillpoint.backup.admin;
  exports io.stillpoint.backup.store;
  exports io.stillpoint.engine.admin;
  exports io.stillpoint.engine.request;
  exports io.stillpoint.migration.admin;
  exports io.stillpoint.migration.client;
}
