/** The Cassandra backend. */
@org.jspecify.annotations.NullMarked
module io.stillpoint.cassandra {
  requires io.netty.common;
  requires io.netty.handler;
  requires io.stillpoint.api;
  requires io.stillpoint.support;
  requires java.driver.core;
  requires org.slf4j;
  requires static org.apache.felix.framework;
  requires static org.jspecify;
  requires static org.osgi.service.component.annotations;
}
