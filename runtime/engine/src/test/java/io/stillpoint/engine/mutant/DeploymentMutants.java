package io.stillpoint.engine.mutant;

import io.stillpoint.tck.mutant.Mutant;
import java.util.List;

/** Mutants that make a server accept a deployment record that does not descend from its own. */
final class DeploymentMutants {
  private static final String REVISION = "deployment/signed/Revision.java";
  private static final String TEST = "io.stillpoint.engine.deployment.signed.DeploymentRecordTest#";
  private static final String STORE = "deployment/signed/DeploymentStore.java";
  private static final String ROLLBACK =
      "io.stillpoint.engine.deployment.signed.RecordRollbackTest#";

  private DeploymentMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.ofEngine(
                "leaves a restored deployment record in place",
                ROLLBACK + "putsDescendantBackAfterRestart",
                "OPS-22/descendant")
            .edit(
                STORE,
                "rows.tryReplace(ancestor.stored(), copy.get().revision(), signatures::sign)",
                "false"),
        Mutant.ofEngine(
                "keeps its withdrawals from the other side of a fork",
                ROLLBACK + "withdrawalsCrossForkBothWays",
                "OPS-22/withdrawal")
            .edit(STORE, "!shared.contains(each)", "false"),
        Mutant.ofEngine(
                "accepts a forked deployment record",
                TEST + "refusesForkUntilItIsJoined",
                "OPS-19/fork")
            .edit(REVISION, "ancestors.containsKey(other.id)", "number > other.number"),
        Mutant.ofEngine(
                "accepts a deployment record without a revocation",
                TEST + "refusesDistantRevisionThatForgetsRevocation",
                "OPS-20/revocation")
            .edit(REVISION, "&& content.withdrawn().containsAll(known.content.withdrawn())", ""));
  }
}
