package io.stillpoint.engine.rollouts;

import io.stillpoint.engine.admin.Declaration;
import io.stillpoint.engine.admin.DeploymentTarget;
import io.stillpoint.engine.admin.Operators.Operator;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * All that the servers of a deployment share. It is one record, so that one signature and one
 * revision protect it.
 *
 * @param declared by key, the declarations whose rollouts have completed
 * @param previous by key, what each plugin has replaced
 * @param rollouts the latest ones, oldest first. Only the last can be active
 * @param operators by the digests of their tokens
 * @param revoked the digests of all tokens that were ever revoked
 */
record DeploymentRecord(
    Map<String, Declaration> declared,
    Map<String, Declaration> previous,
    List<Rollout> rollouts,
    Map<String, Operator> operators,
    Set<String> revoked) {
  static final DeploymentRecord EMPTY =
      new DeploymentRecord(Map.of(), Map.of(), List.of(), Map.of(), Set.of());

  private static final int MAX_ROLLOUTS = 20;

  Optional<Rollout> active() {
    return rollouts.stream().filter(Rollout::isActive).findAny();
  }

  Optional<Rollout> rollout(String id) {
    return rollouts.stream().filter(rollout -> rollout.id().equals(id)).findAny();
  }

  /** Returns what a server should run now, by key. */
  Map<String, Declaration> declaredFor(String server) {
    Map<String, Declaration> wanted = new HashMap<>(declared);
    active()
        .filter(rollout -> rollout.appliesTo(server))
        .ifPresent(rollout -> wanted.put(rollout.change().key(), rollout.change()));
    return wanted;
  }

  /** Returns the declarations that a server may still have to apply. */
  List<Declaration> needed() {
    List<Declaration> needed = new ArrayList<>(declared.values());
    needed.addAll(previous.values());
    active().ifPresent(rollout -> needed.addAll(List.of(rollout.change(), rollout.replaced())));
    return needed;
  }

  /** Adds a rollout or replaces the active one. If it is complete, its change becomes declared. */
  DeploymentRecord with(Rollout rollout) {
    List<Rollout> latest = new ArrayList<>(rollouts);
    latest.removeIf(Rollout::isActive);
    latest.add(rollout);
    if (latest.size() > MAX_ROLLOUTS) {
      latest.remove(0);
    }
    Map<String, Declaration> nowDeclared = new HashMap<>(declared);
    Map<String, Declaration> nowPrevious = new HashMap<>(previous);
    Declaration change = rollout.change();
    if (rollout.state() == Rollout.State.COMPLETED) {
      nowDeclared.put(change.key(), change);
      if (rollout.terms().occasion() == DeploymentTarget.Occasion.WITHDRAWAL) {
        // An operator who reacts to the same fault must not bring the bad version back.
        nowPrevious.remove(change.key());
      } else if (change instanceof Declaration.Plugin && !change.equals(rollout.replaced())) {
        nowPrevious.put(change.key(), rollout.replaced());
      }
    }
    return new DeploymentRecord(nowDeclared, nowPrevious, latest, operators, revoked);
  }

  /** Starts to revert the active rollout if it matches, and can be reverted. */
  DeploymentRecord reverting(Predicate<Rollout> matches, String reason) {
    return active()
        .filter(Rollout::isRevertible)
        .filter(matches)
        .map(rollout -> with(rollout.revert(reason)))
        .orElse(this);
  }

  DeploymentRecord withOperator(String digest, Operator operator) {
    Map<String, Operator> all = new HashMap<>(operators);
    all.put(digest, operator);
    return new DeploymentRecord(declared, previous, rollouts, all, revoked);
  }

  DeploymentRecord withRevoked(Set<String> digests) {
    Map<String, Operator> remaining = new HashMap<>(operators);
    remaining.keySet().removeAll(digests);
    Set<String> all = new HashSet<>(revoked);
    all.addAll(digests);
    return new DeploymentRecord(declared, previous, rollouts, remaining, all);
  }
}
