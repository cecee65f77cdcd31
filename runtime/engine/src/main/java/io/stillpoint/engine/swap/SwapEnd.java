package io.stillpoint.engine.swap;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Page;
import io.stillpoint.engine.registry.TableRegistration;
import io.stillpoint.engine.swap.SwapRow.Wish;
import io.stillpoint.engine.table.PlacedTable;
import io.stillpoint.format.table.TableSwap;
import io.stillpoint.format.table.TableSwap.Role;
import java.util.Optional;

/** The end of a swap where the table is: nobody captures, the other side is gone. */
final class SwapEnd {
  private static final int PAGE = 500;

  private final Swapping swapping;
  private final SwapRow row;
  private final Carrier carrier;

  SwapEnd(Swapping swapping, SwapRow row, Carrier carrier) {
    this.swapping = swapping;
    this.row = row;
    this.carrier = carrier;
  }

  /** Whether the swap only gives up its way back, and both sides stay. */
  private boolean holds() {
    return row.wish() == Wish.ABORT && row.switches() > 0;
  }

  /**
   * Ends the pause and, unless the swap goes back to holding, the capture, for whichever swap it
   * was. Has no side serve that does not. Always raises the revision, so that an owner that was
   * taken over can begin neither again.
   */
  PlacedTable release(PlacedTable from) {
    TableSwap swap = from.swap();
    if (swap != null && swap.serves()) {
      swap = holds() ? swap.with(Role.SERVES) : null;
    }
    PlacedTable released = swapping.sides().alter(from, swap, Swapping.soon());
    swapping.tables().changed(released.stored(), released.instance());
    swapping.reached().accept(row.name(), SwapStep.RELEASED);
    return released;
  }

  /** Deletes the other side, unless it stays; whether that is done. */
  boolean drop() {
    return holds() || deleteOther();
  }

  private boolean deleteOther() {
    Optional<PlacedTable> there = swapping.sides().describe(row.to(), row.table(), Swapping.soon());
    if (there.isPresent() && there.get().isLive() && isOurs(there.get())) {
      new CopySide(swapping).delete(there.get());
      there = swapping.sides().describe(row.to(), row.table(), Swapping.soon());
    }
    if (there.isPresent() && (!there.get().isLive() || isOurs(there.get()))) {
      return false;
    }
    swapping.reached().accept(row.name(), SwapStep.DROPPED);
    return true;
  }

  private boolean isOurs(PlacedTable side) {
    return side.swap() != null && side.swap().id().equals(row.id()) && !side.swap().serves();
  }

  /** Removes the dirty keys that nobody wants any more, then ends the row if there is time left. */
  void clear(PlacedTable from, Deadline until) {
    if (holds()) {
      swapping.rows().update(row.wishing(Wish.HOLD, row.problem()), Swapping.soon());
      swapping.reached().accept(row.name(), SwapStep.HELD);
      return;
    }
    if (from.swap() != null) {
      end();
      return;
    }
    while (true) {
      Page page = carrier.dirty(from, null, PAGE);
      if (page.entries().isEmpty()) {
        swapping.reached().accept(row.name(), SwapStep.CLEARED);
        end();
        return;
      }
      carrier.clean(from, page.entries());
      if (until.hasPassed()) {
        return;
      }
    }
  }

  /**
   * Ends a swap whose table is gone from where it was, or has it hold if that is a loss; whether it
   * has.
   */
  boolean withoutTable() {
    if (new SwapChecks(swapping).isChanging(row)) {
      // DeleteTable came once nobody captured any more: when it is through, the name tells.
      return false;
    }
    Optional<TableRegistration> registered =
        swapping
            .registry()
            .find(row.account(), row.name(), Swapping.soon())
            .filter(found -> found.table().equals(row.table()));
    if (registered.isPresent()) {
      Optional<PlacedTable> other =
          swapping.sides().describe(row.to(), row.table(), Swapping.soon()).filter(this::serves);
      if (other.isPresent()) {
        // It had changed sides before the one that it left was lost.
        swapping.tables().changed(other.get().stored(), other.get().instance());
        new Moved(swapping, row).tell(registered.get());
        return true;
      }
      if (row.switches() > 0 && !keepsNothing()) {
        lost();
        return true;
      }
    }
    if (!deleteOther()) {
      return false;
    }
    swapping
        .rows()
        .update(
            row.wishing(Wish.ENDED, "The table went away from '" + row.from() + "'."),
            Swapping.soon());
    return true;
  }

  /** Whether the swap is to be finished, and the other side, which it could keep, is gone. */
  boolean keepsNothing() {
    return row.wish() == Wish.FINISH
        && swapping.sides().describe(row.to(), row.table(), Swapping.soon()).isEmpty();
  }

  private boolean serves(PlacedTable side) {
    return side.serves() && side.swap() != null && side.swap().id().equals(row.id());
  }

  /**
   * Has the swap hold, and say so. Nobody has deleted the table, so its instance has lost it: the
   * other side is all there is.
   */
  void lost() {
    boolean kept =
        swapping
            .sides()
            .describe(row.to(), row.table(), Swapping.soon())
            .filter(side -> side.isLive() && isOurs(side) && CopySide.hasHadTable(side.swap()))
            .isPresent();
    String lost =
        (kept
                ? "'%1$s' has lost the table. Nothing was deleted: '%2$s' keeps it as it was when"
                    + " it changed sides, perhaps with some later writes. Restore the database of"
                    + " '%1$s', or have that served by swap:recover %3$s; what was written since is"
                    + " lost then."
                : "'%1$s' has lost the table, and '%2$s' has no whole copy of it. Nothing was"
                    + " deleted: restore the database of '%1$s'.")
            .formatted(row.from(), row.to(), row.name());
    swapping.rows().update(row.wishing(Wish.HOLD, lost), Swapping.soon());
  }

  private void end() {
    swapping.rows().update(row.wishing(Wish.ENDED, row.problem()), Swapping.soon());
    swapping.reached().accept(row.name(), SwapStep.ENDED);
  }
}
