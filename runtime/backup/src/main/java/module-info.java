/** Backups, point-in-time recovery, import, export, verification and disaster recovery. */
@org.jspecify.annotations.NullMarked
@SuppressWarnings("module") // The targets of qualified exports are compiled later.
module io.stillpoint.backup {
  requires transitive io.stillpoint.engine;
  requires aircompressor.v3;
  requires com.amazon.ion;
  requires com.fasterxml.jackson.core;
  requires com.google.crypto.tink;
  requires de.siegmar.fastcsv;
  requires io.stillpoint.format;
  requires io.stillpoint.protocol;
  requires io.stillpoint.server;
  requires io.stillpoint.support;
  requires java.management;
  // Aircompressor uses sun.misc.Unsafe, but has no descriptor that says so.
  requires jdk.unsupported;
  requires org.apache.felix.healthcheck.api;
  requires org.slf4j;
  requires org.yaml.snakeyaml;
  requires static org.apache.felix.framework;
  requires static org.jspecify;
  requires static org.osgi.annotation.bundle;
  requires static org.osgi.annotation.versioning;
  requires static org.osgi.service.component.annotations;

  exports io.stillpoint.backup.store;

  // A migration can begin with an export of its source.
  exports io.stillpoint.backup to
      io.stillpoint.migration;
  exports io.stillpoint.backup.files to
      io.stillpoint.migration;
  exports io.stillpoint.backup.request to
      io.stillpoint.migration;
}
