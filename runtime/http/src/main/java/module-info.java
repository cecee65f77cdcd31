/** The HTTP endpoint. */
@org.jspecify.annotations.NullMarked
module io.stillpoint.http {
  requires io.netty.buffer;
  requires io.netty.codec;
  requires io.netty.codec.http;
  requires io.netty.common;
  requires io.netty.handler;
  requires io.netty.transport;
  requires io.stillpoint.engine;
  requires io.stillpoint.support;
  requires org.slf4j;
  requires static org.apache.felix.framework;
  requires static org.jspecify;
  requires static org.osgi.annotation.bundle;
  requires static org.osgi.annotation.versioning;
  requires static org.osgi.service.component.annotations;

  exports io.stillpoint.http;
}
