package io.stillpoint.engine.table.swap;

import static io.stillpoint.engine.job.transfer.TableData.defaultDeadline;

import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.admin.SwapPhase;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.SwapRecord;
import io.stillpoint.engine.catalog.SwapRecord.Member;
import io.stillpoint.engine.catalog.SwapRecord.State;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.engine.catalog.TableRegistration;
import io.stillpoint.engine.changelog.ChangeLog;
import io.stillpoint.engine.changelog.Sequencer;
import io.stillpoint.engine.job.transfer.Cursor;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.engine.job.transfer.Watermark;
import io.stillpoint.engine.table.swap.SwapTransitions.Action;
import io.stillpoint.engine.table.swap.SwapTransitions.Goal;
import io.stillpoint.engine.table.swap.SwapTransitions.Source;
import io.stillpoint.engine.table.swap.SwapTransitions.Target;
import io.stillpoint.format.table.ChangeLogSettings;
import io.stillpoint.format.table.TableLineage;
import io.stillpoint.format.table.TableSwap.Role;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.error.Throwables;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Holds what one step knows about one table: its registration, both copies and its checkpoint.
 *
 * <p>Every change is conditional on the revisions read here. A server that pauses during a step
 * therefore fails with {@link StaleRevisionException} instead of acting late. Not thread-safe.
 */
final class SwappedTable {
  private static final String WATERMARK = "swap";

  final SwapContext context;
  final Member member;
  final SwapProgress progress;
  final Goal goal;
  final String targetInstance;

  /** Null if the table is unregistered. */
  final @Nullable TableRegistration registration;

  /** The registered copy, or null if there is none. */
  @Nullable LocatedTable source;

  /** The other copy, or null if it is absent or unreachable. */
  @Nullable LocatedTable target;

  /** Why the target is unreachable, or null. */
  @Nullable String targetFailure;

  SwapRecord record;
  SwapPhase phase;
  Optional<String> problem;
  Optional<String> waitReason = Optional.empty();

  /** Reads a consistent view of the table. */
  SwappedTable(SwapContext context, SwapRecord record, Member member) {
    this.context = context;
    this.record = record;
    this.member = member;
    progress = SwapProgress.of(member);
    phase = member.phase();
    problem = record.problem();
    registration = context.registration(record, member).orElse(null);
    String instance = registration == null ? member.source() : registration.instance();
    goal = SwapTransitions.goal(record, member, instance);
    targetInstance = member.peerOf(instance);
    source = registration == null ? null : describe(instance);
    try {
      target = describe(targetInstance);
    } catch (StorageException | ServiceException e) {
      targetFailure = Throwables.message(e);
    }
    // After a process pause, an outdated source or record could be paired with a current revision.
    if (source != null && !source.equals(describe(instance))) {
      throw new StaleRevisionException("The source changed concurrently", 0);
    }
    context.records().requireUnchanged(record);
  }

  /** Returns the source, which the chosen action is known to have. */
  LocatedTable source() {
    return Objects.requireNonNull(source, "source");
  }

  /** Returns the target, which the chosen action is known to have. */
  LocatedTable target() {
    return Objects.requireNonNull(target, "target");
  }

  private @Nullable LocatedTable describe(String instance) {
    return context.locator().describe(instance, member.table(), defaultDeadline()).orElse(null);
  }

  /**
   * Returns the next action.
   *
   * @param owned the target as this job owner last created or altered it, or null
   */
  Action nextAction(@Nullable LocatedTable owned) {
    Source sourceState = sourceState();
    return SwapTransitions.next(goal, phase, sourceState, targetState(sourceState, owned));
  }

  private Source sourceState() {
    if (registration == null) {
      return Source.UNREGISTERED;
    } else if (source == null || !source.isLive()) {
      return Source.MISSING;
    } else if (source.cutoverNumber() < registration.cutoverNumber() || source.hasRole(Role.COPY)) {
      return Source.OUTDATED;
    } else if (source.hasRole(Role.MOVED)) {
      return Source.MOVED;
    } else if (isInSwap(source, record)) {
      return source.hasRole(Role.PAUSED) ? Source.PAUSED : Source.CAPTURING;
    }
    return source.swap() != null
            && context.records().listOpen().stream().anyMatch(other -> isInSwap(source, other))
        ? Source.FOREIGN
        : Source.PLAIN;
  }

  /**
   * Classifies the target. If the source is unregistered, missing or retired, the target may hold
   * the only current data. It is then protected, unless a cutover to it has committed or it is
   * {@linkplain #isDisposable disposable}.
   */
  private Target targetState(Source sourceState, @Nullable LocatedTable owned) {
    if (target == null) {
      return targetFailure == null ? Target.ABSENT : Target.UNREACHABLE;
    } else if (!target.isLive()) {
      return Target.DROPPING;
    }
    return switch (sourceState) {
      case UNREGISTERED -> isDisposable(target) ? Target.UNUSABLE : Target.PROTECTED;
      case MISSING ->
          target.isActive()
                  && target.cutoverNumber() > Objects.requireNonNull(registration).cutoverNumber()
              ? Target.SUCCESSOR
              : Target.PROTECTED;
      case MOVED -> target.succeeds(source()) ? Target.SUCCESSOR : Target.PROTECTED;
      default -> target.rivals(source()) ? Target.PROTECTED : checkpointState(owned);
    };
  }

  /**
   * Returns whether a copy may be deleted although no other copy is known to exist. A client may
   * delete the table while a finishing or aborting swap waits for the instance of this copy.
   */
  private boolean isDisposable(LocatedTable copy) {
    return isInSwap(copy, record)
        && !copy.isActive()
        && (!copy.isComplete() || goal == Goal.CLEAN_UP);
  }

  /** Classifies a target that the source supersedes, by whether a move can continue with it. */
  private Target checkpointState(@Nullable LocatedTable owned) {
    if (goal != Goal.MOVE || target().isActive() || !isInSwap(target(), record)) {
      return Target.UNUSABLE;
    } else if (progress.watermark == 0 || !isAtCheckpoint()) {
      // Without a valid checkpoint, only the old copy is a known starting point.
      return isOldCopyOfLastCutover() ? Target.REUSABLE : Target.UNUSABLE;
    } else if (phase == SwapPhase.PENDING && target().isComplete()) {
      // A new move finds the valid checkpoint of an earlier one, on a copy that needs no bulk copy.
      return Target.REUSABLE;
    }
    return target().equals(owned) ? Target.OWNED : Target.UNFENCED;
  }

  /** Returns whether the target was retired by the cutover that made the source serve. */
  private boolean isOldCopyOfLastCutover() {
    return source().succeeds(target())
        && source().cutoverNumber() == target().requireSwap().cutoverNumber();
  }

  private static boolean isInSwap(LocatedTable copy, SwapRecord swap) {
    return copy.swap() != null && copy.swap().id().equals(swap.id());
  }

  /** Returns whether both copies still have everything that the checkpoint records. */
  boolean isAtCheckpoint() {
    return Math.min(watermark(source()).value(), watermark(target()).value()) >= progress.watermark;
  }

  private Watermark watermark(LocatedTable copy) {
    // Including the cutover number invalidates the checkpoint when the direction changes.
    return context.data(copy).watermark(WATERMARK, progress.run + "/" + source().cutoverNumber());
  }

  /** Invalidates the checkpoint. The next {@link #checkpoint} starts a new one. */
  void startRun() {
    progress.run = UUID.randomUUID().toString();
    progress.watermark = 0;
  }

  /** Raises both copies' watermarks to record the work done so far, then saves the progress. */
  void checkpoint() {
    Watermark onSource = watermark(source());
    Watermark onTarget = watermark(target());
    long next = Math.max(onSource.value(), onTarget.value()) + 1;
    if (Math.min(onSource.value(), onTarget.value()) < progress.watermark
        || !targetData().commit(List.of(onTarget.raiseTo(next)))
        || !sourceData().commit(List.of(onSource.raiseTo(next)))) {
      throw new StaleRevisionException("A copy has fallen behind the checkpoint", 0);
    }
    progress.watermark = next;
    save();
  }

  /** Stores the phase, progress and messages in the swap record if they have changed. */
  void save() {
    SwapRecord changed = record.with(member.with(phase, progress.encode()), problem, waitReason);
    if (!changed.equals(record)) {
      record = context.records().update(changed);
    }
  }

  /**
   * Cancels the move of the whole table group. A table that is already moving back starts again
   * instead.
   */
  void abort(String reason) {
    if (record.state() == State.MOVING) {
      record = record.withState(State.ABORTING, Optional.of(reason), context.now());
    } else {
      waitReason = Optional.of(reason);
    }
    enter(SwapPhase.PENDING);
    startRun();
    problem = record.problem();
    save();
  }

  /** Returns whether it is too early to trust {@link #mayHaveLostAbort}. */
  boolean suspectsRollback() {
    return record.state() == State.MOVING
        && context.suspectsRollbackSince().test(record.changedAt());
  }

  /** Returns whether the home was rolled back after an operator asked for this move. */
  boolean mayHaveLostAbort() {
    return record.state() == State.MOVING
        && context.timelines().wasHomeRolledBackSince(record.timeline().orElse(null));
  }

  void enter(SwapPhase next) {
    phase = next;
    progress.cursor = Cursor.START;
    progress.done = 0;
    progress.total = 0;
    progress.millis = 0;
    progress.failedCutovers = 0;
  }

  /**
   * Moves the source's change records from the outbox, which is not copied, to the log. Returns
   * false if time ran out.
   */
  boolean sequenceChanges(Deadline until) {
    if (source().definition().setting(ChangeLogSettings.SETTING).isEmpty()) {
      return true;
    }
    // Only the swap may write during its pause, because it replicates the dirty keys afterward.
    TableHandle writable =
        new TableHandle(
            source().definition().withSwap(source().requireSwap().with(Role.SERVES)),
            source().stored().revision(),
            source().instance());
    try (Lease<StorageEngine> lease = context.backends().lease(source().instance())) {
      return new Sequencer(context.clock())
          .catchUp(new ChangeLog(writable, lease.service(), TableData::defaultDeadline), until);
    }
  }

  /** Returns the lineage that the target has until it is promoted. */
  TableLineage targetLineage() {
    return source()
        .definition()
        .lineage()
        .movedBetween(
            TableData.isKeyOrdered(context.backends(), source().instance()),
            TableData.isKeyOrdered(context.backends(), targetInstance));
  }

  TableData sourceData() {
    return context.data(source());
  }

  TableData targetData() {
    return context.data(target());
  }

  void onStep(SwapStep step) {
    context.onStep().accept(new SwapStep.Event(member.name(), step));
  }
}
