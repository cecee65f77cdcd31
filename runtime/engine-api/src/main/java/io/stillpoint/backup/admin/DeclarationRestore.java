package io.stillpoint.backup.admin;

import io.stillpoint.backup.admin.DisasterRecovery.Action;
import io.stillpoint.backup.admin.DisasterRecovery.Plan;
import io.stillpoint.engine.admin.AccessDefinition;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Declaration;
import io.stillpoint.engine.admin.RoleDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Plans how a lost deployment's instances, settings, triggers, roles and issuers return (BKP-13).
 * They are created as the ordinary commands would, with the same checks, and replace nothing.
 */
public final class DeclarationRestore {
  private static final String ALL = "all";

  private final RecoveryTarget target;
  private final List<String> choices;

  DeclarationRestore(RecoveryTarget target, List<String> choices) {
    this.target = target;
    this.choices = choices;
  }

  /** Why a step has nothing to restore. */
  public enum Reason {
    NOT_CHOSEN("It needs --declare."),
    LOST_JAR(
        "Its jar was in the lost database. Run backend:install with your copy. Without one, leave out its instances, whose tables are then restored to another backend."),
    ADDED("What this server lacked was added."),
    KEPT("This server already had it, and keeps its own values."),
    TABLE_SKIPPED("Its table is not restored."),
    DELETED("It was deleted here."),
    NAME_TAKEN("Another one has its name here.");

    private final String text;

    Reason(String text) {
      this.text = text;
    }

    public String text() {
      return text;
    }
  }

  /** The plan for one declaration, trigger, role or issuer. */
  public record Step(String subject, Action action, String details, Optional<Reason> reason) {
    public boolean needsChoice() {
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
    plan.declared().triggers().forEach((id, stored) -> steps.add(step(plan, id, stored)));
    plan.declared().access().forEach((id, saved) -> steps.add(step(id, saved)));
    if (!choices.isEmpty() && plan.declared().problem().isPresent()) {
      throw new AdminException(plan.declared().problem().get());
    }
    for (String choice : choices) {
      if (!choice.equals(ALL) && steps.stream().noneMatch(step -> step.subject().equals(choice))) {
        throw new AdminException("The plan has no " + choice + ". Omit --declare to see it.");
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
    Optional<Declaration> missing = target.missingPart(saved);
    if (missing.isEmpty()) {
      return new Step(saved.key(), Action.RESTORED, saved.details(), Optional.of(Reason.KEPT));
    } else if (saved instanceof Declaration.Plugin) {
      return new Step(saved.key(), Action.SKIP, saved.details(), Optional.of(Reason.LOST_JAR));
    }
    return ifChosen(saved.key(), missing.get().details());
  }

  private Step step(Plan plan, String id, String stored) {
    String subject = "trigger/" + id;
    RecoveryTarget.Trigger saved = target.describeTrigger(stored);
    String details = saved.details();
    if (saved.exists()) {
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
    return switch (target.roles().standingOf(id, saved)) {
      case PRESENT -> new Step(subject, Action.RESTORED, details, Optional.empty());
      case DELETED -> new Step(subject, Action.SKIP, details, Optional.of(Reason.DELETED));
      case NAME_TAKEN -> new Step(subject, Action.SKIP, details, Optional.of(Reason.NAME_TAKEN));
      case MISSING ->
          saved instanceof RoleDefinition
              ? new Step(subject, Action.RESTORE, details, Optional.empty())
              : ifChosen(subject, details);
    };
  }

  private static boolean recoversTable(Plan plan, RecoveryTarget.Trigger trigger) {
    return plan.tables().stream()
        .filter(table ->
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
          target.missingPart(saved).ifPresent(target::declare);
        } catch (AdminException e) {
          throw new AdminException(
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
      Step step = step(plan, stored.getKey(), stored.getValue());
      if (step.action() == Action.RESTORE) {
        try {
          target.createTrigger(stored.getValue());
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
          target.roles().restore(saved.getKey(), saved.getValue());
        } catch (AdminException e) {
          failures.add(step.subject() + ": " + e.getMessage());
        }
      }
    }
    return failures;
  }
}
