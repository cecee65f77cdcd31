package io.stillpoint.engine.catalog;

import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.TableInUseException;
import io.stillpoint.api.error.TableNotFoundException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.format.table.TableSwap;
import java.util.Optional;

/**
 * Finds the copy of a table that serves requests, following a swap from source to target.
 *
 * <p>A cutover commits when the source takes the role MOVED. If the target has not been promoted
 * yet, the locator promotes it. The table therefore stays available if the server running the swap
 * crashes between those two steps. Methods block. Thread-safe.
 */
public final class TableLocator {
  private final BackendDirectory backends;

  public TableLocator(BackendDirectory backends) {
    this.backends = backends;
  }

  /**
   * Looks up a table on an instance, or on its swap peer if the instance's copy is inactive.
   *
   * @return the copy found, which does not necessarily serve; empty if the instance has no such
   *     table
   */
  public Optional<LocatedTable> find(String instance, TableId table, Deadline deadline) {
    Optional<LocatedTable> local = describe(instance, table, deadline);
    if (local.isEmpty() || !isInactiveCopy(local.get())) {
      return local;
    }
    String peer = local.get().swap().peer();
    Optional<LocatedTable> remote = describe(peer, table, deadline);
    if (remote.isEmpty() || remote.get().stored().state() != TableState.LIVE) {
      return local;
    }
    if (awaitsPromotion(remote.get(), local.get())) {
      return Optional.of(promote(remote.get(), local.get(), deadline));
    }
    if (awaitsPromotion(local.get(), remote.get())) {
      return Optional.of(promote(local.get(), remote.get(), deadline));
    }
    return remote;
  }

  private static boolean isInactiveCopy(LocatedTable table) {
    TableSwap swap = table.swap();
    return table.stored().state() == TableState.LIVE && swap != null && !swap.serves();
  }

  /**
   * Returns whether the source has committed a cutover to this target. The generations must match:
   * a restore can bring back a partially loaded target, which has an older generation.
   */
  private static boolean awaitsPromotion(LocatedTable target, LocatedTable source) {
    TableSwap targetSwap = target.swap();
    TableSwap sourceSwap = source.swap();
    return targetSwap != null
        && sourceSwap != null
        && targetSwap.id().equals(sourceSwap.id())
        && targetSwap.role() == TableSwap.Role.COPY
        && sourceSwap.role() == TableSwap.Role.MOVED
        && sourceSwap.generation() == targetSwap.generation();
  }

  /**
   * Makes the target serve the table after cutover. Idempotent, and safe on any server.
   *
   * @return the current state of the target
   */
  public LocatedTable promote(LocatedTable target, LocatedTable source, Deadline deadline) {
    try {
      return alter(
          target, target.swap().with(TableSwap.Role.SERVES, source.swap().generation()), deadline);
    } catch (StaleRevisionException | TableNotFoundException | TableInUseException e) {
      // Another server changed the target first.
      return describe(target.instance(), target.stored().id(), deadline).orElse(target);
    }
  }

  /** Reads a table from one instance, without following a swap. */
  public Optional<LocatedTable> describe(String instance, TableId table, Deadline deadline) {
    try (Lease<StorageEngine> lease = backends.lease(instance, deadline)) {
      return lease
          .service()
          .describe(table, deadline)
          .map(stored -> LocatedTable.of(instance, stored));
    }
  }

  /**
   * Replaces a copy's swap metadata. This advances the revision, which fences off all calls that
   * expect an earlier one.
   *
   * @param swap the new metadata, or null to remove it
   * @throws StaleRevisionException if the table has changed since it was read
   */
  public LocatedTable alter(LocatedTable table, TableSwap swap, Deadline deadline) {
    TableDefinition definition = table.definition().withSwap(swap);
    try (Lease<StorageEngine> lease = backends.lease(table.instance(), deadline)) {
      return LocatedTable.of(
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
