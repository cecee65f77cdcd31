package io.stillpoint.engine.mutant;

import io.stillpoint.tck.mutant.Mutant;
import java.util.List;

/** Mutants that delete an item too early . */
final class ExpiryMutants {
  private static final String TEST = "io.stillpoint.engine.table.swap.ExpiryTest#";

  private ExpiryMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.ofEngine(
                "expiry trusts the index instead of the item",
                TEST + "keepsItemThatIsExtendedDuringItsDeletion",
                "DDB-6/extended")
            .edit(
                "item/write/ExpireAction.java",
                "ExpiryIndex.isExpired(ttl, current, now)",
                "true"));
  }
}
