package io.stillpoint.simulator.step;

import io.stillpoint.engine.admin.Finding;
import io.stillpoint.engine.admin.Finding.Area;
import io.stillpoint.engine.admin.Finding.Consent;
import io.stillpoint.engine.admin.Finding.Remedy;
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
      RecoverCommand command = new RecoverCommand(simulation, site, server);
      command.findings(Area.TABLES).forEach(found -> resolve(command, found));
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

  private void resolve(RecoverCommand command, Finding found) {
    simulation
        .pick(found.remedies().stream().filter(SafeRemedies::isSafe).toList())
        .ifPresent(remedy -> command.apply(found, remedy));
  }

  /** Includes the deletion of an orphaned copy, which {@code table:reclaim} does without asking. */
  private static boolean isSafe(Remedy remedy) {
    return remedy.consent() != Consent.DISCARDS_WRITES || remedy.name().startsWith("delete-");
  }
}
