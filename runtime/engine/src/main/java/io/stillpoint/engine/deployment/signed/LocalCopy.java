package io.stillpoint.engine.deployment.signed;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What one server remembers of the deployment record.
 *
 * @param deployment the ID of the deployment to which the revision belongs; empty without a
 *     revision
 * @param revision the last one that the server has accepted, exactly as it was signed
 * @param withdrawn every withdrawal that the server has heard of, whether or not the revision has
 *     it
 * @param setAside genuine revisions that are not in effect and wait for {@code recover}: a saved
 *     state's that has diverged, or the one that the server had in an earlier deployment
 */
record LocalCopy(
    String deployment, Revision revision, Set<Withdrawal> withdrawn, List<Revision> setAside) {
  static final LocalCopy EMPTY = new LocalCopy("", Revision.NONE, Set.of(), List.of());

  /** Returns the revision's content without all that is withdrawn. */
  DeploymentRecord content() {
    return revision.content().without(withdrawn);
  }

  /** Returns the revision as the server acts on it. */
  Revision effective() {
    return revision.exists()
        ? new Revision(revision.number(), revision.id(), revision.ancestors(), content())
        : revision;
  }

  LocalCopy with(Collection<Withdrawal> withdrawals) {
    Set<Withdrawal> all = new HashSet<>(withdrawn);
    all.addAll(withdrawals);
    return new LocalCopy(deployment, revision, Set.copyOf(all), setAside);
  }

  LocalCopy accepting(String deploymentId, Revision next) {
    List<Revision> unsettled =
        setAside.stream()
            .filter(other -> !next.equals(other) && !next.descendsFrom(other))
            .toList();
    return new LocalCopy(deploymentId, next, withdrawn, unsettled).with(next.content().withdrawn());
  }

  LocalCopy settingAside(Revision other) {
    Stream<Revision> kept = setAside.stream().filter(earlier -> !other.descendsFrom(earlier));
    return new LocalCopy(
        deployment, revision, withdrawn, Stream.concat(kept, Stream.of(other)).distinct().toList());
  }

  /**
   * Starts afresh in another deployment. What a detached clone has deleted must not reach the
   * original. Access keys stay revoked, because the server may be started with one of them.
   */
  LocalCopy leavingDeployment() {
    return new LocalCopy("", Revision.NONE, Set.of(), setAside)
        .settingAside(effective())
        .with(withdrawn.stream().filter(each -> each.kind() == Withdrawal.Kind.KEY).toList());
  }
}
