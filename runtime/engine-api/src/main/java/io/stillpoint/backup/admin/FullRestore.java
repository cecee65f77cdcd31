package io.stillpoint.backup.admin;

import io.stillpoint.backup.admin.DisasterRecovery.Action;
import io.stillpoint.backup.admin.DisasterRecovery.CutSummary;
import io.stillpoint.backup.admin.DisasterRecovery.KeyStep;
import io.stillpoint.backup.admin.DisasterRecovery.Plan;
import io.stillpoint.backup.admin.DisasterRecovery.Request;
import io.stillpoint.backup.admin.DisasterRecovery.TableStep;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Declaration;
import io.stillpoint.engine.admin.JobState.Stage;
import io.stillpoint.engine.admin.JobSummary;
import io.stillpoint.engine.request.Caller;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Brings back a lost deployment (BKP-8, BKP-13): first its instances and settings, then its tables,
 * keys and roles, and last its triggers and TTL, which need the tables. Methods block, and throw
 * {@link AdminException}.
 */
public final class FullRestore {
  private final DisasterRecovery recovery;
  private final Request request;
  private final RecoveryTarget target;
  private final DeclarationRestore declarations;
  private final List<Declaration> pending;
  private final Plan plan;
  private final Report report;

  /** A plan as the operator sees it. */
  public record Report(
      @Nullable String deployment,
      @Nullable Instant saved,
      @Nullable CutSummary cut,
      List<TableStep> tables,
      List<KeyStep> keys,
      List<DeclarationRestore.Step> declarations,
      Optional<String> declarationProblem) {}

  /**
   * How a restore has ended. It is complete if it has no failures.
   *
   * @param failures a line for each thing that should have been restored, and was not
   * @param warnings the distinct warnings of the completed jobs
   */
  public record Outcome(Report report, List<String> failures, Set<String> warnings) {}

  /**
   * Makes the plan, and changes nothing. Fails if a choice matches nothing, or there is nothing to
   * restore.
   *
   * @param choices the subjects of the declarations that the operator has chosen, or {@code all}
   */
  public FullRestore(
      DisasterRecovery recovery, Request request, List<String> choices, RecoveryTarget target) {
    this.recovery = recovery;
    this.request = request;
    this.target = target;
    declarations = new DeclarationRestore(target, choices);
    Plan asDeclared = recovery.plan(request);
    pending = declarations.pending(asDeclared);
    plan = pending.isEmpty() ? asDeclared : recovery.plan(request, pending);
    report = describe(plan, List.of());
    if (report.tables().isEmpty()
        && report.keys().isEmpty()
        && report.declarations().isEmpty()
        && report.declarationProblem().isEmpty()) {
      SourceStore from = request.from();
      throw new AdminException(
          from != null
              ? "The source " + from.location() + " has no complete backup or archive."
              : "The backup store holds nothing to restore. Check store= in etc/io.stillpoint.backup.cfg.");
    }
  }

  /** Returns the plan as it was before {@link #run}. */
  public Report report() {
    return report;
  }

  private Report describe(Plan current, List<Declaration> added) {
    return new Report(
        current.deployment(),
        current.saved(),
        current.cut(),
        current.tables(),
        current.keys(),
        declarations.steps(current, added),
        current.declared().problem());
  }

  /**
   * Carries out the plan. Replaces nothing, and may be repeated.
   *
   * @param resumeTtl whether to enable TTL again, which deletes the items that have expired
   */
  public Outcome run(boolean resumeTtl) {
    declarations.restoreConfiguration(plan);
    Plan started = recovery.start(request);
    List<String> failures = new ArrayList<>(declarations.restoreAccess(started));
    Set<String> warnings = new TreeSet<>();
    for (TableStep table : started.tables()) {
      if (table.action() == Action.BLOCKED) {
        failures.add(name(table) + ": " + table.note().orElse(""));
      } else if (table.action() == Action.RESTORING) {
        JobSummary job = target.follow(table.job());
        if (job.finished() && job.stage() != Stage.COMPLETED) {
          failures.add(name(table) + ": " + job.problem().orElse("The restore did not complete."));
        } else if (job.finished()) {
          job.problem().ifPresent(warnings::add);
        }
      }
    }
    started.keys().stream()
        .filter(key -> key.action() == Action.BLOCKED)
        .forEach(key -> failures.add("Key " + key.name() + ": " + key.note().orElse("")));
    failures.addAll(declarations.restoreTriggers(started));
    if (resumeTtl) {
      recovery.resumeTtl(request);
    }
    return new Outcome(describe(recovery.plan(request), pending), failures, warnings);
  }

  private static String name(TableStep table) {
    return table.account().equals(Caller.DEFAULT_ACCOUNT)
        ? table.table()
        : table.table() + " of account " + table.account();
  }
}
