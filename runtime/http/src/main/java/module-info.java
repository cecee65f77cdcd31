/** The HTTP endpoint. */
@org.jspecify.annotations.NullMarked
module io.stillpoint.http {
  requires io.stillpoint.engine.api;
  requires io.stillpoint.listener;
  requires io.stillpoint.server;
  requires io.stillpoint.support;
  requires org.slf4j;
  requires static org.apache.felix.framework;
  requires static org.jspecify;
  requires static org.osgi.annotation.bundle;
  requires static org.osgi.annotation.versioning;
  requires static org.osgi.service.component.annotations;

  exports io.stillpoint.http;
}
