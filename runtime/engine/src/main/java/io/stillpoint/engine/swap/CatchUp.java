package io.stillpoint.engine.swap;

import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.table.PlacedTable;
import io.stillpoint.format.table.TableSwap;
import java.time.Duration;

/**
 * The way from a copy that has all of a snapshot to the change of sides: dirty keys are carried
 * over, both sides are compared, and writes are paused for what is left. If writers are faster than
 * that, pauses take turns with them, until few keys are left: so it ends however much is written.
 * One thread at a time.
 */
final class CatchUp implements AutoCloseable {
  /** How long a step may take until it says how far it is. */
  private static final Duration PIECE = Duration.ofSeconds(1);

  /** What writers have after a pause that was too short for the databases; more each time. */
  private static final Duration REST = Duration.ofMillis(100);

  private static final int LONGEST_REST = 20;

  /** What writers have between two pauses that take turns with them; half of it each time. */
  private static final Duration TURN = Duration.ofMillis(200);

  private static final int SHORTEST_TURN = 4;

  private final Swapping swapping;
  private final SwapProgress progress;
  private final Runnable show;
  private final Parting parting;
  private final Round round;
  private PlacedTable copy;
  private Verification verification;
  private boolean verified;
  private String difference = "";
  private int vain;
  private boolean waits;

  /**
   * @param show has operators see the progress
   */
  CatchUp(
      Swapping swapping, Carrier carrier, PlacedTable copy, SwapProgress progress, Runnable show) {
    this.swapping = swapping;
    this.copy = copy;
    this.progress = progress;
    this.show = show;
    this.parting = new Parting(swapping);
    this.round = new Round(carrier, progress);
    progress.turns = 0;
    progress.waits = "";
  }

  /** What both sides do not have alike, in a sentence; empty if nothing was found. */
  String difference() {
    return difference;
  }

  /** Whether the last step found nothing to do until tables that go with this one are ready. */
  boolean waits() {
    return waits;
  }

  /** Goes on for a second or so; says how long to wait before the next step. */
  Duration step(SwapRow row, PlacedTable from) {
    waits = false;
    if (verification != null) {
      return verify(row);
    }
    doing(verified ? "CATCHING_UP" : "CARRYING");
    Round.Result carried =
        progress.turns > 0 ? Round.Result.OUTRUN : round.run(from, copy, Deadline.after(PIECE));
    if (carried == Round.Result.MORE) {
      return Duration.ZERO;
    }
    boolean few = carried == Round.Result.FEW;
    if (!few) {
      progress.turns++;
      show.run();
    }
    Switch pause = new Switch(swapping, row, round, progress, show);
    if (!verified) {
      Switch.Result result = few ? Switch.Result.DONE : pause.hold(from, copy);
      if (result == Switch.Result.DONE) {
        reached(row, SwapStep.CAUGHT_UP);
        progress.turns = 0;
        progress.waits = "";
        verification = Verification.begin(swapping, from, copy, round::isChanged);
      }
      return after(result);
    }
    reached(row, SwapStep.CAUGHT_UP);
    if (!new CopySide(swapping).isThere(copy)) {
      // Without a dirty key nothing else tells.
      throw new StaleRevisionException("the copy on '" + copy.instance() + "' is gone", 0);
    }
    progress.waits = parting.waits(row);
    waits = !progress.waits.isEmpty();
    if (waits) {
      // Nobody is held up for what may take long.
      progress.turns = 0;
      return REST;
    }
    copy = whole(from);
    reached(row, SwapStep.WHOLE);
    return after(pause.run(from, copy));
  }

  /**
   * Has the copy say for which change of sides it is whole: it is served after that one alone. An
   * attempt that was in vain had a number of its own, as more is written until the next.
   */
  private PlacedTable whole(PlacedTable from) {
    TableSwap swap = copy.swap();
    long next = Math.max(swap.generation(), from.swap().generation()) + 1;
    return swapping.sides().alter(copy, swap.with(TableSwap.Role.COPY, next), Swapping.soon());
  }

  private Duration after(Switch.Result pause) {
    if (pause == Switch.Result.SLOW) {
      progress.waits =
          "Writes were paused in vain: the databases took longer than a pause may last. It is tried"
              + " again; less load helps.";
      return REST.multipliedBy(Math.min(LONGEST_REST, ++vain));
    }
    return pause == Switch.Result.DONE
        ? Duration.ZERO
        : TURN.dividedBy(1L << Math.min(SHORTEST_TURN, progress.turns));
  }

  private Duration verify(SwapRow row) {
    doing("VERIFYING");
    Verification.Result result = verification.read(Deadline.after(PIECE));
    progress.reached(verification.read(), 2 * progress.total);
    if (result != Verification.Result.More.INSTANCE) {
      close();
    }
    if (result instanceof Verification.Result.Differs differs) {
      difference = differs.sentence();
    } else if (result == Verification.Result.Same.INSTANCE) {
      verified = true;
      reached(row, SwapStep.VERIFIED);
    }
    return Duration.ZERO;
  }

  private void doing(String what) {
    progress.begin(what);
    show.run();
  }

  private void reached(SwapRow row, SwapStep step) {
    swapping.reached().accept(row.name(), step);
  }

  @Override
  public void close() {
    if (verification != null) {
      verification.close();
      verification = null;
    }
  }
}
