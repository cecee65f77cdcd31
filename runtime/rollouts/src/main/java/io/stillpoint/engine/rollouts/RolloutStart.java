package io.stillpoint.engine.rollouts;

import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Declaration;
import io.stillpoint.engine.admin.DeploymentTarget.Occasion;
import io.stillpoint.engine.admin.DeploymentTarget.Terms;
import io.stillpoint.engine.deployment.signed.DeploymentRecord;
import io.stillpoint.engine.deployment.signed.Rollout;
import java.util.List;
import java.util.Map;

/** Decides whether a rollout may begin, and what it takes over from those that it supersedes. */
final class RolloutStart {
  private RolloutStart() {}

  /**
   * Returns the record with a new rollout.
   *
   * @param basis the declarations against which the change was checked
   * @throws AdminException if the rollout may not begin
   */
  static DeploymentRecord add(
      DeploymentRecord record, Map<String, Declaration> basis, Rollout proposed) {
    Declaration change = proposed.change();
    boolean blocked =
        record
            .active()
            .filter(
                active -> change.isConfiguration() || !active.change().key().equals(change.key()))
            .isPresent();
    if (blocked || !record.declared().equals(basis)) {
      throw new AdminException(
          "Another change has begun meanwhile; see job:list. Nothing was changed.");
    }
    List<Rollout> superseded = record.open(change.key());
    superseded.stream()
        .filter(earlier -> earlier.change().equals(change))
        .forEach(earlier -> requireRepeatable(earlier, proposed.currentServer()));
    return record
        .interrupted(
            Rollout.State.SUPERSEDED, "An operator has begun " + proposed.id() + " in its place.")
        .with(superseded.isEmpty() ? proposed : inherit(proposed, superseded));
  }

  /** Keeps a repeated command, which a balancer may send anywhere, from harming a second server. */
  private static void requireRepeatable(Rollout earlier, String server) {
    String title = earlier.change().title();
    if (earlier.state() == Rollout.State.APPLYING) {
      throw new AdminException(
          "The rollout of %s has begun already; see job:wait %s.".formatted(title, earlier.id()));
    } else if (earlier.state() == Rollout.State.HALTED
        && earlier.terms().schemaUpgrade()
        && !earlier.servers().contains(server)) {
      throw new AdminException(
          "The rollout of %s is halted. To try the same jar again, repeat the command on server %s, or first run job:cancel %s."
              .formatted(title, earlier.currentServer(), earlier.id()));
    }
  }

  /**
   * Takes over the replaced version and the terms of the superseded rollouts. The first server may
   * run a superseded version. That version must not become the one to roll back to, and the other
   * servers still need the consent to its schema.
   */
  private static Rollout inherit(Rollout proposed, List<Rollout> superseded) {
    Terms own = proposed.terms();
    boolean raised =
        superseded.stream()
            .anyMatch(earlier ->
                earlier.terms().schemaUpgrade() && earlier.state() != Rollout.State.REVERTING);
    return Rollout.begin(
            proposed.id(),
            proposed.change(),
            superseded.get(0).replaced(),
            raised && own.occasion() == Occasion.CHANGE
                ? new Terms(own.occasion(), own.discard(), true)
                : own,
            proposed.started(),
            proposed.servers())
        .following(superseded.getLast());
  }
}
