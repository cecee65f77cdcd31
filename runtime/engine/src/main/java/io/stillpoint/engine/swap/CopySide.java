package io.stillpoint.engine.swap;

import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.TableInUseException;
import io.stillpoint.api.error.TableNotFoundException;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.engine.directory.Lease;
import io.stillpoint.engine.table.PlacedTable;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.format.table.TableSwap;
import io.stillpoint.format.table.TableSwap.Role;
import java.time.Duration;
import java.util.Optional;

/** Makes the side that is to be filled, and gets rid of one. */
final class CopySide {
  private static final long CENTURY = Duration.ofDays(36_500).toMillis();

  /** How many times a table may come to an instance whose clock is set back each time. */
  private static final int CENTURIES = 5;

  /** The generation of a copy that was made for the swap: the table has never been there. */
  private static final long UNFILLED = 0;

  private final Swapping swapping;

  CopySide(Swapping swapping) {
    this.swapping = swapping;
  }

  /** What came of it. */
  sealed interface Prepared {
    /**
     * There is a copy, and nobody else can write to it any more.
     *
     * @param complete whether all that it lacks is under dirty keys
     */
    record Ready(PlacedTable copy, boolean complete) implements Prepared {}

    /** Something of an earlier copy is still going away. */
    enum Wait implements Prepared {
      INSTANCE
    }

    /** There cannot be one. */
    record Refused(String sentence) implements Prepared {}
  }

  /**
   * A copy for a new owner.
   *
   * @param loaded whether the one that there is holds all of a snapshot; if not it is made anew, as
   *     a second load cannot take away what the first one left
   */
  Prepared prepare(SwapRow row, PlacedTable from, boolean loaded) {
    Optional<PlacedTable> there = swapping.sides().describe(row.to(), row.table(), Swapping.soon());
    if (there.isEmpty()) {
      return create(row, from);
    }
    PlacedTable found = there.get();
    if (!found.isLive()) {
      return Prepared.Wait.INSTANCE;
    }
    TableSwap swap = found.swap();
    if (swap == null || swap.serves()) {
      return new Prepared.Refused("'" + row.to() + "' has the table already.");
    }
    boolean ours = swap.id().equals(row.id());
    if (ours && (loaded || hasHadTable(swap))) {
      return new Prepared.Ready(
          swapping.sides().alter(found, swap.with(Role.COPY), Swapping.soon()), true);
    }
    // It may be a later swap's.
    swapping.rows().requireUnchanged(row, Swapping.soon());
    delete(found);
    return Prepared.Wait.INSTANCE;
  }

  /**
   * Whether a side that does not serve once did, in the same swap, or was about to: then it has all
   * that was there at that time. Of another one only the progress tells how much it has.
   */
  static boolean hasHadTable(TableSwap swap) {
    return swap.generation() > UNFILLED;
  }

  /**
   * The instance may have had the table before, and takes it again only at a greater revision than
   * it had then, which nobody knows any more. It was a time, and a few changes since; but the clock
   * may have been set back.
   */
  private Prepared create(SwapRow row, PlacedTable from) {
    long now = System.currentTimeMillis();
    for (int ahead = 0; ; ahead++) {
      try {
        return create(row, from, now + ahead * CENTURY);
      } catch (TableInUseException e) {
        if (ahead == CENTURIES) {
          return new Prepared.Refused(
              "'" + row.to() + "' has another table of this name: " + e.getMessage());
        }
      }
    }
  }

  private Prepared create(SwapRow row, PlacedTable from, long revision) {
    TableDefinition definition =
        from.definition().withSwap(new TableSwap(row.id(), Role.COPY, UNFILLED, from.instance()));
    NewTable wanted =
        new NewTable(
            row.table(),
            row.account(),
            row.name(),
            definition.spaces(),
            TableDocument.encode(definition),
            revision);
    try (Lease<StorageEngine> lease = swapping.backends().lease(row.to())) {
      StoredTable created = lease.service().create(wanted, Swapping.soon());
      if (created.revision() != wanted.revision()) {
        // Somebody else has made it: for another swap, as an owner that may write yet, or while
        // this server stood still. The next step finds it, and whether it has to be made anew.
        return Prepared.Wait.INSTANCE;
      }
      PlacedTable copy = PlacedTable.of(row.to(), created);
      requireWanted(row, copy);
      return new Prepared.Ready(copy, false);
    }
  }

  /** Nobody removes a copy that comes when its swap has ended. */
  private void requireWanted(SwapRow row, PlacedTable created) {
    try {
      swapping.rows().requireUnchanged(row, Swapping.soon());
    } catch (StaleRevisionException e) {
      delete(created);
      throw e;
    }
  }

  /** Whether a side is there as it was left: its instance may have lost it since. */
  boolean isThere(PlacedTable side) {
    return swapping
        .sides()
        .describe(side.instance(), side.stored().id(), Swapping.soon())
        .filter(found -> found.isLive() && found.stored().revision() == side.stored().revision())
        .isPresent();
  }

  /**
   * Deletes a side that does not serve; it may take a while to be gone.
   *
   * @throws StaleRevisionException if it was changed since it was looked at: the table may have
   *     come back to it
   */
  void delete(PlacedTable side) {
    if (side.swap() == null || side.swap().serves()) {
      throw new IllegalStateException("a side that serves is not deleted: " + side.swap());
    }
    try (Lease<StorageEngine> lease = swapping.backends().lease(side.instance())) {
      lease.service().delete(side.stored().at(), Swapping.soon());
    } catch (TableNotFoundException e) {
      // It is gone.
    }
  }
}
