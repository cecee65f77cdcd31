package io.stillpoint.console.web;

import static io.stillpoint.console.command.Services.require;

import com.fasterxml.jackson.databind.JsonNode;
import io.stillpoint.console.command.Shell;
import io.stillpoint.console.web.Route.Request;
import io.stillpoint.engine.admin.AccessDecisions;
import io.stillpoint.engine.admin.IssuerDefinition;
import io.stillpoint.engine.admin.Roles;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Serves the page about roles and denials to whoever has signed in. Nothing here reveals a stored
 * item, so no grant is needed. Thread-safe.
 */
@Component(service = AccessApi.class)
public final class AccessApi {
  @Reference volatile Optional<Roles> roleService;
  @Reference volatile Optional<AccessDecisions> decisionService;
  @Reference Shell shell;

  record Overview(
      List<Roles.Summary> roles,
      List<IssuerDefinition> issuers,
      List<AccessDecisions.Denial> denials) {}

  Overview overview() {
    Roles roles = require(roleService);
    return new Overview(roles.list(), roles.issuers(), require(decisionService).recentDenials());
  }

  /** Runs {@code policy:explain} with the fields of the page's form, and sends its JSON. */
  void explain(Request request) {
    JsonNode form = request.body();
    List<String> arguments = new ArrayList<>(List.of("--json"));
    for (String option :
        List.of("key", "account", "request", "operation", "source-ip", "session-policy")) {
      if (!form.path(option).asText().isBlank()) {
        arguments.add("--" + option + "=" + form.path(option).asText());
      }
    }
    form.path("tags").forEach(tag -> arguments.add("--tag=" + tag.asText()));
    form.path("claims").forEach(claim -> arguments.add("--claim=" + claim.asText()));
    if (form.path("tls").asBoolean()) {
      arguments.add("--tls");
    }
    if (form.hasNonNull("role")) {
      arguments.addAll(List.of("--", form.path("role").asText()));
    }
    String result =
        shell.executeAs(request.operator(), "policy:explain", arguments.toArray(String[]::new));
    request.exchange().sendJsonText(200, result);
  }
}
