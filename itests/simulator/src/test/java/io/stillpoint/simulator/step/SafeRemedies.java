package io.stillpoint.simulator.step;

import io.stillpoint.engine.admin.Disagreement;
import io.stillpoint.engine.admin.Recovery;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.InstanceState;
import io.stillpoint.simulator.world.Server;

/**
 * Follows the servers' advice in the middle of faults, but never adds {@code --discard-writes}. The
 * model is not told, because no table may be the worse for it.
 */
record SafeRemedies(Simulation simulation, Site site) {
  void follow() {
    for (Server server : site.deployment.servers()) {
      site.call(server, BackendDirectory.class, BackendDirectory::instances)
          .ifSucceeded(instances -> instances.forEach(instance -> acceptIfAsked(server, instance)));
      site.call(server, Recovery.class, Recovery::disagreements)
          .ifSucceeded(found -> found.forEach(each -> resolve(server, each)));
    }
  }

  private void acceptIfAsked(Server server, InstanceState instance) {
    if (Operator.ACCEPT.matcher(instance.problem().orElse("")).find()) {
      simulation.remedy(
          "instance:accept %s on %s".formatted(instance.name(), server),
          () ->
              site.call(
                  server, Recovery.class, recovery -> recovery.accept(instance.name(), false)));
    }
  }

  private void resolve(Server server, Disagreement found) {
    simulation
        .pick(found.remedies().stream().filter(each -> !each.contains("--discard-writes")).toList())
        .ifPresent(
            remedy -> simulation.remedy(remedy, () -> Operator.apply(site, server, found, remedy)));
  }
}
