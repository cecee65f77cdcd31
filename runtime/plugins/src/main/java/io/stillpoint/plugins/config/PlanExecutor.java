package io.stillpoint.plugins.config;

import io.stillpoint.engine.admin.ChangeGuard;
import io.stillpoint.engine.admin.InstanceControl;
import io.stillpoint.plugins.config.ConfigurationPlanner.Step;
import io.stillpoint.plugins.config.Configurations.Running;
import io.stillpoint.support.concurrent.Lookups;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Carries out the steps of a {@link ConfigurationPlanner}. An update can last for many plans. Not
 * thread-safe.
 */
final class PlanExecutor {
  /**
   * Identifies an update. Saving a file again yields another, and so retries one that has failed.
   */
  private record Attempt(Definition wanted, long modified) {}

  private final Configurations configurations;
  private final InstanceControl engine;
  private final ChangeGuard guard;
  private final AuditedChanges changes;
  private final Map<Attempt, InstanceUpdate> updates = new HashMap<>();

  /** What the server has started with, but not loaded yet. Loading that is no change to audit. */
  private final Set<Subject> initial;

  PlanExecutor(
      Configurations configurations,
      InstanceControl engine,
      ChangeGuard guard,
      AuditedChanges changes,
      Collection<Subject> initial) {
    this.configurations = configurations;
    this.engine = engine;
    this.guard = guard;
    this.changes = changes;
    this.initial = new HashSet<>(initial);
  }

  /** Returns the outcome of each step. Blocks while an instance restarts. */
  Map<Subject, Outcome> execute(
      Map<Subject, Step> plan, Map<Subject, Running> running, LocalSources local)
      throws IOException, InterruptedException {
    Map<Subject, Outcome> outcomes = new LinkedHashMap<>();
    Set<Attempt> unfinished = new HashSet<>();
    for (Map.Entry<Subject, Step> entry : plan.entrySet()) {
      Subject subject = entry.getKey();
      Step step = entry.getValue();
      Outcome outcome = new Outcome.Applied();
      switch (step) {
        case Step.Skip skip -> outcome = skip.outcome();
        case Step.Load load -> outcome = load(running.get(subject), load.wanted());
        case Step.Update update -> {
          Attempt attempt =
              new Attempt(
                  update.wanted(), local.modified().getOrDefault(update.wanted().owner(), 0L));
          outcome =
              updates
                  .computeIfAbsent(attempt, this::begin)
                  .advance(Lookups.require(running, subject));
          unfinished.add(attempt);
        }
        default -> changes.unload(Lookups.require(running, subject));
      }
      outcomes.put(subject, outcome);
    }
    initial.removeIf(subject -> !(outcomes.get(subject) instanceof Outcome.Deferred));
    endUpdatesExcept(unfinished);
    return outcomes;
  }

  private Outcome load(@Nullable Running old, Definition wanted) throws IOException {
    try {
      if (initial.contains(wanted.subject())) {
        configurations.addFirst(wanted);
      } else {
        changes.load(old, wanted);
      }
      return new Outcome.Applied();
    } catch (IllegalArgumentException e) {
      // Config Admin refuses an empty key, for example. Its message may quote a secret.
      return new Outcome.Refused(wanted, "It has a malformed key.");
    }
  }

  private InstanceUpdate begin(Attempt attempt) {
    return new InstanceUpdate(configurations, engine, guard, changes, attempt.wanted());
  }

  private void endUpdatesExcept(Set<Attempt> unfinished) throws IOException {
    for (Attempt attempt : List.copyOf(updates.keySet())) {
      if (!unfinished.contains(attempt)) {
        Lookups.require(updates, attempt).close();
        updates.remove(attempt);
      }
    }
  }
}
