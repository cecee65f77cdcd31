package io.stillpoint.engine.mutant;

import io.stillpoint.tck.mutant.Mutant;
import java.util.List;

/** Mutants that delete an item too early or lose its expiry time. */
final class ExpiryMutants {
  private static final String TEST = "io.stillpoint.engine.swap.ExpiryTest#";

  private ExpiryMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.ofEngine(
                "expiry trusts the index instead of the item",
                TEST + "keepsItemThatIsExtendedDuringItsDeletion",
                "DDB-6/extended")
            .edit("write/ExpireAction.java", "ExpiryIndex.isExpired(ttl, current, now)", "true"),
        Mutant.ofEngine(
                "expiry index is left behind by a swap",
                TEST + "movesExpiryIndexWithItsTable",
                "DDB-6/swap")
            .edit("write/ExpiryContributor.java", "Treatment.DERIVE", "Treatment.SKIP")
            .edit("write/ExpiryContributor.java", "entry != null", "false"));
  }
}
