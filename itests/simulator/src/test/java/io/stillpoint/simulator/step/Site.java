package io.stillpoint.simulator.step;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.request.Response;
import io.stillpoint.simulator.model.Model;
import io.stillpoint.simulator.model.TableName;
import io.stillpoint.simulator.step.Reply.Outcome;
import io.stillpoint.simulator.world.Deployment;
import io.stillpoint.simulator.world.Server;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** A deployment with its model. Sends each request and command to a random running server. */
final class Site {
  private static final ObjectMapper JSON = new ObjectMapper();

  /** A commit that was on its way when its request ended arrives within this time. */
  private static final Duration LATE_COMMIT = Duration.ofMillis(200);

  final Model model = new Model();

  /** Changes when the deployment is lost and replaced. */
  Deployment deployment;

  private final Simulation simulation;

  Site(Simulation simulation, Deployment deployment) {
    this.simulation = simulation;
    this.deployment = deployment;
  }

  /** Prefers a server that is up. */
  Server anyServer() {
    return simulation
        .pick(deployment.servers().stream().filter(Server::isUp).toList())
        .orElse(deployment.servers().get(0));
  }

  /** Sends a request about a table. The members are JSON with single quotes, and may be empty. */
  Reply<JsonNode> request(TableName table, String operation, String members) {
    String separator = members.isEmpty() ? "" : ",";
    return request(
        table.account(),
        operation,
        "{'TableName':'" + table.name() + "'" + separator + members + "}");
  }

  Reply<JsonNode> request(String account, String operation, String body) {
    Server server = anyServer();
    Reply<JsonNode> reply =
        send(
            server,
            () ->
                server
                    .request(account, operation, Bytes.utf8(body.replace('\'', '"')))
                    .map(Site::parse));
    simulation.debug(() ->
        "%s: %s %s: %s"
            .formatted(server, operation, body, reply.succeeded() ? reply.value() : reply));
    if (reply.outcome() == Outcome.UNKNOWN) {
      do {
        simulation.sleep(LATE_COMMIT);
      } while (!server.process().isRunning() && !server.process().isDead());
      simulation.sleep(LATE_COMMIT);
    }
    return reply;
  }

  private static Reply<JsonNode> parse(Response response) {
    try {
      return switch (response.status()) {
        case 200 -> Reply.of(JSON.readTree(response.body().array()));
        case 500 -> Reply.failed(Outcome.UNKNOWN, response.body().utf8());
        case 503 -> Reply.failed(Outcome.UNAVAILABLE, response.body().utf8());
        default -> Reply.failed(Outcome.REJECTED, response.body().utf8());
      };
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Calls one of the services behind the shell's commands. */
  <S, T> Reply<T> call(Class<S> service, Function<S, T> command) {
    return call(anyServer(), service, command);
  }

  <S, T> Reply<T> call(Server server, Class<S> service, Function<S, T> command) {
    return send(
        server,
        () ->
            server.call(services -> {
              try {
                return Reply.of(command.apply(services.get(service)));
              } catch (AdminException e) {
                return Reply.failed(Outcome.UNKNOWN, e.getMessage());
              }
            }));
  }

  /** Like {@link #call}, for a command without a result. */
  <S> Reply<Void> run(Class<S> service, Consumer<S> command) {
    return run(anyServer(), service, command);
  }

  <S> Reply<Void> run(Server server, Class<S> service, Consumer<S> command) {
    return call(
        server,
        service,
        found -> {
          command.accept(found);
          return null;
        });
  }

  private <T> Reply<T> send(Server server, Supplier<Optional<Reply<T>>> call) {
    if (!server.isUp() || simulation.faults.damage().isPresent()) {
      return Reply.failed(Outcome.NOT_SENT, "");
    }
    Reply<T> reply =
        call.get().orElseGet(() -> Reply.failed(Outcome.UNKNOWN, server + " has died."));
    // Servers may use a damaged database for some seconds, so the model ignores their answers.
    return simulation.faults.damage().isPresent()
        ? Reply.failed(Outcome.UNKNOWN, "Data was destroyed meanwhile.")
        : reply;
  }
}
