package io.stillpoint.console.web;

import io.stillpoint.console.command.CommandException;
import io.stillpoint.console.command.Invoker;
import io.stillpoint.console.command.SecretMask;
import io.stillpoint.console.health.CheckResult;
import io.stillpoint.console.health.HealthMonitor;
import io.stillpoint.console.metrics.PrometheusFormat;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.server.audit.AuditEvent;
import io.stillpoint.server.audit.AuditEvent.Result;
import io.stillpoint.support.concurrent.Failures;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Authorizes and serves the requests of the admin listener. Thread-safe. */
final class Router implements AdminServer.Handler {
  private static final Logger LOG = LoggerFactory.getLogger(Router.class);
  private static final String API = "/api/";
  private static final int MAX_SHOWN_PATH = 64;

  private final MonitoringApi monitoring;
  private final StatusApi status;
  private final ActionApi actions;
  private final ShellApi remote;
  private final AdminSettings settings;
  private final Sessions sessions;
  private final AccessPolicy access;
  private final String dataFolder;

  /**
   * What the pages may show and offer.
   *
   * @param dataFolder for the command that signs in; empty unless the viewer may read
   */
  record Viewer(
      Optional<String> user,
      boolean mayRead,
      boolean itemExplorer,
      boolean mayEdit,
      String dataFolder) {}

  Router(
      MonitoringApi monitoring,
      StatusApi status,
      ActionApi actions,
      ShellApi remote,
      AdminSettings settings,
      Sessions sessions,
      String dataFolder) {
    this.dataFolder = dataFolder;
    this.monitoring = monitoring;
    this.status = status;
    this.actions = actions;
    this.settings = settings;
    this.sessions = sessions;
    access = new AccessPolicy(settings, sessions, remote);
    this.remote = remote;
  }

  @Override
  public Allowance allowanceFor(WebExchange exchange) {
    return access.allowanceFor(exchange);
  }

  private boolean isAuthenticated(WebExchange exchange) {
    return access.user(exchange).isPresent();
  }

  @Override
  public void handle(WebExchange exchange) throws IOException {
    try {
      switch (exchange.method()) {
        case "GET", "HEAD" -> get(exchange);
        case "POST" -> post(exchange);
        default -> throw new HttpException(501, "Only GET, HEAD and POST are supported.");
      }
    } catch (HttpException e) {
      if (e.status() == 401 || e.status() == 403) {
        String error = e.status() == 401 ? "Unauthorized" : "Forbidden";
        auditRefusal(exchange, Result.DENIED, error, Failures.message(e));
      } else {
        auditInvalidAction(exchange, Failures.message(e));
      }
      exchange.sendError(e.status(), Failures.message(e));
    } catch (AdminException | CommandException e) {
      if (e instanceof CommandException command && command.status() == CommandException.USAGE) {
        auditInvalidAction(exchange, Failures.message(e).lines().findFirst().orElse(""));
      }
      exchange.sendError(exchange.method().equals("POST") ? 409 : 503, Failures.message(e));
    } catch (RuntimeException | LinkageError e) {
      LOG.error("The admin request for {} failed", shownPath(exchange), e);
      exchange.sendError(500, "The request failed. See log/stillpoint.log.");
    }
  }

  /** Audits an operator's action that was refused before its command could record it. */
  private void auditInvalidAction(WebExchange exchange, String reason) {
    if (exchange.method().equals("POST") && isAuthenticated(exchange)) {
      auditRefusal(exchange, Result.FAILED, "InvalidRequest", reason);
    }
  }

  private void auditRefusal(WebExchange exchange, Result result, String error, String detail) {
    new AuditEvent(
            AccessPolicy.actor(access.user(exchange).orElse(""), exchange),
            exchange.method(),
            shownPath(exchange),
            result)
        .with("error", error)
        .with("detail", SecretMask.maskText(detail))
        .record();
  }

  private static String shownPath(WebExchange exchange) {
    String path = SecretMask.maskText(exchange.path());
    return path.substring(0, Math.min(path.length(), MAX_SHOWN_PATH));
  }

  private void get(WebExchange exchange) throws IOException {
    // Load balancers and Prometheus may use any host name.
    switch (exchange.path()) {
      case "/health/live" -> sendHealth(exchange, HealthMonitor.LIVE);
      case "/health/ready" -> sendHealth(exchange, HealthMonitor.READY);
      case "/metrics" -> sendMetrics(exchange);
      default -> getConsole(exchange);
    }
  }

  private void sendHealth(WebExchange exchange, String tag) throws IOException {
    List<CheckResult> results = monitoring.checkHealth(tag);
    boolean up = results.stream().noneMatch(result -> result.status() == CheckResult.Status.FAILED);
    if (access.user(exchange).isEmpty()) {
      // Load balancers pass the body on, and the details name hosts, schemas and paths.
      results =
          access.mayRead(exchange)
              ? results.stream().map(CheckResult::withoutDetail).toList()
              : List.of();
    }
    exchange.sendJsonText(up ? 200 : 503, new HealthReport(up, results).toJson());
  }

  private void sendMetrics(WebExchange exchange) throws IOException {
    access.requireScraper(exchange);
    exchange.send(200, PrometheusFormat.CONTENT_TYPE, monitoring.scrape());
  }

  private void getConsole(WebExchange exchange) throws IOException {
    access.requireOwnOrigin(exchange);
    String path = exchange.path();
    if (path.equals("/api/session")) {
      exchange.sendJson(
          200,
          new Viewer(
              access.user(exchange),
              access.mayRead(exchange),
              settings.itemExplorer(),
              access.mayEdit(exchange),
              access.mayRead(exchange) ? dataFolder : ""));
    } else if (path.equals("/api/triggers")) {
      if (!isAuthenticated(exchange)) {
        // Whoever knows the URL of a function may be able to call it.
        throw new HttpException(401, "Sign in to see triggers.");
      }
      exchange.sendJson(200, status.triggers(access.mayReadItems(exchange)));
    } else if (path.startsWith(API)) {
      access.requireReader(exchange);
      if (path.equals("/api/recovery") && !isAuthenticated(exchange)) {
        // The plan quotes operators and triggers, and making it examines every database.
        throw new HttpException(401, "Sign in to see the recovery plan.");
      }
      if (path.equals("/api/access") && !isAuthenticated(exchange)) {
        // Policies can hold external IDs, and denials name tenants.
        throw new HttpException(401, "Sign in to see roles and denials.");
      }
      exchange.sendJson(
          200, status.read(path.substring(API.length()), settings.forRequest(exchange)));
    } else {
      Assets.send(exchange);
    }
  }

  private void post(WebExchange exchange) throws IOException {
    String path = exchange.path();
    if (path.equals("/api/sign-in")) {
      access.requireOwnOrigin(exchange);
      signIn(exchange);
      return;
    }
    Invoker operator = access.requireInvoker(exchange);
    if (path.equals("/api/sign-out")) {
      sessions.signOut(exchange.bearerToken());
      new AuditEvent(operator.actor(), "sign-out", "", Result.DONE).record();
      exchange.sendJson(200, Map.of());
    } else if (path.equals(ShellApi.PATH) && exchange.hasOperatorToken()) {
      // A session from console:token has only the actions of the pages, which the settings limit.
      remote.run(operator, exchange, settings);
    } else {
      actions.perform(operator, exchange, settings.forRequest(exchange));
    }
  }

  private void signIn(WebExchange exchange) throws IOException {
    String token = exchange.readJson().path("token").asText().strip();
    remote.refreshFor(token);
    // An operator's token is its own session, which therefore works on every server.
    Optional<Sessions.Session> session =
        sessions
            .signIn(token)
            .or(
                () ->
                    remote
                        .authenticate(token)
                        .map(operator -> new Sessions.Session(operator.name(), token)));
    if (session.isEmpty()) {
      throw new HttpException(
          401, "This token is wrong, expired or already used. Run console:token again.");
    }
    new AuditEvent(AccessPolicy.actor(session.get().user(), exchange), "sign-in", "", Result.DONE)
        .record();
    exchange.sendJson(200, session.get());
  }
}
