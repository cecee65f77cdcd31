package io.stillpoint.engine.swap;

import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.table.PlacedTable;
import io.stillpoint.format.table.TableSwap;
import io.stillpoint.format.table.TableSwap.Role;
import java.time.Duration;

/**
 * The pause of writes, and the change of sides at the end of one that left no dirty key. What a
 * pause could not carry over in time is less for the next one.
 */
final class Switch {
  /** A pause that takes longer is given up, before those who wait for it do (RT-5: 250 ms). */
  private static final Duration PAUSE = Duration.ofMillis(200);

  /** Within it keys are begun with; the rest is for the last of them, and for the definitions. */
  private static final Duration CARRYING = Duration.ofMillis(100);

  private final Swapping swapping;
  private final SwapRow row;
  private final Round round;
  private final SwapProgress progress;
  private final Runnable show;

  /** When writes began to wait. */
  private long began;

  /** The source while they do. */
  private PlacedTable paused;

  /** What a pause came to. */
  enum Result {
    /** No dirty key was left. */
    DONE,
    /** Some were left; fewer than before. */
    LEFT,
    /** The databases were too slow even for a few, or for none. */
    SLOW
  }

  /**
   * @param round what is to be carried over
   * @param show has operators see the progress
   */
  Switch(Swapping swapping, SwapRow row, Round round, SwapProgress progress, Runnable show) {
    this.swapping = swapping;
    this.row = row;
    this.round = round;
    this.progress = progress;
    this.show = show;
  }

  /**
   * Changes sides, if no dirty key is left; else writes go on at the source.
   *
   * @param copy says that it is whole for this change
   */
  Result run(PlacedTable from, PlacedTable copy) {
    progress.begin("SWITCHING");
    Result result = pause(from, copy);
    if (result != Result.DONE) {
      return result;
    }
    reached(SwapStep.CARRIED);
    TableSwap moved = paused.swap().with(Role.MOVED, copy.swap().generation());
    PlacedTable left;
    try {
      left = alter(paused, moved);
    } catch (StaleRevisionException e) {
      // The pause was lifted by a writer that had waited too long.
      ended();
      return Result.SLOW;
    }
    reached(SwapStep.MOVED);
    PlacedTable serving = swapping.sides().serve(copy, left, Swapping.soon());
    swapping.tables().changed(serving.stored(), serving.instance());
    ended();
    // Before the row says that it has changed sides.
    show.run();
    reached(SwapStep.SERVING);
    new Moved(swapping, row).follow(left);
    return Result.DONE;
  }

  /** Carries dirty keys over for a moment in which they do not become more. */
  Result hold(PlacedTable from, PlacedTable copy) {
    Result result = pause(from, copy);
    if (result == Result.DONE) {
      lift();
    }
    return result;
  }

  /** Has writes wait, and go on again unless it is done. */
  private Result pause(PlacedTable from, PlacedTable copy) {
    progress.pauses++;
    began = System.nanoTime();
    Deadline end = Deadline.after(PAUSE);
    paused = alter(from, from.swap().with(Role.PAUSED));
    swapping.tables().changed(paused.stored(), paused.instance());
    reached(SwapStep.PAUSED);
    Result result = Result.SLOW;
    try {
      if (!round.finish(paused, copy, Deadline.after(CARRYING))) {
        result = Result.LEFT;
      } else if (new CopySide(swapping).isThere(copy) && !end.hasPassed()) {
        result = Result.DONE;
      }
      // If the copy is gone, or was changed, the next step learns it.
    } catch (StaleRevisionException e) {
      // As above.
    } finally {
      if (result != Result.DONE) {
        lift();
      }
    }
    return result;
  }

  private void lift() {
    try {
      swapping
          .tables()
          .changed(alter(paused, paused.swap().with(Role.SERVES)).stored(), paused.instance());
    } catch (StaleRevisionException e) {
      // A writer that waited has lifted it.
    }
    ended();
  }

  private void ended() {
    progress.pauseMillis = Duration.ofNanos(System.nanoTime() - began).toMillis();
  }

  private PlacedTable alter(PlacedTable side, TableSwap swap) {
    return swapping.sides().alter(side, swap, Swapping.soon());
  }

  private void reached(SwapStep step) {
    swapping.reached().accept(row.name(), step);
  }
}
