/** Code that several parts of the server share, and that no backend needs. */
@org.jspecify.annotations.NullMarked
module io.stillpoint.server {
  requires transitive io.stillpoint.support;
  requires org.slf4j;
  requires static org.apache.felix.framework;
  requires static org.jspecify;

  exports io.stillpoint.server.audit;
  exports io.stillpoint.server.config;
  exports io.stillpoint.server.hook;
  exports io.stillpoint.server.metadata;
  exports io.stillpoint.server.net;
  exports io.stillpoint.server.tls;
}
