package io.stillpoint.engine.swap;

import static io.stillpoint.engine.swap.SwapContext.defaultDeadline;

import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.SwapRecord;
import io.stillpoint.format.table.TableSwap;
import java.time.Duration;

/**
 * Takes a swap from the end of the initial load through cutover.
 *
 * <p>It replicates dirty keys until few remain, verifies the target, and then attempts the cutover.
 * If clients write faster than keys can be replicated, it throttles them by alternating write
 * pauses with shrinking write windows until the backlog is small. Not thread-safe.
 */
final class CatchUp implements AutoCloseable {
  /** How long a step works before it reports progress. */
  private static final Duration STEP_DURATION = Duration.ofSeconds(1);

  /** Base delay after a write pause times out. Grows linearly with each such failure. */
  private static final Duration RETRY_DELAY = Duration.ofMillis(100);

  private static final int MAX_DELAY_FACTOR = 20;

  /** Base time between throttling pauses. Halves with each consecutive pause. */
  private static final Duration WRITE_WINDOW = Duration.ofMillis(200);

  private static final int MAX_WINDOW_HALVINGS = 4;

  private final SwapContext context;
  private final SwapProgress progress;
  private final Runnable publishProgress;
  private final ColocationPolicy colocation;
  private final CatchUpPass pass;
  private LocatedTable target;
  private Verification verification;
  private boolean verified;
  private String mismatch = "";
  private int failedPauses;
  private boolean blocked;

  CatchUp(
      SwapContext context,
      ChangeApplier applier,
      LocatedTable target,
      SwapProgress progress,
      Runnable publishProgress) {
    this.context = context;
    this.target = target;
    this.progress = progress;
    this.publishProgress = publishProgress;
    this.colocation = new ColocationPolicy(context);
    this.pass = new CatchUpPass(applier, progress);
    progress.throttlePauses = 0;
    progress.waitReason = "";
  }

  /** Returns the description of a checksum mismatch, or empty if none was found. */
  String mismatch() {
    return mismatch;
  }

  /** Returns whether the last step had to wait for related tables to become ready. */
  boolean isBlocked() {
    return blocked;
  }

  /** Works for about a second and returns the delay before the next step. */
  Duration step(SwapRecord record, LocatedTable source) {
    blocked = false;
    if (verification != null) {
      return verify(record);
    }
    enterPhase(verified ? SwapPhase.FINAL_CATCH_UP : SwapPhase.CATCHING_UP);
    CatchUpPass.Result passResult =
        progress.throttlePauses > 0
            ? CatchUpPass.Result.FALLING_BEHIND
            : pass.run(source, target, Deadline.after(STEP_DURATION));
    if (passResult == CatchUpPass.Result.SHRINKING) {
      return Duration.ZERO;
    }
    boolean converged = passResult == CatchUpPass.Result.CONVERGED;
    if (!converged) {
      progress.throttlePauses++;
      publishProgress.run();
    }
    Cutover cutover = new Cutover(context, record, pass, progress, publishProgress);
    if (!verified) {
      Cutover.Result result = converged ? Cutover.Result.DONE : cutover.throttle(source, target);
      if (result == Cutover.Result.DONE) {
        onStep(record, SwapStep.CAUGHT_UP);
        progress.throttlePauses = 0;
        progress.waitReason = "";
        verification = Verification.begin(context, source, target, pass::needsReplication);
      }
      return delayAfter(result);
    }
    onStep(record, SwapStep.CAUGHT_UP);
    if (!new TargetProvisioner(context).isUnchanged(target)) {
      // With no dirty keys to replicate, only this check detects a lost target.
      throw new StaleRevisionException(
          "The swap target on '" + target.instance() + "' was changed or deleted", 0);
    }
    progress.waitReason = colocation.checkCutoverBarrier(record);
    blocked = !progress.waitReason.isEmpty();
    if (blocked) {
      // Stop throttling writers, because the wait may be long.
      progress.throttlePauses = 0;
      return RETRY_DELAY;
    }
    target = markReadyForCutover(source);
    onStep(record, SwapStep.READY);
    return delayAfter(cutover.run(source, target));
  }

  /**
   * Stamps the target with the generation of the coming cutover attempt. Only that attempt can
   * promote it. Each attempt needs a new generation, because writes continue between attempts.
   */
  private LocatedTable markReadyForCutover(LocatedTable source) {
    TableSwap swap = target.swap();
    long next = Math.max(swap.generation(), source.swap().generation()) + 1;
    return context.locator().alter(target, swap.with(TableSwap.Role.COPY, next), defaultDeadline());
  }

  private Duration delayAfter(Cutover.Result result) {
    if (result == Cutover.Result.TIMED_OUT) {
      progress.waitReason =
          "The databases did not respond within the write pause limit. The swap will "
              + "retry; reducing the load helps.";
      return RETRY_DELAY.multipliedBy(Math.min(MAX_DELAY_FACTOR, ++failedPauses));
    }
    return result == Cutover.Result.DONE
        ? Duration.ZERO
        : WRITE_WINDOW.dividedBy(1L << Math.min(MAX_WINDOW_HALVINGS, progress.throttlePauses));
  }

  private Duration verify(SwapRecord record) {
    enterPhase(SwapPhase.VERIFYING);
    Verification.Result result = verification.read(Deadline.after(STEP_DURATION));
    progress.updatePhase(verification.entriesRead(), 2 * progress.total);
    if (result != Verification.Result.More.INSTANCE) {
      close();
    }
    if (result instanceof Verification.Result.Mismatch differs) {
      mismatch = differs.message();
    } else if (result == Verification.Result.Match.INSTANCE) {
      verified = true;
      onStep(record, SwapStep.VERIFIED);
    }
    return Duration.ZERO;
  }

  private void enterPhase(SwapPhase phase) {
    progress.enter(phase);
    publishProgress.run();
  }

  private void onStep(SwapRecord record, SwapStep step) {
    context.onStep().accept(record.name(), step);
  }

  @Override
  public void close() {
    if (verification != null) {
      verification.close();
      verification = null;
    }
  }
}
