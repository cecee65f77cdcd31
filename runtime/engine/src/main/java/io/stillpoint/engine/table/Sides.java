package io.stillpoint.engine.table;

import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.TableInUseException;
import io.stillpoint.api.error.TableNotFoundException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.engine.directory.BackendDirectory;
import io.stillpoint.engine.directory.Lease;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.format.table.TableSwap;
import java.util.Optional;

/**
 * Which side of a swap has a table. The side that had it says MOVED, with a generation: that is the
 * swap's one commit point, and whoever meets it goes on from there. If the other side was not told
 * yet, it is told here, so that a switch whose server died serves at the next call. Thread safe.
 */
public final class Sides {
  private final BackendDirectory backends;

  public Sides(BackendDirectory backends) {
    this.backends = backends;
  }

  /**
   * The table of an instance or, if that does not have it any more, of the one that does.
   *
   * @return as it is there, whether or not it serves; empty if there is none
   */
  public Optional<PlacedTable> find(String instance, TableId table, Deadline deadline) {
    Optional<PlacedTable> here = describe(instance, table, deadline);
    if (here.isEmpty() || !isElsewhere(here.get())) {
      return here;
    }
    String peer = here.get().swap().peer();
    Optional<PlacedTable> there = describe(peer, table, deadline);
    if (there.isEmpty() || there.get().stored().state() != TableState.LIVE) {
      return here;
    }
    if (isNext(there.get(), here.get())) {
      return Optional.of(serve(there.get(), here.get(), deadline));
    }
    if (isNext(here.get(), there.get())) {
      return Optional.of(serve(here.get(), there.get(), deadline));
    }
    return there;
  }

  private static boolean isElsewhere(PlacedTable table) {
    TableSwap swap = table.swap();
    return table.stored().state() == TableState.LIVE && swap != null && !swap.serves();
  }

  /**
   * Whether a copy has become the table because the other side gave it up. One that was only being
   * filled, as a restore may bring it back, does not say that it is whole for that switch.
   */
  private static boolean isNext(PlacedTable copy, PlacedTable other) {
    TableSwap here = copy.swap();
    TableSwap there = other.swap();
    return here != null
        && there != null
        && here.id().equals(there.id())
        && here.role() == TableSwap.Role.COPY
        && there.role() == TableSwap.Role.MOVED
        && there.generation() == here.generation();
  }

  /**
   * Makes a copy the table; may be done by any server, and again.
   *
   * @param left the side that gave it up
   * @return the copy as it is now
   */
  public PlacedTable serve(PlacedTable copy, PlacedTable left, Deadline deadline) {
    try {
      return alter(
          copy, copy.swap().with(TableSwap.Role.SERVES, left.swap().generation()), deadline);
    } catch (StaleRevisionException | TableNotFoundException | TableInUseException e) {
      // Another server was first.
      return describe(copy.instance(), copy.stored().id(), deadline).orElse(copy);
    }
  }

  /** The table as one instance's catalog has it. */
  public Optional<PlacedTable> describe(String instance, TableId table, Deadline deadline) {
    try (Lease<StorageEngine> lease = backends.lease(instance, deadline)) {
      return lease
          .service()
          .describe(table, deadline)
          .map(stored -> PlacedTable.of(instance, stored));
    }
  }

  /**
   * Changes a side's part, and its revision: nothing that was planned before takes effect any more.
   *
   * @param swap null for none
   * @throws StaleRevisionException if it is not as it was described
   */
  public PlacedTable alter(PlacedTable table, TableSwap swap, Deadline deadline) {
    TableDefinition definition = table.definition().withSwap(swap);
    try (Lease<StorageEngine> lease = backends.lease(table.instance(), deadline)) {
      return PlacedTable.of(
          table.instance(),
          lease
              .service()
              .alter(
                  table.stored().id(),
                  table.stored().revision(),
                  TableDocument.encode(definition),
                  definition.spaces(),
                  deadline));
    }
  }
}
