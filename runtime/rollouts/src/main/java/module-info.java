/**
 * What a server does as one of several.
 *
 * <p>A rollout applies a change, such as a plugin update, to each server in turn, and undoes it if
 * a server fails. This module also lists the servers, and compares their health. The engine works
 * without it.
 */
@org.jspecify.annotations.NullMarked
module io.stillpoint.engine.rollouts {
  requires io.stillpoint.engine;
  requires io.stillpoint.protocol;
  requires io.stillpoint.server;
  requires io.stillpoint.support;
  requires org.apache.felix.healthcheck.api;
  requires org.slf4j;
  requires static org.apache.felix.framework;
  requires static org.jspecify;
  requires static org.osgi.service.component.annotations;
}
