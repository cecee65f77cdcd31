package io.stillpoint.engine.mutant;

import io.stillpoint.tck.mutant.Mutant;
import java.util.List;

/** Mutants that make a server accept a deployment record that does not descend from its own. */
final class DeploymentMutants {
  private static final String REVISION = "rollouts/Revision.java";
  private static final String TEST = "io.stillpoint.engine.rollouts.DeploymentRecordTest#";

  private DeploymentMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.ofEngine(
                "accepts a forked deployment record",
                TEST + "refusesForkUntilItIsRepaired",
                "OPS-19/fork")
            .edit(REVISION, "&& !forked", ""),
        Mutant.ofEngine(
                "accepts a deployment record without a revocation",
                TEST + "refusesEvenRepairThatForgetsRevocation",
                "OPS-20/revocation")
            .edit(REVISION, "&& content.revoked().containsAll(known.content.revoked())", ""));
  }
}
