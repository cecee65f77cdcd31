package io.stillpoint.engine.table.swap;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.SpaceSize;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.admin.JobAction;
import io.stillpoint.engine.admin.Problem;
import io.stillpoint.engine.admin.Progress;
import io.stillpoint.engine.admin.SwapPhase;
import io.stillpoint.engine.admin.SwapSummary;
import io.stillpoint.engine.catalog.NeedsRecoveryException;
import io.stillpoint.engine.catalog.SwapRecord;
import io.stillpoint.engine.catalog.SwapRecord.Member;
import io.stillpoint.engine.catalog.SwapRecord.State;
import io.stillpoint.engine.catalog.TableRegistration;
import io.stillpoint.engine.job.JobMonitor;
import io.stillpoint.engine.job.JobReport;
import io.stillpoint.engine.job.UnavailableInstances;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.error.Throwables;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** Summarizes swap records for the operator. Serves one command, and is not thread-safe. */
final class SwapReporter {
  private static final Duration COUNT_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration LOCATE_TIMEOUT = Duration.ofSeconds(2);

  private final SwapContext context;
  private final JobMonitor monitor;

  /** Limits the total time that the command spends counting changed keys. */
  private final Deadline countDeadline = Deadline.after(COUNT_TIMEOUT);

  private final UnavailableInstances unavailable;

  /** Why each table that was examined needs recovery, if it does. */
  private final Map<TableId, Optional<String>> losses = new HashMap<>();

  SwapReporter(SwapContext context, JobMonitor monitor) {
    this.context = context;
    this.monitor = monitor;
    unavailable = new UnavailableInstances(context.clock());
  }

  List<SwapSummary> summarize(List<SwapRecord> records) {
    return records.stream()
        .flatMap(record -> record.members().stream().map(member -> summarize(record, member)))
        .toList();
  }

  SwapSummary summarize(SwapRecord record, Member member) {
    SwapProgress progress = SwapProgress.of(member);
    boolean working = !record.state().isSettled();
    Optional<TableRegistration> registration = context.registration(record, member);
    String serving = registration.map(TableRegistration::instance).orElse(member.source());
    Optional<String> loss = lossOf(record, member);
    boolean moving = record.state() == State.MOVING || record.state() == State.ABORTING;
    Optional<JobReport> job = working ? jobOf(record) : Optional.empty();
    Progress reported = progressOf(record, member);
    return new SwapSummary(
        record.id(),
        record.account(),
        member.name(),
        serving,
        moving ? member.target() : member.peerOf(serving),
        stateOf(record),
        working ? Optional.of(member.phase()) : Optional.empty(),
        job.filter(JobReport::isStalled).isPresent() ? reported.withoutRate() : reported,
        record.cutovers(),
        progress.items,
        progress.bytes,
        progress.replicated,
        record.state() == State.CUT_OVER ? changedKeys(serving, member) : OptionalLong.empty(),
        progress.pauses,
        progress.pauseMillis,
        record.startedAt(),
        record.changedAt(),
        loss.isPresent(),
        loss.or(() ->
            Problem.join(
                problem(record, job), working ? overrun(member, progress) : Optional.empty())),
        needsRecovery(record) ? List.of() : actionsOf(record),
        job.map(report -> report.job().id()));
  }

  private static SwapSummary.State stateOf(SwapRecord record) {
    return switch (record.state()) {
      case MOVING -> SwapSummary.State.MOVING;
      case CUT_OVER -> SwapSummary.State.CUT_OVER;
      case ABORTING -> SwapSummary.State.ABORTING;
      case FINISHING -> SwapSummary.State.FINISHING;
      case ENDED -> SwapSummary.State.ENDED;
    };
  }

  /** Returns the actions to offer. Only the shell can finish a swap that is aborting. */
  static List<JobAction> actionsOf(SwapRecord record) {
    return switch (record.state()) {
      case MOVING -> List.of(JobAction.ABORT);
      case CUT_OVER -> List.of(JobAction.BACK, JobAction.FINISH);
      case ABORTING, FINISHING, ENDED -> List.of();
    };
  }

  /** Returns the progress of a table's current phase. */
  static Progress progressOf(SwapRecord record, Member member) {
    if (record.state().isSettled() || member.phase() == SwapPhase.PENDING) {
      return Progress.NONE;
    }
    SwapProgress progress = SwapProgress.of(member);
    return new Progress(progress.done, progress.total, Duration.ofMillis(progress.millis));
  }

  private boolean needsRecovery(SwapRecord record) {
    return record.members().stream().anyMatch(member -> lossOf(record, member).isPresent());
  }

  private Optional<String> lossOf(SwapRecord record, Member member) {
    if (record.state() != State.CUT_OVER) {
      return Optional.empty();
    }
    return losses.computeIfAbsent(
        member.table(), table -> context.registration(record, member).flatMap(this::findLoss));
  }

  /** Returns why a table needs recovery, or empty if it does not or its instance cannot tell. */
  private Optional<String> findLoss(TableRegistration table) {
    try {
      unavailable.call(
          table.instance(), () -> context.locator().locate(table, Deadline.after(LOCATE_TIMEOUT)));
      return Optional.empty();
    } catch (NeedsRecoveryException e) {
      return Optional.of(Throwables.message(e));
    } catch (StorageException | ServiceException e) {
      return Optional.empty();
    }
  }

  private static Optional<String> overrun(Member member, SwapProgress progress) {
    return member.phase() == SwapPhase.COPYING
            && progress.total > 0
            && progress.done > 2 * progress.total
        ? Optional.of(
            "The copy has passed twice the table's estimated size. Clients are appending items,"
                + " which it leaves to the catch-up.")
        : Optional.empty();
  }

  private static Optional<String> problem(SwapRecord record, Optional<JobReport> job) {
    Optional<String> known = Problem.join(record.problem(), record.waitReason());
    return job.map(report -> report.explain(known)).orElse(known);
  }

  private Optional<JobReport> jobOf(SwapRecord record) {
    return monitor.unfinished(SwapJobs.QUEUE).stream()
        .filter(report -> !report.hasEnded())
        .filter(report -> SwapJobs.keyOf(report.job()).equals(record.key()))
        .findAny();
  }

  private OptionalLong changedKeys(String instance, Member member) {
    try {
      return context
          .locator()
          .describe(instance, member.table(), countDeadline)
          .filter(copy -> copy.definition().capturesDirtyKeys())
          .flatMap(copy -> context.data(copy).measure(Spaces.DIRTY, countDeadline))
          .stream()
          .mapToLong(SpaceSize::entries)
          .findAny();
    } catch (StorageException | ServiceException e) {
      return OptionalLong.empty();
    }
  }
}
