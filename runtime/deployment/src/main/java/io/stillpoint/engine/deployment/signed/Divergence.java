package io.stillpoint.engine.deployment.signed;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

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
    return !preferOwn().declared().equals(preferOther().declared())
        || !preferOwn().access().equals(preferOther().access());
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
    return withoutActiveRollout(
        own.without(additions(DeploymentRecord::operators, Withdrawal::ofOperator))
            .without(additions(DeploymentRecord::triggers, Withdrawal::ofTrigger))
            .without(additions(DeploymentRecord::access, Withdrawal::ofAccess)));
  }

  private List<Withdrawal> additions(
      Function<DeploymentRecord, Map<String, ?>> part, Function<String, Withdrawal> withdrawal) {
    return part.apply(other).keySet().stream()
        .filter(id -> !part.apply(own).containsKey(id))
        .map(withdrawal)
        .toList();
  }

  /** A rollout was validated against only one of the versions. */
  private static DeploymentRecord withoutActiveRollout(DeploymentRecord record) {
    return record.interrupted(Rollout.State.FAILED, "An operator has run recover.");
  }
}
