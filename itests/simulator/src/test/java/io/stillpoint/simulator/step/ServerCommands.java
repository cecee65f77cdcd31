package io.stillpoint.simulator.step;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.admin.AccessKeys;
import io.stillpoint.engine.admin.Deployment;
import io.stillpoint.engine.admin.Finding;
import io.stillpoint.engine.admin.Operators;
import io.stillpoint.engine.admin.Servers;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.engine.request.Envelope;
import io.stillpoint.engine.request.Request;
import io.stillpoint.engine.request.RequestHandler;
import io.stillpoint.simulator.model.TableName;
import io.stillpoint.simulator.model.Violation;
import io.stillpoint.simulator.world.Instance;
import io.stillpoint.simulator.world.Server;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** The operator's commands that concern servers, plugins and access keys. */
record ServerCommands(Simulation simulation, Site site) {
  private static final DateTimeFormatter SIGNING_TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

  /** The time in which a new server starts and dismisses its predecessor. */
  private static final Duration REPLACEMENT_TIME = Duration.ofSeconds(25);

  void restart() {
    Server server = site.anyServer();
    simulation.command(
        "restart " + server,
        () -> {
          server.stop();
          return Reply.of(server);
        });
    start(List.of(server));
  }

  /**
   * Replaces a server, at times during a rollout. The deployment must have settled, so that the
   * lost folder is not the only evidence of anything.
   */
  void replace() {
    Server server = site.anyServer();
    if (simulation.oneIn(2)) {
      rollOut();
      simulation.sleep(Duration.ofMillis(simulation.random().nextInt(3_000)));
    }
    String id = idOf(server).require();
    simulation.log("replace %s", server);
    server.replace();
    simulation.sleep(REPLACEMENT_TIME);
    List<Servers.Summary> others = site.call(server, Servers.class, Servers::others).require();
    Violation.require(
        others.size() == site.deployment.servers().size() - 1
            && others.stream().noneMatch(Servers.Summary::isUnreachable),
        Violation.Rule.EFFECT,
        "The replacement of %s lists %s",
        id,
        others);
    requireRolloutsEnd();
    rollOut();
    requireRolloutsEnd();
  }

  private void requireRolloutsEnd() {
    simulation.sleep(Duration.ofSeconds(10));
    Reply<?> reply = site.call(Deployment.class, Deployment::readForChange);
    Violation.require(
        reply.succeeded(), Violation.Rule.EFFECT, "A replaced server holds up changes: %s", reply);
  }

  /** Damages a server's local state, and gives it up. The deployment must have settled. */
  void resetLocalState() {
    Server server = site.anyServer();
    simulation.log("damage the local state of %s", server);
    server.damageLocalState();
    simulation.sleep(REPLACEMENT_TIME);
    RecoverCommand recover = new RecoverCommand(simulation, site, server);
    List<Finding> findings = recover.findings(Finding.Area.INSTANCES);
    List<String> subjects = findings.stream().map(Finding::subject).toList();
    Violation.require(
        subjects.equals(List.of("server/state")),
        Violation.Rule.EFFECT,
        "The damaged %s finds %s",
        server,
        subjects);
    simulation
        .command(
            "reset the local state of " + server,
            () -> recover.apply(findings.get(0), findings.get(0).remedies().get(0)))
        .require();
    simulation.sleep(REPLACEMENT_TIME);
  }

  /** Tries to dismiss a server that runs or is only paused, at times during a rollout. */
  void dismiss() {
    Server server = site.anyServer();
    idOf(server)
        .ifSucceeded(id -> {
          if (simulation.oneIn(2)) {
            rollOut();
          }
          if (simulation.oneIn(2)) {
            simulation.faults.pause(server);
          }
          Reply<?> reply =
              simulation.command(
                  "server:dismiss " + server,
                  () -> site.call(Servers.class, servers -> servers.dismiss(id)));
          Violation.require(
              !reply.succeeded() || !simulation.faults.struck().isEmpty(),
              Violation.Rule.EFFECT,
              "%s was dismissed while it ran",
              server);
        });
  }

  private Reply<String> idOf(Server server) {
    return site.call(server, Servers.class, servers -> servers.selfWithoutChecks().id());
  }

  private void start(List<Server> servers) {
    if (simulation.faults.damage().isEmpty()) {
      servers.forEach(Server::start);
    }
  }

  /** Stops the other servers for the move, as the guide says. */
  void moveHome() {
    Instance target = simulation.anyInstance();
    Server mover = site.anyServer();
    List<Server> others =
        site.deployment.servers().stream().filter(server -> server != mover).toList();
    others.forEach(Server::stop);
    simulation.faults.onHomeMove(target);
    Reply<?> reply =
        simulation.command(
            "home:move --to " + target,
            () -> site.run(Servers.class, servers -> servers.moveHome(target.toString())));
    site.model.home = reply.succeeded() ? Optional.of(target) : Optional.empty();
    start(others);
  }

  void auditHome(Server server) {
    Instance home = Instance.named(site.call(server, Metadata.class, Metadata::home).require());
    Violation.require(
        site.model.home.orElse(home) == home,
        Violation.Rule.EFFECT,
        "The home of %s is %s",
        server,
        home);
    site.model.home = Optional.of(home);
  }

  private void rollOut() {
    new PluginCommands(simulation, site).rollOut();
  }

  void createKey() {
    String name = "key" + simulation.nextValue();
    simulation
        .command(
            "key:create " + name,
            () ->
                site.call(
                    AccessKeys.class,
                    keys ->
                        keys.create(
                            new AccessKeys.NewKey(name, TableName.ACCOUNTS.get(0), "admin"))))
        .ifSucceeded(key -> site.model.activeKeys.add(key.accessKeyId()));
  }

  void revokeKey(String id) {
    site.model.activeKeys.remove(id);
    simulation
        .command("key:revoke " + id, () -> site.call(AccessKeys.class, keys -> keys.revoke(id)))
        .ifSucceeded(key -> site.model.revokedKeys.put(id, simulation.now()));
  }

  /** Gives the operator a new token in place of the old one. */
  void replaceOperator() {
    Optional<String> old = site.model.token;
    site.model.token = Optional.empty();
    simulation
        .command(
            "operator:revoke ada",
            () -> site.run(Operators.class, operators -> operators.revoke("ada")))
        .ifSucceeded(
            done -> old.ifPresent(token -> site.model.revokedTokens.put(token, simulation.now())));
    simulation
        .command(
            "operator:create ada",
            () -> site.call(Operators.class, operators -> operators.create("ada", Set.of())))
        .ifSucceeded(token -> site.model.token = Optional.of(token));
  }

  void auditOperators(Server server) {
    Predicate<String> accepted =
        token ->
            site.call(
                    server, Operators.class, operators -> operators.authenticate(token).isPresent())
                .require();
    Violation.require(
        site.model.token.stream().allMatch(accepted),
        Violation.Rule.EFFECT,
        "%s refuses the operator",
        server);
    Violation.require(
        site.model.revokedTokens.keySet().stream().noneMatch(accepted),
        Violation.Rule.EFFECT,
        "%s accepts a revoked operator",
        server);
  }

  void auditKeys(Server server) {
    for (String id : site.model.activeKeys) {
      Violation.require(
          accepts(server, id), Violation.Rule.EFFECT, "%s refuses the key %s", server, id);
    }
    for (String id : site.model.revokedKeys.keySet()) {
      Violation.require(
          !accepts(server, id), Violation.Rule.EFFECT, "%s accepts the revoked key %s", server, id);
    }
  }

  /** Asks the check of the headers, which looks up the key but does not verify the signature. */
  private boolean accepts(Server server, String keyId) {
    Caller caller = new Caller(Caller.DEFAULT_ACCOUNT, "localhost");
    Request request =
        new Request(
            caller,
            "ListTables",
            Bytes.EMPTY,
            "request",
            new SignedBy(keyId, SIGNING_TIME.format(Instant.now())));
    return site.call(server, RequestHandler.class, handler -> handler.checkHeaders(request) == null)
        .require();
  }

  private record SignedBy(String keyId, String time) implements Envelope {
    @Override
    public List<String> headers(String name) {
      return switch (name.toLowerCase(Locale.ROOT)) {
        case "host" -> List.of("localhost");
        case "x-amz-date" -> List.of(time);
        case "authorization" ->
            List.of(
                ("AWS4-HMAC-SHA256 Credential=%s/%.8s/us-east-1/dynamodb/aws4_request,"
                        + " SignedHeaders=host;x-amz-date;x-amz-target, Signature=%s")
                    .formatted(keyId, time, "0".repeat(64)));
        default -> List.of();
      };
    }

    @Override
    public String query() {
      return "";
    }

    @Override
    public boolean isLoopback() {
      return false;
    }
  }
}
