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
  private final Swaps swaps;
  private final Optional<Backends> backends;
  private final String account;
  private final List<String> tables;
  private final String target;
  private final boolean allowVolatile;

  record DryRun(List<SwapPlan> plans, List<String> warnings) {}

  /**
   * Reads {@code account} and {@code tables} from the body, and for a new swap {@code target} and
   * {@code allowVolatile}.
   */
  SwapRequest(JsonNode body, Actor operator, Swaps swaps, Optional<Backends> backends) {
    this.swaps = swaps;
    this.backends = backends;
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

  Object dryRun() {
    return audit("swap:start", destination() + " --dry-run", this::plan);
  }

  Object start() {
    return audit(
        "swap:start", destination(), () -> swaps.begin(account, tables, target, allowVolatile));
  }

  Object abort() {
    return audit("swap:abort", "", () -> swaps.abort(account, tables));
  }

  Object back() {
    return audit("swap:back", "", () -> swaps.back(account, tables));
  }

  Object finish() {
    return audit("swap:finish", "", () -> swaps.finish(account, tables));
  }

  private String destination() {
    return " --to " + target + (allowVolatile ? " --volatile" : "");
  }

  private DryRun plan() {
    List<SwapPlan> plans = swaps.plan(account, tables, target, allowVolatile);
    return new DryRun(
        plans, BatchLimitWarning.list(backends, plans.stream().map(SwapPlan::source), target));
  }

  private Object audit(String command, String options, Supplier<Object> work) {
    return AuditLog.run(
        operator, command, String.join(" ", tables) + options + " --account " + account, work);
  }
}
