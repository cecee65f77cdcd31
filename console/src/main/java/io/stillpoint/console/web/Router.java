package io.stillpoint.console.web;

import com.fasterxml.jackson.databind.JsonNode;
import io.stillpoint.console.command.CommandException;
import io.stillpoint.console.command.Shell;
import io.stillpoint.console.health.CheckResult;
import io.stillpoint.console.health.HealthMonitor;
import io.stillpoint.console.metrics.MetricsCollector;
import io.stillpoint.console.metrics.PrometheusFormat;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Items;
import io.stillpoint.engine.admin.RequestStatistics;
import io.stillpoint.support.audit.Actor;
import io.stillpoint.support.audit.AuditEvent;
import io.stillpoint.support.audit.AuditEvent.Result;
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
  private static final String SWAPS = "/api/swaps/";
  private static final String PLUGINS = "/api/plugins/";
  private static final String UPLOAD_PARTS = "/api/plugins/upload/";
  private static final String RECOVERY = "/api/recovery/";
  private static final int MAX_AUDITED_PATH = 64;

  private final Shell shell;
  private final Sessions sessions;
  private final AccessPolicy access;
  private final PluginApi plugins;
  private final RecoveryApi recovery;
  private final StatusApi status;
  private final boolean itemExplorer;

  record Viewer(Optional<String> user, boolean mayRead, boolean itemExplorer) {}

  record HealthReport(String status, List<CheckResult> checks) {}

  Router(Shell shell, AdminSettings settings, Sessions sessions) {
    this.shell = shell;
    this.sessions = sessions;
    access = new AccessPolicy(settings, sessions);
    plugins = new PluginApi(shell, settings);
    recovery = new RecoveryApi(shell);
    status = new StatusApi(shell, plugins, recovery);
    itemExplorer = settings.itemExplorer();
  }

  @Override
  public boolean isAuthenticated(WebExchange exchange) {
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
        auditRefusal(exchange, Result.DENIED, error, e.getMessage());
      } else {
        auditInvalidAction(exchange, e.getMessage());
      }
      exchange.sendError(e.status(), e.getMessage());
    } catch (AdminException | CommandException e) {
      if (e instanceof CommandException command && command.status() == CommandException.USAGE) {
        auditInvalidAction(exchange, e.getMessage().lines().findFirst().orElse(""));
      }
      exchange.sendError(exchange.method().equals("POST") ? 409 : 503, e.getMessage());
    } catch (RuntimeException | LinkageError e) {
      LOG.error("The admin request for {} failed", exchange.path(), e);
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
    String path = exchange.path();
    new AuditEvent(
            operator(access.user(exchange).orElse(""), exchange),
            exchange.method(),
            path.substring(0, Math.min(path.length(), MAX_AUDITED_PATH)),
            result)
        .with("error", error)
        .with("detail", detail)
        .record();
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
    List<CheckResult> results = shell.service(HealthMonitor.class).checkTagged(tag);
    boolean up = results.stream().noneMatch(result -> result.status() == CheckResult.Status.FAILED);
    if (access.user(exchange).isEmpty()) {
      // Load balancers pass the body on, and the details name hosts, schemas and paths.
      results =
          access.mayRead(exchange)
              ? results.stream().map(CheckResult::withoutDetail).toList()
              : List.of();
    }
    exchange.sendJson(up ? 200 : 503, new HealthReport(up ? "UP" : "DOWN", results));
  }

  private void sendMetrics(WebExchange exchange) throws IOException {
    access.requireScraper(exchange);
    RequestStatistics requests = shell.findService(RequestStatistics.class).orElse(null);
    exchange.send(
        200,
        PrometheusFormat.CONTENT_TYPE,
        PrometheusFormat.write(requests, shell.service(MetricsCollector.class).collectAll()));
  }

  private void getConsole(WebExchange exchange) throws IOException {
    access.requireOwnOrigin(exchange);
    String path = exchange.path();
    if (path.equals("/api/session")) {
      exchange.sendJson(
          200, new Viewer(access.user(exchange), access.mayRead(exchange), itemExplorer));
    } else if (path.startsWith(API)) {
      access.requireReader(exchange);
      exchange.sendJson(200, status.read(path.substring(API.length())));
    } else {
      Assets.send(exchange);
    }
  }

  private void post(WebExchange exchange) throws IOException {
    access.requireOwnOrigin(exchange);
    String path = exchange.path();
    if (path.equals("/api/sign-in")) {
      signIn(exchange);
      return;
    }
    Actor operator = operator(access.requireUser(exchange), exchange);
    if (path.equals("/api/sign-out")) {
      sessions.signOut(exchange.bearerToken());
      new AuditEvent(operator, "sign-out", "", Result.DONE).record();
      exchange.sendJson(200, Map.of());
    } else if (path.startsWith(SWAPS)) {
      exchange.sendJson(
          200,
          new SwapRequest(shell, exchange.readJson(), operator)
              .run(path.substring(SWAPS.length())));
    } else if (path.startsWith(UPLOAD_PARTS)) {
      exchange.sendJson(
          200, plugins.append(path.substring(UPLOAD_PARTS.length()), exchange.binaryBody()));
    } else if (path.startsWith(PLUGINS)) {
      exchange.sendJson(
          200, plugins.run(operator, path.substring(PLUGINS.length()), exchange.readJson()));
    } else if (path.startsWith(RECOVERY)) {
      exchange.sendJson(
          200, recovery.run(operator, path.substring(RECOVERY.length()), exchange.readJson()));
    } else if (path.equals("/api/items")) {
      exchange.sendJsonText(200, selectItems(operator, exchange.readJson()));
    } else if (path.equals("/api/poller/wake")) {
      exchange.sendJson(200, Map.of("output", shell.executeAs(operator, "poller:wake")));
    } else {
      throw HttpException.notFound();
    }
  }

  private String selectItems(Actor operator, JsonNode body) {
    if (!itemExplorer) {
      throw new HttpException(
          403, "The item explorer is off. See itemExplorer in etc/" + AdminSettings.PID + ".cfg.");
    }
    String account = body.path("account").asText();
    if (!account.matches("\\d{12}")) {
      throw new HttpException(400, "An account ID has 12 digits.");
    }
    return shell
        .service(Items.class)
        .select(
            new Items.Query(
                operator.user(),
                operator.address(),
                account,
                body.path("statement").asText(),
                body.path("limit").asInt(),
                body.path("nextToken").textValue()));
  }

  private void signIn(WebExchange exchange) throws IOException {
    Optional<Sessions.Session> session =
        sessions.signIn(exchange.readJson().path("token").asText().strip());
    if (session.isEmpty()) {
      throw new HttpException(
          401, "This token is wrong, expired or already used. Run console:token again.");
    }
    new AuditEvent(operator(session.get().user(), exchange), "sign-in", "", Result.DONE).record();
    exchange.sendJson(200, session.get());
  }

  private static Actor operator(String user, WebExchange exchange) {
    return new Actor("console", user, exchange.clientAddress());
  }
}
