package io.stillpoint.engine.deployment.signed;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Two versions of the record, and the ways to make one of them. Neither has anything that is
 * withdrawn.
 */
record Divergence(DeploymentRecord own, DeploymentRecord other) {
  List<String> onlyOwn() {
    return difference(own, other);
  }

  List<String> onlyOther() {
    return difference(other, own);
  }

  private static List<String> difference(DeploymentRecord record, DeploymentRecord subtracted) {
    Set<String> shared = Set.copyOf(subtracted.describe());
    return record.describe().stream().filter(line -> !shared.contains(line)).toList();
  }

  /** Returns whether the two declare the same thing differently. */
  boolean hasConflict() {
    return !preferOwn().declared().equals(preferOther().declared());
  }

  DeploymentRecord preferOwn() {
    return withoutActiveRollout(own.mergedWith(withoutActiveRollout(other)));
  }

  DeploymentRecord preferOther() {
    return withoutActiveRollout(other.mergedWith(withoutActiveRollout(own)));
  }

  /**
   * Withdraws the other's additions, so that their jobs end and no third version brings them back.
   */
  DeploymentRecord discardOther() {
    Stream<Withdrawal> operators =
        other.operators().keySet().stream()
            .filter(digest -> !own.operators().containsKey(digest))
            .map(Withdrawal::ofOperator);
    Stream<Withdrawal> triggers =
        other.triggers().keySet().stream()
            .filter(id -> !own.triggers().containsKey(id))
            .map(Withdrawal::ofTrigger);
    return withoutActiveRollout(own.without(Stream.concat(operators, triggers).toList()));
  }

  /** A rollout was validated against only one of the versions. */
  private static DeploymentRecord withoutActiveRollout(DeploymentRecord record) {
    return record.interrupted(Rollout.State.FAILED, "An operator has run recover.");
  }
}
