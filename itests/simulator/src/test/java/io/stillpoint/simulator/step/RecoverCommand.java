package io.stillpoint.simulator.step;

import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Finding;
import io.stillpoint.engine.admin.Finding.Area;
import io.stillpoint.engine.admin.Finding.Remedy;
import io.stillpoint.engine.admin.RecoveryPlan;
import io.stillpoint.engine.admin.RecoveryPlanner;
import io.stillpoint.simulator.world.Server;
import java.util.List;
import java.util.Map;

/** Runs {@code recover} on one server. */
record RecoverCommand(Simulation simulation, Site site, Server server) {
  Reply<RecoveryPlan> plan() {
    return site.call(server, RecoveryPlanner.class, RecoveryPlanner::plan);
  }

  /** Returns the findings of an area, or none if it cannot be examined. */
  List<Finding> findings(Area area) {
    Reply<RecoveryPlan> plan = plan();
    return plan.succeeded()
        ? plan.value().sections().stream()
            .filter(section -> section.area() == area)
            .flatMap(section -> section.findings().stream())
            .toList()
        : List.of();
  }

  /** Applies one remedy that an earlier plan has shown, and skips all other findings. */
  Reply<Void> apply(Finding finding, Remedy shown) {
    return simulation.remedy(
        "recover --choose %s=%s on %s".formatted(finding.subject(), shown.name(), server),
        () ->
            site.run(
                server,
                RecoveryPlanner.class,
                planner -> confirm(planner.plan(), finding.subject(), shown)));
  }

  private static void confirm(RecoveryPlan plan, String subject, Remedy shown) {
    plan.steps(Map.of(subject, shown.name())).stream()
        .filter(step -> step.subject().equals(subject))
        .filter(step ->
            step.remedy().effect().equals(shown.effect()) && step.remedy().kind() == shown.kind())
        .findFirst()
        .orElseThrow(() -> new AdminException("The plan has changed."))
        .apply();
  }
}
