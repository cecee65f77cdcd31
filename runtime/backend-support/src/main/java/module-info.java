/** Lifecycle and concurrency code that backends and the server share. */
@org.jspecify.annotations.NullMarked
module io.stillpoint.support {
  requires transitive io.stillpoint.api;
  requires java.sql;
  requires jdk.net;
  requires jdk.security.auth;
  requires org.slf4j;
  requires static org.apache.felix.framework;
  requires static org.jspecify;

  exports io.stillpoint.support.concurrent;
  exports io.stillpoint.support.config;
  exports io.stillpoint.support.coordination;
  exports io.stillpoint.support.drop;
  exports io.stillpoint.support.embedded;
  exports io.stillpoint.support.hook;
  exports io.stillpoint.support.lifecycle;
  exports io.stillpoint.support.segment;
  exports io.stillpoint.support.schema;
  exports io.stillpoint.support.snapshot;
  exports io.stillpoint.support.tls;
}
