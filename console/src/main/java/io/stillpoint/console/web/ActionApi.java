package io.stillpoint.console.web;

import static io.stillpoint.console.command.Services.require;

import com.fasterxml.jackson.databind.JsonNode;
import io.stillpoint.console.command.Shell;
import io.stillpoint.console.web.Route.Handler;
import io.stillpoint.engine.admin.Backends;
import io.stillpoint.engine.admin.Items;
import io.stillpoint.engine.admin.Swaps;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Performs the actions on items, swaps, instances and the poller. Thread-safe. */
@Component(service = ActionApi.class)
public final class ActionApi {
  @Reference volatile Optional<Swaps> swapService;
  @Reference volatile Optional<Backends> backendService;
  @Reference volatile Optional<Items> itemService;
  @Reference Shell shell;

  Handler onItems(Consumer<ItemRequest> action) {
    return request -> action.accept(new ItemRequest(request, require(itemService)));
  }

  Handler onSwaps(Function<SwapRequest, Object> action) {
    return Route.json(request ->
        action.apply(
            new SwapRequest(
                request.body(), request.operator().actor(), require(swapService), backendService)));
  }

  /** Runs a command without arguments. */
  Handler run(String command) {
    return Route.json(request -> Map.of("output", shell.executeAs(request.operator(), command)));
  }

  /** Runs one of the instance commands, and leaves it to the page to follow the rollout. */
  Handler onInstance(String command, String... options) {
    return Route.json(request ->
        Map.of(
            "output",
            shell.executeAs(request.operator(), command, arguments(request.body(), options))));
  }

  private static String[] arguments(JsonNode body, String... options) {
    List<String> arguments = new ArrayList<>(List.of(options));
    if (body.hasNonNull("backend")) {
      arguments.add("--backend=" + body.path("backend").asText());
    }
    body.path("unset").forEach(key -> arguments.add("--unset=" + key.asText()));
    arguments.addAll(List.of("--", body.path("name").asText()));
    body.path("settings").forEach(assignment -> arguments.add(assignment.asText()));
    return arguments.toArray(String[]::new);
  }
}
