/** Posts the records of streams to Lambda handlers. */
@org.jspecify.annotations.NullMarked
module io.stillpoint.triggers {
  requires transitive io.stillpoint.engine;
  requires event.ruler;
  requires io.stillpoint.format;
  requires io.stillpoint.protocol;
  requires io.stillpoint.server;
  requires io.stillpoint.support;
  requires java.net.http;
  requires org.apache.felix.healthcheck.api;
  requires org.slf4j;
  requires static org.apache.felix.framework;
  requires static org.jspecify;
  requires static org.osgi.service.component.annotations;
}
