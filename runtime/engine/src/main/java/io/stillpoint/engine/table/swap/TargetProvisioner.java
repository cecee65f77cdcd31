package io.stillpoint.engine.table.swap;

import static io.stillpoint.engine.job.transfer.TableData.defaultDeadline;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.TableInUseException;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.format.table.TableSwap;
import io.stillpoint.format.table.TableSwap.Role;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/** Creates the target table of a swap. */
final class TargetProvisioner {
  /** Ends the search for an unused initial revision. */
  private static final long MAX_LEAD_MILLIS = ChronoUnit.MILLENNIA.getDuration().toMillis();

  private static final int LEAD_FACTOR = 10;

  private TargetProvisioner() {}

  /**
   * Creates the target with an initial revision just after the current time.
   *
   * <p>An instance that held this table before accepts it again only at a higher revision. The old
   * revision is unknown, but was also derived from the time. If it is ahead of this server's clock,
   * creation fails and is retried with a revision that is ever further ahead.
   *
   * @return empty if another table has the name on the target instance
   * @throws StaleRevisionException if another job owner created the target, or the swap has changed
   */
  static Optional<LocatedTable> create(SwappedTable table) {
    for (long lead = 1; lead <= MAX_LEAD_MILLIS; lead *= LEAD_FACTOR) {
      try {
        return Optional.of(create(table, table.context.now().toEpochMilli() + lead));
      } catch (TableInUseException e) {
        // Either the name or the revision is taken.
      }
    }
    return Optional.empty();
  }

  private static LocatedTable create(SwappedTable table, long revision) {
    SwapContext context = table.context;
    TableSwap incomplete =
        new TableSwap(table.record.id(), Role.COPY, 0, table.source().instance());
    // An operator may recover this copy before any cutover, so it needs its own scan order now.
    TableDefinition copy = table.source().definition().withSwap(incomplete, table.targetLineage());
    Bytes document = TableDocument.encode(copy);
    NewTable request =
        new NewTable(copy.id(), copy.account(), copy.name(), copy.spaces(), document, revision);
    LocatedTable created;
    try (Lease<StorageEngine> lease = context.backends().lease(table.targetInstance)) {
      created =
          LocatedTable.of(table.targetInstance, lease.service().create(request, defaultDeadline()));
    }
    if (created.stored().revision() != revision || created.isComplete()) {
      throw new StaleRevisionException("The target already exists", created.stored().revision());
    }
    try {
      context.records().requireUnchanged(table.record);
    } catch (StaleRevisionException e) {
      // Undo a late creation, since no job would clean up after a swap that has ended.
      context.locator().delete(created, defaultDeadline());
      throw e;
    }
    return created;
  }
}
