package io.stillpoint.console.web;

import com.fasterxml.jackson.databind.JsonNode;
import io.stillpoint.console.command.AuditLog;
import io.stillpoint.console.swap.BatchLimitWarning;
import io.stillpoint.engine.admin.Backends;
import io.stillpoint.engine.admin.SwapPlan;
import io.stillpoint.engine.admin.Swaps;
import io.stillpoint.server.audit.Actor;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Performs one swap action for a signed-in operator, and audits it under the name of the shell
 * command.
 */
final class SwapRequest {
  private final Actor operator;
  private final String account;
  private final List<String> tables;
  private final String target;
  private final boolean allowVolatile;

  record DryRun(List<SwapPlan> plans, List<String> warnings) {}

  /**
   * Reads {@code account} and {@code tables} from the body, and for a new swap {@code target} and
   * {@code allowVolatile}.
   */
  SwapRequest(JsonNode body, Actor operator) {
    this.operator = operator;
    account = body.path("account").asText();
    tables = body.path("tables").valueStream().map(JsonNode::asText).distinct().toList();
    target = body.path("target").asText();
    allowVolatile = body.path("allowVolatile").booleanValue();
    // The names form a command line in the audit trail, so they must not look like several.
    if (tables.isEmpty()
        || !Stream.concat(Stream.of(account, target), tables.stream())
            .allMatch(name -> name.matches("[\\w.-]{0,255}"))) {
      throw new HttpException(400, "Specify an account and at least one table, with valid names.");
    }
  }

  Object run(String action, Swaps swaps, Optional<Backends> backends) {
    String destination = " --to " + target + (allowVolatile ? " --volatile" : "");
    return switch (action) {
      case "dry-run" ->
          audit("swap:start", destination + " --dry-run", () -> dryRun(swaps, backends));
      case "start" ->
          audit(
              "swap:start", destination, () -> swaps.begin(account, tables, target, allowVolatile));
      case "abort" -> audit("swap:abort", "", () -> swaps.abort(account, tables));
      case "back" -> audit("swap:back", "", () -> swaps.back(account, tables));
      case "finish" -> audit("swap:finish", "", () -> swaps.finish(account, tables));
      default -> throw HttpException.notFound();
    };
  }

  private DryRun dryRun(Swaps swaps, Optional<Backends> backends) {
    List<SwapPlan> plans = swaps.plan(account, tables, target, allowVolatile);
    return new DryRun(
        plans, BatchLimitWarning.list(backends, plans.stream().map(SwapPlan::source), target));
  }

  private Object audit(String command, String options, Supplier<Object> work) {
    return AuditLog.run(
        operator, command, String.join(" ", tables) + options + " --account " + account, work);
  }
}
