package io.stillpoint.console.backup;

import static io.stillpoint.console.command.Services.Provider.PLUGIN_MANAGER;
import static io.stillpoint.console.command.Services.require;

import io.stillpoint.backup.admin.DisasterRecovery.Action;
import io.stillpoint.backup.admin.DisasterRecovery.Plan;
import io.stillpoint.console.command.CommandException;
import io.stillpoint.console.job.RolloutOption;
import io.stillpoint.engine.admin.AccessDefinition;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Declaration;
import io.stillpoint.engine.admin.Jobs;
import io.stillpoint.engine.admin.RoleDefinition;
import io.stillpoint.engine.admin.Roles;
import io.stillpoint.plugins.SharedConfiguration;
import io.stillpoint.triggers.admin.Triggers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Plans how a lost deployment's instances, settings, triggers, roles and issuers return (BKP-13).
 * They are created as the ordinary commands would, with the same checks, and replace nothing.
 *
 * @param choices the subjects that the operator has chosen, or {@code all}
 */
record DeclarationRestore(
    Optional<SharedConfiguration> configuration,
    Optional<Triggers> triggers,
    Optional<Roles> roles,
    Optional<Jobs> jobs,
    List<String> choices) {
  private static final String ALL = "all";

  /** Why a step has nothing to restore. */
  enum Reason {
    NOT_CHOSEN("It needs --declare."),
    LOST_JAR(
        "Its jar was in the lost database. Run backend:install with your copy. Without one, leave out its instances, whose tables are then restored to another backend."),
    ADDED("What this server lacked was added."),
    KEPT("This server already had it, and keeps its own values."),
    TABLE_SKIPPED("Its table is not restored."),
    DELETED("It was deleted here."),
    NAME_TAKEN("Another one has its name here.");

    final String text;

    Reason(String text) {
      this.text = text;
    }
  }

  /** The plan for one declaration, trigger, role or issuer. */
  record Step(String subject, Action action, String details, Optional<Reason> reason) {
    boolean needsChoice() {
      return reason.equals(Optional.of(Reason.NOT_CHOSEN));
    }
  }

  /**
   * Returns all steps, and changes nothing. Fails if a choice matches none.
   *
   * @param added what this command has restored so far
   */
  List<Step> steps(Plan plan, List<Declaration> added) {
    List<Step> steps = new ArrayList<>();
    plan.declared().declarations().stream()
        .filter(saved -> !isShipped(saved))
        .forEach(saved -> steps.add(added.contains(saved) ? justAdded(saved) : step(saved)));
    plan.declared()
        .triggers()
        .forEach((id, stored) -> steps.add(step(plan, id, require(triggers).decode(stored))));
    plan.declared().access().forEach((id, saved) -> steps.add(step(id, saved)));
    if (!choices.isEmpty() && plan.declared().problem().isPresent()) {
      throw CommandException.failed(plan.declared().problem().get());
    }
    for (String choice : choices) {
      if (!choice.equals(ALL) && steps.stream().noneMatch(step -> step.subject().equals(choice))) {
        throw CommandException.failed("The plan has no " + choice + ". Omit --declare to see it.");
      }
    }
    return steps;
  }

  private static boolean isShipped(Declaration saved) {
    return saved instanceof Declaration.Plugin plugin
        && plugin.origin() == Declaration.Plugin.Origin.SHIPPED;
  }

  private static Step justAdded(Declaration saved) {
    return new Step(saved.key(), Action.RESTORED, saved.details(), Optional.of(Reason.ADDED));
  }

  private Step step(Declaration saved) {
    Optional<Declaration> missing = shared().missingPart(saved);
    if (missing.isEmpty()) {
      return new Step(saved.key(), Action.RESTORED, saved.details(), Optional.of(Reason.KEPT));
    } else if (saved instanceof Declaration.Plugin) {
      return new Step(saved.key(), Action.SKIP, saved.details(), Optional.of(Reason.LOST_JAR));
    }
    return ifChosen(saved.key(), missing.get().details());
  }

  private Step step(Plan plan, String id, Triggers.Definition saved) {
    String subject = "trigger/" + id;
    String details =
        "posts %s/%s to %s".formatted(saved.account(), saved.table(), saved.url())
            + (saved.secret().isEmpty() ? "" : " with the secret " + saved.secret());
    if (require(triggers).list().stream().anyMatch(each -> each.definition().equals(saved))) {
      return new Step(subject, Action.RESTORED, details, Optional.empty());
    } else if (!recoversTable(plan, saved)) {
      // Another table may have the name, and its items are not meant for this function.
      return new Step(subject, Action.SKIP, details, Optional.of(Reason.TABLE_SKIPPED));
    }
    return ifChosen(subject, details);
  }

  /**
   * A role returns with the keys that need it. An issuer is a live system, so it must be chosen.
   */
  private Step step(String id, AccessDefinition saved) {
    String subject = saved.subject();
    String details = saved.details();
    return switch (require(roles).standingOf(id, saved)) {
      case PRESENT -> new Step(subject, Action.RESTORED, details, Optional.empty());
      case DELETED -> new Step(subject, Action.SKIP, details, Optional.of(Reason.DELETED));
      case NAME_TAKEN -> new Step(subject, Action.SKIP, details, Optional.of(Reason.NAME_TAKEN));
      case MISSING ->
          saved instanceof RoleDefinition
              ? new Step(subject, Action.RESTORE, details, Optional.empty())
              : ifChosen(subject, details);
    };
  }

  private static boolean recoversTable(Plan plan, Triggers.Definition trigger) {
    return plan.tables().stream()
        .filter(
            table ->
                table.account().equals(trigger.account()) && table.table().equals(trigger.table()))
        .anyMatch(table -> table.action() != Action.SKIP && table.action() != Action.BLOCKED);
  }

  private Step ifChosen(String subject, String details) {
    return choices.contains(ALL) || choices.contains(subject)
        ? new Step(subject, Action.RESTORE, details, Optional.empty())
        : new Step(subject, Action.SKIP, details, Optional.of(Reason.NOT_CHOSEN));
  }

  /** Returns what {@link #restoreConfiguration} would restore. */
  List<Declaration> pending(Plan plan) {
    return plan.declared().declarations().stream()
        .filter(saved -> step(saved).action() == Action.RESTORE)
        .toList();
  }

  /**
   * Restores the chosen instances, and then the settings, which may name them. A failure ends the
   * command, or tables would go to the wrong instance.
   */
  void restoreConfiguration(Plan plan) {
    for (Declaration saved : plan.declared().declarations()) {
      if (step(saved).action() == Action.RESTORE) {
        try {
          shared()
              .missingPart(saved)
              .map(shared()::restore)
              .ifPresent(job -> new RolloutOption().follow(require(jobs), job));
        } catch (AdminException | CommandException e) {
          throw CommandException.failed(
              "Cannot restore %s, so no table's restore was started: %s"
                  .formatted(saved.key(), e.getMessage()));
        }
      }
    }
  }

  /**
   * Creates the chosen triggers at the start of their tables' new streams, and returns a line for
   * each failure.
   */
  List<String> restoreTriggers(Plan plan) {
    List<String> failures = new ArrayList<>();
    for (Map.Entry<String, String> stored : plan.declared().triggers().entrySet()) {
      Triggers.Definition saved = require(triggers).decode(stored.getValue());
      Step step = step(plan, stored.getKey(), saved);
      if (step.action() == Action.RESTORE) {
        try {
          require(triggers).create(saved, new Triggers.Start.TrimHorizon());
        } catch (AdminException e) {
          failures.add(step.subject() + ": " + e.getMessage());
        }
      }
    }
    return failures;
  }

  /** Restores the roles and the chosen issuers, and returns a line for each failure. */
  List<String> restoreAccess(Plan plan) {
    List<String> failures = new ArrayList<>();
    for (Map.Entry<String, AccessDefinition> saved : plan.declared().access().entrySet()) {
      Step step = step(saved.getKey(), saved.getValue());
      if (step.action() == Action.RESTORE) {
        try {
          require(roles).restore(saved.getKey(), saved.getValue());
        } catch (AdminException e) {
          failures.add(step.subject() + ": " + e.getMessage());
        }
      }
    }
    return failures;
  }

  private SharedConfiguration shared() {
    return require(configuration, PLUGIN_MANAGER);
  }
}
