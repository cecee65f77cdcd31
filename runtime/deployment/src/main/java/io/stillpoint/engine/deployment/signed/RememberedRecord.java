package io.stillpoint.engine.deployment.signed;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The server's local copy of the deployment record, which it keeps in its state file. The record in
 * the database can be restored to an earlier time or forged, so the server acts only on this copy.
 *
 * <p>Suppose that the server has accepted revision 7, which has the operators Ada and Bob. It then
 * hears that Bob is revoked, and finds a revision 8 from another branch in the backup store. It now
 * remembers revision 7, Bob's withdrawal, and revision 8 as set aside. Only Ada can sign in.
 *
 * <p>The rule: what is in effect is the accepted revision minus the withdrawals. A revision that is
 * set aside has no effect until an operator merges it. Immutable.
 *
 * @param deployment the ID of the deployment in which the revision was accepted; empty until one is
 * @param revision the last one that the server has accepted, exactly as it was signed, or else
 *     {@link Revision#NONE}
 * @param withdrawn every withdrawal that the server has heard of, whether or not the revision has
 *     it
 * @param setAside genuine revisions that wait for {@code recover}: one from the backup store that
 *     has diverged, or the one that the server had in an earlier deployment
 */
record RememberedRecord(
    Optional<String> deployment,
    Revision revision,
    Set<Withdrawal> withdrawn,
    List<Revision> setAside) {
  /** What a new server remembers. */
  static final RememberedRecord NOTHING =
      new RememberedRecord(Optional.empty(), Revision.NONE, Set.of(), List.of());

  /** Returns the revision's content without all that is withdrawn. */
  DeploymentRecord contentInEffect() {
    return revision.content().without(withdrawn);
  }

  /** Returns the revision with {@link #contentInEffect}. Its signature does not cover that. */
  Revision revisionInEffect() {
    return revision.exists()
        ? new Revision(revision.number(), revision.id(), revision.ancestors(), contentInEffect())
        : revision;
  }

  boolean belongsTo(String deploymentId) {
    return deployment.equals(Optional.of(deploymentId));
  }

  RememberedRecord withWithdrawals(Collection<Withdrawal> added) {
    Set<Withdrawal> all = new HashSet<>(withdrawn);
    all.addAll(added);
    return new RememberedRecord(deployment, revision, Set.copyOf(all), setAside);
  }

  /** Puts a revision into effect, and forgets the set-aside revisions that it has merged. */
  RememberedRecord withAccepted(String deploymentId, Revision next) {
    List<Revision> unmerged =
        setAside.stream()
            .filter(other -> !next.equals(other) && !next.descendsFrom(other))
            .toList();
    return new RememberedRecord(Optional.of(deploymentId), next, withdrawn, unmerged)
        .withWithdrawals(next.content().withdrawn());
  }

  /** Sets a revision aside, in place of any of its ancestors. */
  RememberedRecord withSetAside(Revision other) {
    Stream<Revision> kept = setAside.stream().filter(earlier -> !other.descendsFrom(earlier));
    return new RememberedRecord(
        deployment, revision, withdrawn, Stream.concat(kept, Stream.of(other)).distinct().toList());
  }

  RememberedRecord withNothingSetAside() {
    return new RememberedRecord(deployment, revision, withdrawn, List.of());
  }

  /**
   * Sets the accepted revision aside, because the server's home now belongs to another deployment.
   * Forgets the withdrawals, or a trigger that a detached clone has deleted would be deleted in the
   * original too. Only access keys stay revoked, because the server may be started with one of
   * them.
   */
  RememberedRecord afterLeavingDeployment() {
    List<Withdrawal> revokedKeys =
        withdrawn.stream().filter(each -> each.kind() == Withdrawal.Kind.KEY).toList();
    return new RememberedRecord(Optional.empty(), Revision.NONE, Set.copyOf(revokedKeys), setAside)
        .withSetAside(revisionInEffect());
  }
}
