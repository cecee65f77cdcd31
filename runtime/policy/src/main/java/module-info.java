/**
 * Parses and evaluates access policies in the language of AWS IAM.
 *
 * <p>Given a principal's policies and a request, it answers whether the request is allowed, and
 * which statement decides. It stores nothing, and knows neither who is calling nor which tables
 * exist.
 */
@org.jspecify.annotations.NullMarked
module io.stillpoint.engine.policy {
  requires io.stillpoint.api;
  requires io.stillpoint.protocol;
  requires io.stillpoint.server;
  requires static org.jspecify;
  requires static org.osgi.annotation.bundle;
  requires static org.osgi.annotation.versioning;

  exports io.stillpoint.engine.policy;
}
