package io.stillpoint.simulator.step;

import io.stillpoint.engine.admin.Finding;
import io.stillpoint.engine.admin.Finding.Area;
import io.stillpoint.engine.admin.Finding.Remedy;
import io.stillpoint.simulator.world.Server;

/**
 * Follows the servers' advice in the middle of faults, but never adds {@code --discard-writes}. The
 * model is not told, because no table may be the worse for it.
 */
record SafeRemedies(Simulation simulation, Site site) {
  void follow() {
    for (Server server : site.deployment.servers()) {
      RecoverCommand command = new RecoverCommand(simulation, site, server);
      command.findings(Area.TABLES).forEach(found -> resolve(command, found));
    }
  }

  private void resolve(RecoverCommand command, Finding found) {
    simulation
        .pick(found.remedies().stream().filter(SafeRemedies::isSafe).toList())
        .ifPresent(remedy -> command.apply(found, remedy));
  }

  /** Includes the deletion of an orphaned copy, which {@code table:reclaim} does without asking. */
  private static boolean isSafe(Remedy remedy) {
    return remedy.kind() != Remedy.Kind.DISCARDS_WRITES || remedy.name().startsWith("delete-");
  }
}
