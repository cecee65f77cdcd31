package io.stillpoint.engine.swap;

import static io.stillpoint.engine.swap.SwapContext.defaultDeadline;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.SwapRecord;
import io.stillpoint.engine.catalog.SwapRecord.State;
import io.stillpoint.engine.job.JobHandler;
import io.stillpoint.engine.transfer.BulkCopy;
import io.stillpoint.engine.write.WriteContributors;
import io.stillpoint.format.table.TableSwap;
import io.stillpoint.format.table.TableSwap.Role;
import io.stillpoint.support.concurrent.Backoff;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the state machine of a swap (see docs/operating/swap.md). Each step reads the swap record
 * and the source table and performs the next action that they call for. Any server can therefore
 * repeat a step or resume the swap.
 */
final class SwapJobHandler implements JobHandler {
  private static final Logger LOG = LoggerFactory.getLogger(SwapJobHandler.class);

  /** How long a step works before it reports progress. */
  private static final Duration STEP_DURATION = Duration.ofSeconds(1);

  /** Delays between polls while a deferred drop or a table deletion blocks the swap. */
  private static final Backoff BLOCKED_BACKOFF =
      new Backoff(Duration.ofMillis(250), Duration.ofSeconds(4));

  private final SwapContext context;
  private final SwapJobPayload payload;
  private final long cutovers;
  private final SwapProgress progress;
  private final TargetProvisioner provisioner;
  private final ChangeApplier applier;
  private volatile SwapProgress.View published;

  /** The target, or null until this handler has created it or fenced off previous job owners. */
  private LocatedTable target;

  private CatchUp catchUp;
  private BulkCopy initialLoad;

  private int blockedPolls;

  /** The revision of the swap record for which cleanup has released the table, or 0. */
  private long releasedRevision;

  /**
   * Creates a handler that resumes from saved progress.
   *
   * @param cutovers the swap's cutover count when the job was submitted
   */
  SwapJobHandler(SwapContext context, SwapJobPayload payload, long cutovers, Bytes progress) {
    this.context = context;
    this.payload = payload;
    this.cutovers = cutovers;
    this.progress = SwapProgress.decode(progress);
    this.provisioner = new TargetProvisioner(context);
    this.applier = new ChangeApplier(context);
    this.published = this.progress.view();
  }

  SwapJobPayload payload() {
    return payload;
  }

  /** Returns the most recently published progress. Thread-safe. */
  SwapProgress.View published() {
    return published;
  }

  @Override
  public Step step() {
    try {
      return advance();
    } catch (StaleRevisionException e) {
      // A table or the swap record changed. The runner checks the fencing token before retrying.
      LOG.debug(
          "Retrying a swap step for table '{}' after a concurrent change: {}",
          payload.name(),
          e.getMessage());
      close();
      return checkpoint();
    }
  }

  private Step advance() {
    Optional<SwapRecord> found =
        context.records().find(payload.account(), payload.name(), defaultDeadline());
    if (found.isEmpty() || !found.get().id().equals(payload.id())) {
      return new Step.Done(Bytes.utf8("gone"));
    }
    SwapRecord record = found.get();
    if (record.state().isSettled()) {
      return new Step.Done(Bytes.utf8(record.state().storedName()));
    }
    if (record.cutovers() != cutovers) {
      // Each move has its own job. An outdated job would undo the work of the current one.
      return new Step.Done(Bytes.utf8("MOVED"));
    }
    Optional<LocatedTable> source =
        context.locator().describe(record.source(), record.table(), defaultDeadline());
    // Re-read the swap record. After a process pause, an outdated record could be paired with a
    // current table revision, and the revision fence would not stop the outdated action.
    context.records().requireUnchanged(record, defaultDeadline());
    if (source.isEmpty() || !source.get().isLive()) {
      return new SwapCleanup(context, record, applier).handleMissingSource()
          ? checkpoint()
          : blocked();
    }
    TableSwap sourceSwap = source.get().swap();
    if (sourceSwap != null && !sourceSwap.serves()) {
      // The recorded source is inactive: either a restore rewound it or the cutover has committed.
      boolean sameSwap = sourceSwap.id().equals(record.id());
      if (sameSwap ? isLost(record, sourceSwap) : record.cutovers() > 0) {
        SwapCleanup cleanup = new SwapCleanup(context, record, applier);
        if (!cleanup.isFinishingWithoutCopy()) {
          cleanup.reportLostTable();
          return new Step.Done(Bytes.utf8("MOVED"));
        }
      } else if (sameSwap) {
        // The cutover has committed, so complete it even if an abort was requested.
        new CutoverFinalizer(context, record).complete(source.get());
        return new Step.Done(Bytes.utf8("MOVED"));
      }
    }
    return record.state() == State.MOVING
        ? move(record, source.get())
        : cleanUp(record, source.get());
  }

  /**
   * Returns whether the source was restored to a time in this swap when it was inactive, and the
   * target does not serve either. If instead the target was restored just after the commit point,
   * the cutover still stands.
   */
  private boolean isLost(SwapRecord record, TableSwap sourceSwap) {
    return context
        .locator()
        .find(record.source(), record.table(), defaultDeadline())
        .filter(found -> !found.serves())
        .filter(
            found ->
                sourceSwap.role() == Role.COPY
                    || found.swap().generation() > sourceSwap.generation())
        .isPresent();
  }

  private Step cleanUp(SwapRecord record, LocatedTable source) {
    close();
    enterPhase(SwapPhase.CLEANING_UP);
    SwapCleanup cleanup = new SwapCleanup(context, record, applier);
    if (releasedRevision != record.revision()) {
      cleanup.release(source);
      releasedRevision = record.revision();
      return checkpoint();
    }
    if (!cleanup.dropInactiveCopy()) {
      return blocked();
    }
    cleanup.clearDirtyKeysAndEnd(source, Deadline.after(STEP_DURATION));
    return checkpoint();
  }

  /** Performs the next action toward cutover: capture, create the target, load or catch up. */
  private Step move(SwapRecord record, LocatedTable source) {
    TableSwap sourceSwap = source.swap();
    boolean sameSwap = sourceSwap != null && sourceSwap.id().equals(record.id());
    // A table restored from a backup may still refer to an earlier swap, which has ended.
    if (sourceSwap == null || (!sameSwap && sourceSwap.serves())) {
      enterPhase(SwapPhase.STARTING_CAPTURE);
      List<String> violations = new SwapPreconditions(context).violations(record, source);
      return violations.isEmpty()
          ? startCapture(record, source)
          : abort(record, String.join(" ", violations));
    }
    if (!sameSwap) {
      return abort(record, "The table is in another swap, " + source.swap().id() + ".");
    }
    if (source.swap().role() == Role.PAUSED) {
      // The previous owner stopped during a write pause. Ending the pause fences off its cutover.
      context
          .tables()
          .update(alter(source, source.swap().with(Role.SERVES)).stored(), source.instance());
      return checkpoint();
    }
    if (target == null) {
      return prepare(record, source);
    }
    if (!progress.loaded) {
      return load(source);
    }
    return catchUp(record, source);
  }

  private Step startCapture(SwapRecord record, LocatedTable source) {
    LocatedTable capturing =
        alter(source, new TableSwap(record.id(), Role.SERVES, 0, record.target()));
    context.tables().update(capturing.stored(), capturing.instance());
    if (new SwapPreconditions(context).hasActiveIntent(record)) {
      return abort(record, "The table is being deleted.");
    }
    onStep(SwapStep.CAPTURING);
    return checkpoint();
  }

  private Step prepare(SwapRecord record, LocatedTable source) {
    enterPhase(SwapPhase.CREATING_TARGET);
    if (record.readyRound() > 0) {
      // Withdraw the previous owner's readiness, so that related tables wait for reverification.
      context.records().update(record.withReadyRound(0), defaultDeadline());
      return checkpoint();
    }
    TargetProvisioner.Result prepared = provisioner.prepare(record, source, progress.loaded);
    if (prepared instanceof TargetProvisioner.Result.Rejected rejected) {
      return abort(record, rejected.reason());
    }
    if (prepared instanceof TargetProvisioner.Result.Ready ready) {
      target = ready.target();
      catchUp = new CatchUp(context, applier, target, progress, this::publishProgress);
      progress.loaded = ready.complete();
      onStep(SwapStep.CREATED);
      return checkpoint();
    }
    return blocked();
  }

  private Step load(LocatedTable source) {
    enterPhase(SwapPhase.COPYING);
    if (initialLoad == null) {
      progress.entries = 0;
      progress.bytes = 0;
      initialLoad =
          new BulkCopy(
              context.backends(),
              context.openSnapshot(source),
              source,
              WriteContributors.swappedSpaces(source.definition()),
              () -> onStep(SwapStep.LOADING));
    }
    boolean complete = initialLoad.copyTo(target, Deadline.after(STEP_DURATION));
    progress.entries = initialLoad.entries();
    progress.bytes = initialLoad.bytes();
    progress.total = complete ? progress.entries : initialLoad.total();
    progress.updatePhase(progress.entries, progress.total);
    if (complete) {
      closeInitialLoad();
      progress.loaded = true;
      onStep(SwapStep.LOADED);
    }
    return checkpoint();
  }

  private Step catchUp(SwapRecord record, LocatedTable source) {
    Duration delay = catchUp.step(record, source);
    if (!catchUp.mismatch().isEmpty()) {
      return abort(record, catchUp.mismatch());
    }
    publishProgress();
    if (catchUp.isBlocked()) {
      return new Step.Blocked(progress.encode(), delay);
    }
    return delay.isZero() ? checkpoint() : new Step.Throttled(delay);
  }

  /** Sets the swap to ABORTING and records the reason. */
  private Step abort(SwapRecord record, String reason) {
    LOG.warn("Aborting the swap of table '{}' to '{}': {}", record.name(), record.target(), reason);
    context.records().update(record.withState(State.ABORTING, reason), defaultDeadline());
    return checkpoint();
  }

  private LocatedTable alter(LocatedTable table, TableSwap swap) {
    return context.locator().alter(table, swap, defaultDeadline());
  }

  private void onStep(SwapStep step) {
    context.onStep().accept(payload.name(), step);
  }

  private void enterPhase(SwapPhase phase) {
    progress.enter(phase);
    publishProgress();
  }

  private void publishProgress() {
    published = progress.view();
  }

  private Step checkpoint() {
    blockedPolls = 0;
    publishProgress();
    return new Step.More(progress.encode());
  }

  /** Waits for a copy to be dropped, which other database sessions can delay for hours. */
  private Step blocked() {
    return new Step.Blocked(progress.encode(), BLOCKED_BACKOFF.delay(blockedPolls++));
  }

  @Override
  public void close() {
    closeInitialLoad();
    if (catchUp != null) {
      catchUp.close();
      catchUp = null;
    }
    target = null;
  }

  private void closeInitialLoad() {
    if (initialLoad != null) {
      initialLoad.close();
      initialLoad = null;
    }
  }
}
