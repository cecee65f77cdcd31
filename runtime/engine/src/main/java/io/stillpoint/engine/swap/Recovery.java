package io.stillpoint.engine.swap;

import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.registry.TableRegistration;
import io.stillpoint.engine.swap.SwapRow.Wish;
import io.stillpoint.engine.table.PlacedTable;
import io.stillpoint.format.table.TableSwap;
import io.stillpoint.format.table.TableSwap.Role;

/**
 * Where the side that a table went to has lost it: has the other one serve what it kept. May be
 * repeated after an end between any two steps.
 */
final class Recovery {
  private final Swapping swapping;

  Recovery(Swapping swapping) {
    this.swapping = swapping;
  }

  /**
   * Has the table served as it was when it changed sides.
   *
   * @return the row that is to be stored, for a job that ends the swap
   * @throws AdminException if the table is not lost, or was not kept
   */
  SwapRow recover(SwapRow row) {
    // One that was restored to a time when the table was elsewhere is there, and has lost it too.
    if (swapping
        .sides()
        .describe(row.from(), row.table(), Swapping.soon())
        .filter(PlacedTable::serves)
        .isPresent()) {
      throw new AdminException(
          "'%s' has table '%s', so nothing is lost; swap:back %s moves it back."
              .formatted(row.from(), row.name(), row.name()));
    }
    TableRegistration registered =
        swapping.registry().get(row.account(), row.name(), row.table(), Swapping.soon());
    PlacedTable kept =
        swapping
            .sides()
            .describe(row.to(), row.table(), Swapping.soon())
            .filter(side -> side.isLive() && side.swap() != null)
            .filter(side -> side.swap().id().equals(row.id()))
            .orElseThrow(
                () ->
                    new AdminException(
                        "'%s' has not kept table '%s' either.".formatted(row.to(), row.name())));
    // Else the table may just be changing sides.
    swapping.rows().requireUnchanged(row, Swapping.soon());
    TableSwap swap = kept.swap();
    if (!swap.serves() && !CopySide.hasHadTable(swap)) {
      throw new AdminException(
          "'%s' was still being filled with table '%s' when '%s' lost it, and may have a part only."
              .formatted(row.to(), row.name(), row.from()));
    }
    if (swap.role() != Role.SERVES) {
      kept = swapping.sides().alter(kept, swap.with(Role.SERVES), Swapping.soon());
    }
    swapping.tables().changed(kept.stored(), kept.instance());
    swapping.registry().move(registered, kept.instance(), Swapping.soon());
    return row.switched()
        .wishing(
            Wish.FINISH,
            "'" + row.from() + "' had lost the table; it is as it was when it went there.");
  }
}
