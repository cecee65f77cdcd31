/** DynamoDB's semantics and the background work on tables. */
@org.jspecify.annotations.NullMarked
@SuppressWarnings("module") // The targets of qualified exports are compiled later.
module io.stillpoint.engine {
  requires transitive io.stillpoint.api;
  requires com.github.benmanes.caffeine;
  requires com.nimbusds.jose.jwt;
  requires io.github.bucket4j.core;
  requires io.stillpoint.format;
  requires io.stillpoint.protocol;
  requires io.stillpoint.server;
  requires io.stillpoint.support;
  requires java.net.http;
  requires org.apache.felix.healthcheck.api;
  requires org.slf4j;
  requires static org.apache.felix.framework;
  requires static org.jspecify;
  requires static org.osgi.annotation.bundle;
  requires static org.osgi.annotation.versioning;
  requires static org.osgi.service.component.annotations;

  exports io.stillpoint.engine.admin;
  exports io.stillpoint.engine.policy;
  exports io.stillpoint.engine.request;

  // ArchitectureTest lists the types of these packages that the features may use.
  exports io.stillpoint.engine.backend to
      io.stillpoint.backup,
      io.stillpoint.migration;
  exports io.stillpoint.engine.backend.settings to
      io.stillpoint.backup;
  exports io.stillpoint.engine.catalog to
      io.stillpoint.backup,
      io.stillpoint.migration,
      io.stillpoint.triggers;
  exports io.stillpoint.engine.catalog.index to
      io.stillpoint.migration;
  exports io.stillpoint.engine.changelog to
      io.stillpoint.backup,
      io.stillpoint.triggers;
  exports io.stillpoint.engine.changelog.stream to
      io.stillpoint.triggers;
  exports io.stillpoint.engine.codec to
      io.stillpoint.backup,
      io.stillpoint.migration,
      io.stillpoint.triggers;
  exports io.stillpoint.engine.deployment to
      io.stillpoint.backup,
      io.stillpoint.migration,
      io.stillpoint.triggers;
  exports io.stillpoint.engine.deployment.ownership to
      io.stillpoint.backup,
      io.stillpoint.migration,
      io.stillpoint.triggers;
  exports io.stillpoint.engine.deployment.signed to
      io.stillpoint.backup,
      io.stillpoint.triggers;
  exports io.stillpoint.engine.dynamodb to
      io.stillpoint.backup,
      io.stillpoint.triggers;
  exports io.stillpoint.engine.access to
      io.stillpoint.backup;
  exports io.stillpoint.engine.dynamodb.table to
      io.stillpoint.backup,
      io.stillpoint.migration,
      io.stillpoint.triggers;
  exports io.stillpoint.engine.feature to
      io.stillpoint.backup,
      io.stillpoint.migration,
      io.stillpoint.triggers;
  exports io.stillpoint.engine.item.write to
      io.stillpoint.backup,
      io.stillpoint.migration;
  exports io.stillpoint.engine.job to
      io.stillpoint.backup,
      io.stillpoint.migration,
      io.stillpoint.triggers;
  exports io.stillpoint.engine.job.transfer to
      io.stillpoint.backup,
      io.stillpoint.migration,
      io.stillpoint.triggers;
  exports io.stillpoint.engine.snapshot to
      io.stillpoint.backup;
  exports io.stillpoint.engine.time to
      io.stillpoint.backup,
      io.stillpoint.migration,
      io.stillpoint.triggers;
}
