package io.stillpoint.engine.swap;

import static io.stillpoint.engine.swap.SwapContext.defaultDeadline;

import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.SwapRecord;
import io.stillpoint.format.table.TableSwap;
import io.stillpoint.format.table.TableSwap.Role;
import java.time.Duration;

/**
 * Pauses writes, replicates the last dirty keys and makes the target serve the table. If the keys
 * cannot all be replicated in time, writes resume on the source and the next attempt has fewer
 * left.
 */
final class Cutover {
  /**
   * Time limit for a pause. Shorter than the 250 ms after which writers end it themselves (RT-5).
   */
  private static final Duration MAX_PAUSE = Duration.ofMillis(200);

  /**
   * Time in which new batches may start. The rest of the pause is for the last batch and the role
   * changes.
   */
  private static final Duration DRAIN_BUDGET = Duration.ofMillis(100);

  private final SwapContext context;
  private final SwapRecord record;
  private final CatchUpPass pass;
  private final SwapProgress progress;
  private final Runnable publishProgress;

  private long pauseStartNanos;

  /** The source at the revision that paused it. */
  private LocatedTable paused;

  /** The outcome of a write pause. */
  enum Result {
    /** All dirty keys were replicated. */
    DONE,
    /** The backlog shrank, but some dirty keys remain. */
    KEYS_REMAIN,
    /** The pause exceeded its limit, or one of the copies changed during it. */
    TIMED_OUT
  }

  Cutover(
      SwapContext context,
      SwapRecord record,
      CatchUpPass pass,
      SwapProgress progress,
      Runnable publishProgress) {
    this.context = context;
    this.record = record;
    this.pass = pass;
    this.progress = progress;
    this.publishProgress = publishProgress;
  }

  /**
   * Attempts the cutover. Unless the result is DONE, writes resume on the source.
   *
   * @param target the target, stamped with the generation of this attempt
   */
  Result run(LocatedTable source, LocatedTable target) {
    progress.enter(SwapPhase.CUTTING_OVER);
    Result result = pauseAndDrain(source, target);
    if (result != Result.DONE) {
      return result;
    }
    onStep(SwapStep.DRAINED);
    TableSwap moved = paused.swap().with(Role.MOVED, target.swap().generation());
    LocatedTable movedSource;
    try {
      movedSource = alter(paused, moved);
    } catch (StaleRevisionException e) {
      // A waiting writer ended the pause first.
      recordPauseDuration();
      return Result.TIMED_OUT;
    }
    onStep(SwapStep.MOVED);
    LocatedTable serving = context.locator().promote(target, movedSource, defaultDeadline());
    context.tables().update(serving.stored(), serving.instance());
    recordPauseDuration();
    // Publish the pause duration before the swap record shows the cutover.
    publishProgress.run();
    onStep(SwapStep.SERVING);
    new CutoverFinalizer(context, record).complete(movedSource);
    return Result.DONE;
  }

  /** Pauses writes briefly to reduce the backlog, without cutting over. */
  Result throttle(LocatedTable source, LocatedTable target) {
    Result result = pauseAndDrain(source, target);
    if (result == Result.DONE) {
      resumeWrites();
    }
    return result;
  }

  /** Pauses writes and replicates dirty keys. Writes stay paused only if the result is DONE. */
  private Result pauseAndDrain(LocatedTable source, LocatedTable target) {
    progress.pauses++;
    pauseStartNanos = System.nanoTime();
    Deadline end = Deadline.after(MAX_PAUSE);
    paused = alter(source, source.swap().with(Role.PAUSED));
    context.tables().update(paused.stored(), paused.instance());
    onStep(SwapStep.PAUSED);
    Result result = Result.TIMED_OUT;
    try {
      if (!pass.drain(paused, target, Deadline.after(DRAIN_BUDGET))) {
        result = Result.KEYS_REMAIN;
      } else if (new TargetProvisioner(context).isUnchanged(target) && !end.hasPassed()) {
        result = Result.DONE;
      }
      // The next step handles a target that was changed or deleted.
    } catch (StaleRevisionException e) {
      // One of the copies changed. The next step re-reads it.
    } finally {
      if (result != Result.DONE) {
        resumeWrites();
      }
    }
    return result;
  }

  private void resumeWrites() {
    try {
      context
          .tables()
          .update(alter(paused, paused.swap().with(Role.SERVES)).stored(), paused.instance());
    } catch (StaleRevisionException e) {
      // A waiting writer has already ended the pause.
    }
    recordPauseDuration();
  }

  private void recordPauseDuration() {
    progress.pauseMillis = Duration.ofNanos(System.nanoTime() - pauseStartNanos).toMillis();
  }

  private LocatedTable alter(LocatedTable table, TableSwap swap) {
    return context.locator().alter(table, swap, defaultDeadline());
  }

  private void onStep(SwapStep step) {
    context.onStep().accept(record.name(), step);
  }
}
