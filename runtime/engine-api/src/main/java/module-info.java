/**
 * All that other bundles see of the engine and its features: service interfaces, and the values
 * that they take and return.
 *
 * <p>The HTTP endpoint uses the package {@code request}. The console and the plugin manager use the
 * {@code admin} packages. They compile against this module alone, so they cannot depend on how the
 * engine works.
 */
@org.jspecify.annotations.NullMarked
module io.stillpoint.engine.api {
  requires transitive io.stillpoint.api;
  requires transitive io.stillpoint.engine.policy;
  requires io.stillpoint.protocol;
  requires io.stillpoint.support;
  requires static org.jspecify;
  requires static org.osgi.annotation.bundle;
  requires static org.osgi.annotation.versioning;

  exports io.stillpoint.backup.admin;
  exports io.stillpoint.engine.admin;
  exports io.stillpoint.engine.request;
  exports io.stillpoint.migration.admin;
  exports io.stillpoint.triggers.admin;
}
