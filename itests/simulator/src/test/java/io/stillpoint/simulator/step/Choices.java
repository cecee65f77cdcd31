package io.stillpoint.simulator.step;

import io.stillpoint.engine.admin.Finding;
import io.stillpoint.engine.admin.Finding.Remedy;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Decides which of a finding's remedies the operator tries. */
record Choices(Optional<Damage> damage) {
  /** What a table's remedy costs, the least first. */
  private enum Risk {
    KEEPS_WRITES,
    DISCARDS_WRITES,
    USES_ROLLED_BACK_COPY,
    KEEPS_NO_COPY
  }

  /** Returns the acceptable remedies, the best first. */
  List<Remedy> inOrder(Finding found) {
    if (found.subject().matches("(instance|record|key)/.*")) {
      return found.remedies();
    }
    if (found.subject().startsWith("table/")) {
      return found.remedies().stream()
          // Every simulated instance returns, if only with an empty database.
          .filter(remedy -> !remedy.effect().contains("gone for good"))
          .sorted(Comparator.comparing(this::risk))
          .toList();
    }
    return found.remedies().stream()
        .filter(remedy -> remedy.kind() == Remedy.Kind.ROUTINE)
        .toList();
  }

  private Risk risk(Remedy remedy) {
    if (!remedy.name().startsWith("use-")) {
      return Risk.KEEPS_NO_COPY;
    }
    if (remedy.kind() != Remedy.Kind.DISCARDS_WRITES) {
      return Risk.KEEPS_WRITES;
    }
    if (damage.orElse(null) instanceof Damage.Rollback rollback
        && remedy.name().equals("use-" + rollback.instance())) {
      return Risk.USES_ROLLED_BACK_COPY;
    }
    return Risk.DISCARDS_WRITES;
  }
}
