package io.stillpoint.engine.swap;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.job.Work;
import io.stillpoint.engine.swap.SwapRow.Wish;
import io.stillpoint.engine.table.PlacedTable;
import io.stillpoint.format.table.TableSwap;
import io.stillpoint.format.table.TableSwap.Role;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state machine of a swap (docs/operating/swap.md). Each step reads what is wanted and what
 * both sides say, and does the one thing that follows; so it can be repeated, and gone on with by
 * any server.
 */
final class SwapWork implements Work {
  private static final Logger LOG = LoggerFactory.getLogger(SwapWork.class);

  /** How long a step may take until it says how far it is. */
  private static final Duration PIECE = Duration.ofSeconds(1);

  /** Between the first two looks whether others have let go of a side; later ones wait longer. */
  private static final Duration LOOK = Duration.ofMillis(250);

  /** How often the time between two looks doubles. */
  private static final int SLOWER = 4;

  private final Swapping swapping;
  private final SwapSubject subject;
  private final long switches;
  private final SwapProgress progress;
  private final CopySide copies;
  private final Carrier carrier;
  private volatile SwapProgress shown;

  /** The copy, once this owner has raised its revision: no earlier owner writes to it any more. */
  private PlacedTable copy;

  private CatchUp catchUp;
  private Loading loading;

  /** How many looks in a row found that others still have a side. */
  private int vain;

  /** The revision of the row for whose end the table was released; 0 for none. */
  private long released;

  /**
   * @param switches how often the table had changed sides when the job was wanted
   */
  SwapWork(Swapping swapping, SwapSubject subject, long switches, Bytes progress) {
    this.swapping = swapping;
    this.subject = subject;
    this.switches = switches;
    this.progress = SwapProgress.decode(progress);
    this.copies = new CopySide(swapping);
    this.carrier = new Carrier(swapping);
    this.shown = this.progress.copy();
  }

  SwapSubject subject() {
    return subject;
  }

  /** How far it is, for operators. Any thread. */
  SwapProgress shown() {
    return shown;
  }

  @Override
  public Step step() {
    try {
      return act();
    } catch (StaleRevisionException e) {
      // Somebody changed a side or the row: the next step looks again, and at the job's token.
      LOG.debug("The swap of {} looks again: {}", subject.name(), e.getMessage());
      close();
      return more();
    }
  }

  private Step act() {
    Optional<SwapRow> found = swapping.rows().find(subject.account(), subject.name(), soon());
    if (found.isEmpty() || !found.get().id().equals(subject.id())) {
      return new Step.Done(Bytes.utf8("gone"));
    }
    SwapRow row = found.get();
    if (row.wish() == Wish.HOLD || row.wish() == Wish.ENDED) {
      return new Step.Done(Bytes.utf8(row.wish().name()));
    }
    if (row.switches() != switches) {
      // The next way has a job of its own: two would undo each other's work.
      return new Step.Done(Bytes.utf8("MOVED"));
    }
    Optional<PlacedTable> from = swapping.sides().describe(row.from(), row.table(), soon());
    // Else this server may have stood still between the looks, and do late what was wanted then:
    // the side's revision, which every change expects, would be a new one.
    swapping.rows().requireUnchanged(row, soon());
    if (from.isEmpty() || !from.get().isLive()) {
      return new SwapEnd(swapping, row, carrier).withoutTable() ? more() : waits();
    }
    TableSwap here = from.get().swap();
    if (here != null && !here.serves()) {
      boolean ours = here.id().equals(row.id());
      if (ours ? isLost(row, here) : row.switches() > 0) {
        SwapEnd end = new SwapEnd(swapping, row, carrier);
        if (!end.keepsNothing()) {
          end.lost();
          return new Step.Done(Bytes.utf8("MOVED"));
        }
      } else if (ours) {
        // Whatever is wanted by now, the table has changed sides.
        new Moved(swapping, row).follow(from.get());
        return new Step.Done(Bytes.utf8("MOVED"));
      }
    }
    return row.wish() == Wish.SWITCH ? towards(row, from.get()) : end(row, from.get());
  }

  /**
   * Whether the side that had the table was restored to a time when it did not, in this swap, and
   * the other one does not serve either. If it is that one which was restored, right after the
   * switch, the table has changed sides nevertheless.
   */
  private boolean isLost(SwapRow row, TableSwap here) {
    return swapping
        .sides()
        .find(row.from(), row.table(), soon())
        .filter(found -> !found.serves())
        .filter(found -> here.role() == Role.COPY || found.swap().generation() > here.generation())
        .isPresent();
  }

  private Step end(SwapRow row, PlacedTable from) {
    close();
    doing("ENDING");
    SwapEnd end = new SwapEnd(swapping, row, carrier);
    if (released != row.revision()) {
      from = end.release(from);
      released = row.revision();
      return more();
    }
    if (!end.drop()) {
      return waits();
    }
    end.clear(from, Deadline.after(PIECE));
    return more();
  }

  private Step towards(SwapRow row, PlacedTable from) {
    TableSwap here = from.swap();
    boolean ours = here != null && here.id().equals(row.id());
    // A swap that another one has followed is over; a table from an old copy may name it yet.
    if (here == null || (!ours && here.serves())) {
      doing("CAPTURING");
      List<String> refusals = new SwapChecks(swapping).refusals(row, from);
      return refusals.isEmpty() ? capture(row, from) : giveUp(row, String.join(" ", refusals));
    }
    if (!ours) {
      return giveUp(row, "The table is in another swap, " + from.swap().id() + ".");
    }
    if (from.swap().role() == Role.PAUSED) {
      // The owner before did not come further; its switch expects the revision of the pause.
      swapping
          .tables()
          .changed(alter(from, from.swap().with(Role.SERVES)).stored(), from.instance());
      return more();
    }
    if (copy == null) {
      return prepare(row, from);
    }
    if (!progress.loaded) {
      return load(from);
    }
    return catchUp(row, from);
  }

  private Step capture(SwapRow row, PlacedTable from) {
    PlacedTable capturing = alter(from, new TableSwap(row.id(), Role.SERVES, 0, row.to()));
    swapping.tables().changed(capturing.stored(), capturing.instance());
    if (new SwapChecks(swapping).isChanging(row)) {
      return giveUp(row, "The table is being deleted.");
    }
    reached(SwapStep.CAPTURING);
    return more();
  }

  private Step prepare(SwapRow row, PlacedTable from) {
    doing("CREATING");
    if (row.ready() > 0) {
      // It was, with an owner before: those that go with it wait until it is verified again.
      swapping.rows().update(row.withReady(0), soon());
      return more();
    }
    CopySide.Prepared prepared = copies.prepare(row, from, progress.loaded);
    if (prepared instanceof CopySide.Prepared.Refused refused) {
      return giveUp(row, refused.sentence());
    }
    if (prepared instanceof CopySide.Prepared.Ready ready) {
      copy = ready.copy();
      catchUp = new CatchUp(swapping, carrier, copy, progress, this::show);
      progress.loaded = ready.complete();
      reached(SwapStep.CREATED);
      return more();
    }
    return waits();
  }

  private Step load(PlacedTable from) {
    doing("LOADING");
    if (loading == null) {
      progress.entries = 0;
      progress.bytes = 0;
      loading = Loading.begin(swapping, from);
    }
    boolean whole = loading.load(copy, Deadline.after(PIECE));
    progress.entries = loading.entries();
    progress.bytes = loading.bytes();
    progress.total = whole ? progress.entries : loading.total();
    progress.reached(progress.entries, progress.total);
    if (whole) {
      closeLoading();
      progress.loaded = true;
      reached(SwapStep.LOADED);
    }
    return more();
  }

  private Step catchUp(SwapRow row, PlacedTable from) {
    Duration rest = catchUp.step(row, from);
    if (!catchUp.difference().isEmpty()) {
      return giveUp(row, catchUp.difference());
    }
    show();
    if (catchUp.waits()) {
      return new Step.Waits(progress.encode(), rest);
    }
    return rest.isZero() ? more() : new Step.Crowded(rest);
  }

  /** The swap ends where the table is, and says why. */
  private Step giveUp(SwapRow row, String why) {
    LOG.warn("The swap of {} to '{}' is given up: {}", row.name(), row.to(), why);
    swapping.rows().update(row.wishing(Wish.ABORT, why), soon());
    return more();
  }

  private PlacedTable alter(PlacedTable side, TableSwap swap) {
    return swapping.sides().alter(side, swap, soon());
  }

  private void reached(SwapStep step) {
    swapping.reached().accept(subject.name(), step);
  }

  private void doing(String what) {
    progress.begin(what);
    show();
  }

  private void show() {
    shown = progress.copy();
  }

  private Step more() {
    vain = 0;
    show();
    return new Step.More(progress.encode());
  }

  /** Somebody has a side that has to go first, perhaps for hours. */
  private Step waits() {
    Duration pause = LOOK.multipliedBy(1L << Math.min(vain, SLOWER));
    vain++;
    return new Step.Waits(progress.encode(), pause);
  }

  @Override
  public void close() {
    closeLoading();
    if (catchUp != null) {
      catchUp.close();
      catchUp = null;
    }
    copy = null;
  }

  private void closeLoading() {
    if (loading != null) {
      loading.close();
      loading = null;
    }
  }

  private static Deadline soon() {
    return Swapping.soon();
  }
}
