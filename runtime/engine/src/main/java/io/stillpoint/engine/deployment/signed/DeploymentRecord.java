package io.stillpoint.engine.deployment.signed;

import io.stillpoint.engine.admin.Declaration;
import io.stillpoint.engine.admin.DeploymentTarget;
import io.stillpoint.engine.admin.Operators.Operator;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * All that the servers of a deployment share. It is one record, so that one signature and one
 * revision protect it.
 *
 * @param declared by key, the declarations whose rollouts have completed
 * @param previous by key, what each plugin has replaced. For a plugin that no rollout has declared
 *     yet, what the servers run until one does
 * @param rollouts the latest ones, oldest first. Only the last can be active
 * @param operators by the digests of their tokens
 * @param triggers by ID, their definitions as JSON, which only the triggers module decodes
 * @param withdrawn all that was ever revoked or deleted
 */
public record DeploymentRecord(
    Map<String, Declaration> declared,
    Map<String, Declaration> previous,
    List<Rollout> rollouts,
    Map<String, Operator> operators,
    Map<String, String> triggers,
    Set<Withdrawal> withdrawn) {
  public static final DeploymentRecord EMPTY =
      new DeploymentRecord(Map.of(), Map.of(), List.of(), Map.of(), Map.of(), Set.of());

  private static final int MAX_ROLLOUTS = 20;

  public Optional<Rollout> active() {
    return rollouts.stream().filter(Rollout::isActive).findAny();
  }

  public Optional<Rollout> rollout(String id) {
    return rollouts.stream().filter(rollout -> rollout.id().equals(id)).findAny();
  }

  /** Returns what a server should run now, by key. */
  public Map<String, Declaration> declaredFor(String server) {
    Map<String, Declaration> wanted = union(declared, previous);
    active()
        .filter(rollout -> rollout.appliesTo(server))
        .ifPresent(rollout -> wanted.put(rollout.change().key(), rollout.change()));
    return wanted;
  }

  /** Returns the declarations that a server may still have to apply. */
  public List<Declaration> needed() {
    List<Declaration> needed = new ArrayList<>(declared.values());
    needed.addAll(previous.values());
    active().ifPresent(rollout -> needed.addAll(List.of(rollout.change(), rollout.replaced())));
    return needed;
  }

  /** Adds a rollout or replaces the active one. If it is complete, its change becomes declared. */
  public DeploymentRecord with(Rollout rollout) {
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
    } else if (rollout.replaced() instanceof Declaration.Plugin replaced
        && !declared.containsKey(replaced.key())) {
      // Not a removal, because another server's distribution may have the bundle.
      nowPrevious.putIfAbsent(
          replaced.key(),
          replaced.isAbsent() ? Declaration.Plugin.shipped(replaced.bundle()) : replaced);
    }
    return new DeploymentRecord(nowDeclared, nowPrevious, latest, operators, triggers, withdrawn);
  }

  /** Starts to revert the active rollout if it matches, and can be reverted. */
  public DeploymentRecord reverting(Predicate<Rollout> matches, String reason) {
    return active()
        .filter(Rollout::isRevertible)
        .filter(matches)
        .map(rollout -> with(rollout.revert(reason)))
        .orElse(this);
  }

  public DeploymentRecord withOperator(String digest, Operator operator) {
    Map<String, Operator> all = new HashMap<>(operators);
    all.put(digest, operator);
    return new DeploymentRecord(declared, previous, rollouts, all, triggers, withdrawn);
  }

  public DeploymentRecord withTrigger(String id, String definition) {
    return new DeploymentRecord(
        declared,
        previous,
        rollouts,
        operators,
        union(Map.of(id, definition), triggers),
        withdrawn);
  }

  /** Deletes all triggers for good. */
  public DeploymentRecord withoutTriggers() {
    return without(triggers.keySet().stream().map(Withdrawal::ofTrigger).toList());
  }

  /** Adds withdrawals, and removes the operators and triggers that they name. */
  public DeploymentRecord without(Collection<Withdrawal> withdrawals) {
    Set<Withdrawal> all = new HashSet<>(withdrawn);
    all.addAll(withdrawals);
    Map<String, Operator> keptOperators = new HashMap<>(operators);
    keptOperators.keySet().removeIf(digest -> all.contains(Withdrawal.ofOperator(digest)));
    Map<String, String> keptTriggers = new HashMap<>(triggers);
    keptTriggers.keySet().removeIf(id -> all.contains(Withdrawal.ofTrigger(id)));
    return new DeploymentRecord(declared, previous, rollouts, keptOperators, keptTriggers, all);
  }

  /**
   * Adds what only another record has, except for its rollouts and for what either has withdrawn.
   */
  public DeploymentRecord mergedWith(DeploymentRecord other) {
    return new DeploymentRecord(
            union(declared, other.declared),
            union(previous, other.previous),
            rollouts,
            union(operators, other.operators),
            union(triggers, other.triggers),
            withdrawn)
        .without(other.withdrawn);
  }

  private static <V> Map<String, V> union(Map<String, V> preferred, Map<String, V> other) {
    Map<String, V> all = new HashMap<>(other);
    all.putAll(preferred);
    return all;
  }

  /** Returns one line for each declaration, operator and trigger, sorted. None has a secret. */
  public List<String> describe() {
    List<String> lines = new ArrayList<>();
    declared.values().forEach(declaration -> lines.add(declaration.details()));
    operators
        .values()
        .forEach(
            operator ->
                lines.add(
                    "operator %s of %s with %s"
                        .formatted(
                            operator.name(),
                            operator.created(),
                            new TreeSet<>(operator.permissions()))));
    triggers.values().forEach(definition -> lines.add("trigger " + definition));
    return lines.stream().sorted().toList();
  }
}
