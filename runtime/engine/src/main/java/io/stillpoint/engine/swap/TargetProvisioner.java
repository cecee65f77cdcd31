package io.stillpoint.engine.swap;

import static io.stillpoint.engine.swap.SwapContext.defaultDeadline;

import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.TableInUseException;
import io.stillpoint.api.error.TableNotFoundException;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.SwapRecord;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.format.table.TableSwap;
import io.stillpoint.format.table.TableSwap.Role;
import java.time.Duration;
import java.util.Optional;

/** Creates or reuses the target table of a swap, and deletes inactive copies. */
final class TargetProvisioner {
  private static final long CENTURY_MILLIS = Duration.ofDays(36_500).toMillis();

  /** Limits the search for an unused initial revision after the clock was set back. */
  private static final int MAX_CENTURIES_AHEAD = 5;

  /** The generation of a new target, which has never held the complete table. */
  private static final long INITIAL_GENERATION = 0;

  private final SwapContext context;

  TargetProvisioner(SwapContext context) {
    this.context = context;
  }

  /** The outcome of {@link #prepare}. */
  sealed interface Result {
    /**
     * The target exists, and previous job owners can no longer write to it.
     *
     * @param complete whether the target needs only catch-up and no initial load
     */
    record Ready(LocatedTable target, boolean complete) implements Result {}

    /** An earlier copy is in the way. The caller should retry later. */
    enum Wait implements Result {
      INSTANCE
    }

    /** The target cannot be created, so the swap must be aborted. */
    record Rejected(String reason) implements Result {}
  }

  /**
   * Prepares the target for a new job owner.
   *
   * @param loaded whether the initial load has completed. A partially loaded target is recreated,
   *     because a second load would not remove entries deleted since the first.
   */
  Result prepare(SwapRecord record, LocatedTable source, boolean loaded) {
    Optional<LocatedTable> existing =
        context.locator().describe(record.target(), record.table(), defaultDeadline());
    if (existing.isEmpty()) {
      return create(record, source);
    }
    LocatedTable found = existing.get();
    if (!found.isLive()) {
      return Result.Wait.INSTANCE;
    }
    TableSwap swap = found.swap();
    if (swap == null || swap.serves()) {
      return new Result.Rejected("'" + record.target() + "' already has the table.");
    }
    boolean sameSwap = swap.id().equals(record.id());
    if (sameSwap && (loaded || wasComplete(swap))) {
      return new Result.Ready(
          context.locator().alter(found, swap.with(Role.COPY), defaultDeadline()), true);
    }
    // Make sure that the copy does not belong to a later swap.
    context.records().requireUnchanged(record, defaultDeadline());
    delete(found);
    return Result.Wait.INSTANCE;
  }

  /**
   * Returns whether an inactive copy once served the table in this swap, or was ready to. Such a
   * copy had all data at that time. For any other copy, only the job's progress tells.
   */
  static boolean wasComplete(TableSwap swap) {
    return swap.generation() > INITIAL_GENERATION;
  }

  /**
   * Creates the target with the current time as its initial revision.
   *
   * <p>An instance that held this table before accepts it again only at a higher revision. The old
   * revision is unknown, but was also derived from the time. If the clock has since been set back,
   * creation fails and is retried with a revision one century later.
   */
  private Result create(SwapRecord record, LocatedTable source) {
    long now = System.currentTimeMillis();
    for (int ahead = 0; ; ahead++) {
      try {
        return create(record, source, now + ahead * CENTURY_MILLIS);
      } catch (TableInUseException e) {
        if (ahead == MAX_CENTURIES_AHEAD) {
          return new Result.Rejected(
              "'" + record.target() + "' has another table with this name: " + e.getMessage());
        }
      }
    }
  }

  private Result create(SwapRecord record, LocatedTable source, long revision) {
    TableDefinition definition =
        source
            .definition()
            .withSwap(new TableSwap(record.id(), Role.COPY, INITIAL_GENERATION, source.instance()));
    NewTable newTable =
        new NewTable(
            record.table(),
            record.account(),
            record.name(),
            definition.spaces(),
            TableDocument.encode(definition),
            revision);
    try (Lease<StorageEngine> lease = context.backends().lease(record.target())) {
      StoredTable created = lease.service().create(newTable, defaultDeadline());
      if (created.revision() != newTable.revision()) {
        // Another job owner or another swap created the table and may still write to it. The next
        // step decides whether to reuse or recreate it.
        return Result.Wait.INSTANCE;
      }
      LocatedTable target = LocatedTable.of(record.target(), created);
      deleteIfSwapChanged(record, target);
      return new Result.Ready(target, false);
    }
  }

  /** Undoes a late creation, since no job would clean up after a swap that has already ended. */
  private void deleteIfSwapChanged(SwapRecord record, LocatedTable created) {
    try {
      context.records().requireUnchanged(record, defaultDeadline());
    } catch (StaleRevisionException e) {
      delete(created);
      throw e;
    }
  }

  /** Returns whether a copy still exists at the revision that the caller read. */
  boolean isUnchanged(LocatedTable table) {
    return context
        .locator()
        .describe(table.instance(), table.stored().id(), defaultDeadline())
        .filter(found -> found.isLive() && found.stored().revision() == table.stored().revision())
        .isPresent();
  }

  /**
   * Deletes an inactive copy. The backend may defer the drop.
   *
   * @throws StaleRevisionException if the copy has changed since it was read, and so may serve
   *     again
   */
  void delete(LocatedTable table) {
    if (table.swap() == null || table.swap().serves()) {
      throw new IllegalStateException(
          "Cannot delete a copy that serves the table: " + table.swap());
    }
    try (Lease<StorageEngine> lease = context.backends().lease(table.instance())) {
      lease.service().delete(table.stored().at(), defaultDeadline());
    } catch (TableNotFoundException e) {
      // Already deleted.
    }
  }
}
