package io.stillpoint.console.web;

import io.stillpoint.console.command.Invoker;
import io.stillpoint.engine.admin.Permission;
import io.stillpoint.server.audit.Actor;
import io.stillpoint.server.net.HostNames;
import java.io.IOException;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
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

  /**
   * A session from console:token may do all but edit items, and name the server's files and
   * secrets.
   */
  private static final Set<Permission> SESSION_PERMISSIONS =
      Set.copyOf(EnumSet.complementOf(EnumSet.of(Permission.SERVER_SHELL, Permission.EDIT_ITEMS)));

  private static final Set<Permission> DEVELOPER_PERMISSIONS =
      Set.copyOf(EnumSet.complementOf(EnumSet.of(Permission.SERVER_SHELL)));

  private final AdminSettings settings;
  private final Sessions sessions;
  private final ShellApi remote;

  AccessPolicy(AdminSettings settings, Sessions sessions, ShellApi remote) {
    this.remote = remote;
    this.settings = settings;
    this.sessions = sessions;
  }

  /** Rejects DNS rebinding and requests from the pages of other origins. */
  void requireOwnOrigin(WebExchange exchange) {
    // No page of another site has an operator's token.
    if (!hasKnownHost(exchange) && remote.authenticate(exchange.bearerToken()).isEmpty()) {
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

  /** Returns the operator, or the shell user who created the session's token. */
  Optional<String> user(WebExchange exchange) {
    return invoker(exchange).map(invoker -> invoker.actor().user());
  }

  Allowance allowanceFor(WebExchange exchange) {
    Optional<Invoker> invoker = invoker(exchange);
    if (invoker.isEmpty()) {
      return Allowance.ANONYMOUS;
    }
    if (invoker.get().may(Permission.EDIT_ITEMS)
        && exchange.path().startsWith(ItemRequest.PATH + "/")) {
      return Allowance.ITEM_EDITOR;
    }
    return invoker.get().may(Permission.ADMINISTER) ? Allowance.ADMINISTRATOR : Allowance.VIEWER;
  }

  boolean mayReadItems(WebExchange exchange) {
    return mayUseItems(exchange, Permission.READ_ITEMS);
  }

  boolean mayEdit(WebExchange exchange) {
    return mayUseItems(exchange, Permission.EDIT_ITEMS);
  }

  private boolean mayUseItems(WebExchange exchange, Permission grant) {
    return settings.itemExplorer()
        && invoker(exchange).filter(invoker -> invoker.may(grant)).isPresent();
  }

  private Optional<Invoker> invoker(WebExchange exchange) {
    String token = exchange.bearerToken();
    return sessions
        .userOf(token)
        .map(
            user ->
                Invoker.remote(
                    actor(user, exchange),
                    sessions.isForDevelopment() ? DEVELOPER_PERMISSIONS : SESSION_PERMISSIONS))
        .or(
            () ->
                remote
                    .authenticate(token)
                    .map(
                        operator ->
                            Invoker.remote(
                                actor(operator.name(), exchange), operator.permissions())));
  }

  static Actor actor(String user, WebExchange exchange) {
    return new Actor(
        exchange.path().equals(ShellApi.PATH) ? "remote" : "console",
        user,
        exchange.clientAddress());
  }

  /** Returns who may act. Blocks, to learn whether another server has revoked the credential. */
  Invoker requireInvoker(WebExchange exchange) {
    remote.refreshFor(exchange.bearerToken());
    if (exchange.hasOperatorToken() && invoker(exchange).isEmpty()) {
      throw new HttpException(401, "This operator's token is wrong or was revoked.");
    }
    requireOwnOrigin(exchange);
    return invoker(exchange).orElseThrow(AccessPolicy::signInRequired);
  }

  static void require(Invoker invoker, Permission... needed) {
    Optional<String> denial = invoker.denial(Set.of(needed));
    if (denial.isPresent()) {
      throw new HttpException(403, denial.get());
    }
  }

  private static HttpException signInRequired() {
    return new HttpException(401, "Sign in with a token from the shell command console:token.");
  }
}
