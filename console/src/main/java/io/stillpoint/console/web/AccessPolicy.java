package io.stillpoint.console.web;

import io.stillpoint.support.net.HostNames;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides who may read and who may act. Thread-safe.
 *
 * <p>A session travels in the Authorization header, which a browser never adds by itself, so
 * another site cannot forge a request. A cookie would also reach every other server on the same
 * host, whatever its port.
 */
final class AccessPolicy {
  private static final Logger LOG = LoggerFactory.getLogger(AccessPolicy.class);

  private final AdminSettings settings;
  private final Sessions sessions;

  AccessPolicy(AdminSettings settings, Sessions sessions) {
    this.settings = settings;
    this.sessions = sessions;
  }

  /** Rejects DNS rebinding and requests from the pages of other origins. */
  void requireOwnOrigin(WebExchange exchange) {
    if (!hasKnownHost(exchange)) {
      throw new HttpException(
          403,
          "The Host header is not a name of this server. Add the name to 'hosts' in etc/"
              + AdminSettings.PID
              + ".cfg.");
    }
    // The scheme may differ behind a proxy that terminates TLS.
    String origin = exchange.header("Origin");
    if (!origin.isEmpty()
        && !origin.replaceFirst("^https?://", "").equalsIgnoreCase(exchange.header("Host"))) {
      throw new HttpException(403, "Requests from other origins are not allowed.");
    }
  }

  private boolean hasKnownHost(WebExchange exchange) {
    return new HostNames(exchange.localAddress(), settings.hosts()).allows(exchange.header("Host"));
  }

  boolean mayRead(WebExchange exchange) {
    return (settings.isLocal() && hasKnownHost(exchange) && !exchange.isForwarded())
        || user(exchange).isPresent();
  }

  void requireReader(WebExchange exchange) {
    if (!mayRead(exchange)) {
      throw signInRequired();
    }
  }

  void requireScraper(WebExchange exchange) {
    if (!mayRead(exchange) && !isMetricsToken(exchange.bearerToken())) {
      throw new HttpException(
          401, "Send the metricsToken of etc/" + AdminSettings.PID + ".cfg as a bearer token.");
    }
  }

  private boolean isMetricsToken(String token) {
    try {
      String expected = token.isEmpty() ? null : settings.metricsToken().resolve();
      return expected != null && Sessions.digest(expected).equals(Sessions.digest(token));
    } catch (IOException e) {
      LOG.warn("Cannot check the metricsToken: {}", e.getMessage());
      return false;
    }
  }

  /** Returns the shell user who created the session's token. */
  Optional<String> user(WebExchange exchange) {
    return sessions.userOf(exchange.bearerToken());
  }

  String requireUser(WebExchange exchange) {
    return user(exchange).orElseThrow(AccessPolicy::signInRequired);
  }

  private static HttpException signInRequired() {
    return new HttpException(401, "Sign in with a token from the shell command console:token.");
  }
}
