package io.stillpoint.engine.table.swap;

import static io.stillpoint.engine.job.transfer.TableData.defaultDeadline;

import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.TableLocator;
import io.stillpoint.format.table.ChangeLogSettings;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableLineage;
import io.stillpoint.format.table.TableSwap;
import io.stillpoint.format.table.TableSwap.Role;
import io.stillpoint.support.concurrent.Wait;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/**
 * Pauses writes, replicates the last dirty keys and makes the target serve the table.
 *
 * <p>If keys remain when the pause must end, writes resume briefly and the next attempt has fewer
 * left. The write windows shrink, which throttles clients that write faster than keys can be
 * replicated. If the cutover keeps failing, the pause budget grows, so that a swap also completes
 * on slow databases. Not thread-safe.
 */
final class Cutover {
  /** The time between the first two pauses. Halves with each further pause. */
  private static final Duration WRITE_WINDOW = Duration.ofMillis(100);

  private static final int MAX_WINDOW_HALVINGS = 3;

  private static final int FAILURES_PER_BUDGET_DOUBLING = 3;

  /** The share of the pause budget in which new batches may start. */
  private static final int DRAIN_PERCENT = 40;

  /** The share of the pause budget in which the commit may start. */
  private static final int COMMIT_PERCENT = 80;

  private static final Duration OVERRUN_LIMIT = Duration.ofMinutes(1);

  private static final String THROTTLING =
      "The table is written to faster than changes can be replicated. Writes are paused"
          + " repeatedly until the target catches up.";

  private static final String TOO_SLOW =
      "The databases did not respond within the write pause limit. The swap will retry;"
          + " reducing the load helps.";

  private final CatchUpPass pass;

  /** The number of consecutive pauses that left dirty keys. */
  private int throttlingPauses;

  private enum Result {
    COMMITTED,
    KEYS_REMAIN,
    TIMED_OUT
  }

  Cutover(CatchUpPass pass) {
    this.pass = pass;
  }

  /**
   * Attempts the cutover until it commits or the time slice ends.
   *
   * @return false if the databases are too slow and the caller should back off
   */
  boolean run(SwappedTable table, Deadline until) {
    if (table.progress.failedCutovers > 0) {
      // Catching up between attempts can take minutes, and brings the cutover no closer.
      table.waitReason = Optional.of(throttlingPauses > 0 ? THROTTLING : TOO_SLOW);
    }
    if (throttlingPauses == 0 && pass.run(table, until) == CatchUpPass.Result.SHRINKING) {
      table.checkpoint();
      return true;
    }
    Result result;
    do {
      // Only the checkpoint can reveal that the target has lost keys replicated before the pause.
      table.checkpoint();
      table.onStep(SwapStep.CAUGHT_UP);
      result = attempt(table);
      if (result == Result.KEYS_REMAIN) {
        table.waitReason = Optional.of(THROTTLING);
        Wait.pause(WRITE_WINDOW.dividedBy(1L << Math.min(MAX_WINDOW_HALVINGS, throttlingPauses++)));
      }
    } while (result == Result.KEYS_REMAIN && !until.hasPassed());
    if (result == Result.COMMITTED) {
      register(table);
      return true;
    }
    table.progress.failedCutovers++;
    if (result == Result.TIMED_OUT) {
      throttlingPauses = 0;
      table.waitReason = Optional.of(TOO_SLOW);
    }
    table.checkpoint();
    return result != Result.TIMED_OUT;
  }

  private Result attempt(SwappedTable table) {
    SwapContext context = table.context;
    int doublings = table.progress.failedCutovers / FAILURES_PER_BUDGET_DOUBLING;
    TableSwap paused = table.source().requireSwap().paused(doublings);
    long budget = budgetNanos(table, doublings);
    // Once the longest budget has proved too short, the attempt takes as long as it needs. That
    // holds up no writer, because a writer that has waited for the budget ends the pause itself.
    long commitNanos =
        doublings > 0 && budget == budgetNanos(table, doublings - 1)
            ? OVERRUN_LIMIT.toNanos()
            : budget * COMMIT_PERCENT / 100;
    long start = System.nanoTime();
    table.progress.pauses++;
    table.source = context.alter(table.source(), paused);
    Result result = Result.TIMED_OUT;
    try {
      table.onStep(SwapStep.PAUSED);
      if (!pass.drain(table, new Deadline(System.nanoTime() + budget * DRAIN_PERCENT / 100))) {
        result = Result.KEYS_REMAIN;
      } else if (commit(table, new Deadline(start + commitNanos))) {
        result = Result.COMMITTED;
      }
    } catch (StaleRevisionException e) {
      // A waiting writer ended the pause, or a copy was changed.
    } finally {
      if (result != Result.COMMITTED) {
        resumeWrites(table);
      }
    }
    if (result == Result.COMMITTED) {
      table.onStep(SwapStep.MOVED);
      promote(table);
    }
    table.progress.pauseMillis = Duration.ofNanos(System.nanoTime() - start).toMillis();
    return result;
  }

  private static long budgetNanos(SwappedTable table, int doublings) {
    TableSwap paused = table.source().requireSwap().paused(doublings);
    return table.context.backends().pauseBudget(table.source().instance(), paused).toNanos();
  }

  /**
   * Stamps the target with a new cutover number, then retires the source with the same one.
   * Stamping comes after the last key, so that every backup with the stamp is complete.
   */
  private static boolean commit(SwappedTable table, Deadline limit) {
    if (!table.isAtCheckpoint() || limit.hasPassed()) {
      return false;
    }
    LocatedTable source = table.source();
    LocatedTable target = table.target();
    long cutoverNumber =
        TableLineage.nextCutoverNumber(
            Math.max(source.cutoverNumber(), target.requireSwap().cutoverNumber()));
    // The floor of the change log may have risen since the target was created.
    ChangeLogSettings log = source.definition().setting(ChangeLogSettings.SETTING).orElse(null);
    TableDefinition stamped =
        target
            .definition()
            .with(ChangeLogSettings.SETTING, log)
            .withSwap(target.requireSwap().with(Role.COPY, cutoverNumber), table.targetLineage());
    table.target = table.context.locator().alter(target, stamped, defaultDeadline());
    if (limit.hasPassed()) {
      return false;
    }
    table.onStep(SwapStep.DRAINED);
    table.source =
        table.context.alter(source, source.requireSwap().with(Role.MOVED, cutoverNumber));
    return true;
  }

  /**
   * Ends the write pause.
   *
   * @throws StaleRevisionException if the source has changed, other than by a writer ending the
   *     pause
   */
  static void resumeWrites(SwappedTable table) {
    LocatedTable paused = table.source();
    TableSwap serving = paused.requireSwap().with(Role.SERVES);
    try {
      table.source = table.context.alter(paused, serving);
    } catch (StaleRevisionException e) {
      table.source =
          table
              .context
              .locator()
              .describe(paused.instance(), table.member.table(), defaultDeadline())
              .filter(current -> serving.equals(current.swap()))
              .orElseThrow(() -> e);
    }
  }

  private static void promote(SwappedTable table) {
    TableLocator locator = table.context.locator();
    try {
      table.target = locator.promote(table.target(), defaultDeadline());
    } catch (StaleRevisionException e) {
      // A request may have promoted the target first.
      table.target =
          locator
              .describe(table.targetInstance, table.member.table(), defaultDeadline())
              .filter(current -> current.isActive() && current.succeeds(table.source()))
              .orElseThrow(() -> e);
    }
    table.context.tables().update(table.target().stored(), table.targetInstance);
  }

  /** Completes a committed cutover by pointing the name registry at the target. */
  static void register(SwappedTable table) {
    promote(table);
    table.onStep(SwapStep.SERVING);
    table
        .context
        .registry()
        .move(
            Objects.requireNonNull(table.registration),
            table.targetInstance,
            table.target().cutoverNumber(),
            defaultDeadline());
    table.onStep(SwapStep.REGISTERED);
    table.waitReason = Optional.empty();
  }
}
