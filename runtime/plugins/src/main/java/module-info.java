/** Verifies, installs and updates backend bundles. */
@org.jspecify.annotations.NullMarked
module io.stillpoint.plugins {
  requires io.stillpoint.engine.api;
  requires io.stillpoint.server;
  requires io.stillpoint.support;
  requires java.xml;
  requires org.slf4j;
  requires static org.apache.felix.configadmin;
  requires static org.apache.felix.framework;
  requires static org.jspecify;
  requires static org.osgi.annotation.bundle;
  requires static org.osgi.annotation.versioning;
  requires static org.osgi.service.component;
  requires static org.osgi.service.component.annotations;

  exports io.stillpoint.plugins;
}
