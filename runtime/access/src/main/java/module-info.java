/**
 * Who may use a deployment: access keys, roles, temporary credentials, the issuers of web identity
 * tokens, and the console's operators.
 *
 * <p>This module stores those identities, and finds the principal and policies behind a credential.
 * The engine checks a request's signature, and applies the policies.
 */
@org.jspecify.annotations.NullMarked
@SuppressWarnings("module") // The targets of qualified exports are compiled later.
module io.stillpoint.engine.access {
  requires transitive io.stillpoint.engine.deployment;
  requires com.github.benmanes.caffeine;
  requires com.nimbusds.jose.jwt;
  requires io.stillpoint.protocol;
  requires io.stillpoint.server;
  requires io.stillpoint.support;
  requires java.net.http;
  requires org.apache.felix.healthcheck.api;
  requires org.slf4j;
  requires static org.apache.felix.framework;
  requires static org.jspecify;
  requires static org.osgi.service.component.annotations;

  exports io.stillpoint.engine.access to
      io.stillpoint.backup,
      io.stillpoint.engine;
  exports io.stillpoint.engine.access.identity to
      io.stillpoint.engine;
  exports io.stillpoint.engine.access.role to
      io.stillpoint.engine;
  exports io.stillpoint.engine.access.session to
      io.stillpoint.engine;
}
