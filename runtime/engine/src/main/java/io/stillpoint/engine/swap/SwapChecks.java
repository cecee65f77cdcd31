package io.stillpoint.engine.swap;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.directory.InstanceProperties;
import io.stillpoint.engine.directory.Lease;
import io.stillpoint.engine.error.ServiceException;
import io.stillpoint.engine.table.PlacedTable;
import io.stillpoint.format.table.IndexStatus;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What a swap cannot be begun with, each in a sentence that says what to do. */
final class SwapChecks {
  private final Swapping swapping;

  SwapChecks(Swapping swapping) {
    this.swapping = swapping;
  }

  /**
   * Everything that is in the way.
   *
   * @param from the table where it is
   * @throws ServiceException if the table's own instance is away
   */
  List<String> refusals(SwapRow row, PlacedTable from) {
    List<String> refusals = new ArrayList<>();
    if (row.from().equals(row.to())) {
      refusals.add("Table '" + row.name() + "' is on '" + row.to() + "' already.");
      return refusals;
    }
    if (swapping.backends().instances().stream().noneMatch(i -> i.name().equals(row.to()))) {
      refusals.add(
          "No backend instance '" + row.to() + "' is running; backend:list shows those that are.");
      return refusals;
    }
    swapping.registry().outOfReach(row.to(), Swapping.soon()).ifPresent(refusals::add);
    table(from, refusals);
    try {
      target(row, from, refusals);
    } catch (ServiceException | StorageException e) {
      refusals.add(e.getMessage());
    }
    snapshots(row.from(), refusals);
    snapshots(row.to(), refusals);
    if (isChanging(row)) {
      refusals.add("Table '" + row.name() + "' is being created or deleted.");
    }
    return refusals;
  }

  /** Whether a creation or deletion of the table is under way. */
  boolean isChanging(SwapRow row) {
    return swapping.intents().active(Swapping.soon()).stream()
        .anyMatch(intent -> intent.table().equals(row.table()));
  }

  private static void table(PlacedTable from, List<String> refusals) {
    TableDefinition table = from.definition();
    if (!from.isLive() || table.status() != TableStatus.ACTIVE || table.dueAt() != null) {
      refusals.add(
          "Table '" + table.name() + "' is being changed; wait until DescribeTable says ACTIVE.");
    } else if (table.indexes().stream().anyMatch(i -> i.status() != IndexStatus.ACTIVE)) {
      refusals.add(
          "Table '"
              + table.name()
              + "' has an index that is being built or dropped; wait until all are ACTIVE.");
    }
  }

  private void target(SwapRow row, PlacedTable from, List<String> refusals) {
    int sourceBatch;
    try (Lease<StorageEngine> lease = swapping.backends().lease(row.from())) {
      sourceBatch = lease.service().limits().maxBatchEntries();
    }
    try (Lease<StorageEngine> lease = swapping.backends().lease(row.to())) {
      InstanceProperties target = lease.properties();
      if (!target.durable() && !row.toVolatile()) {
        refusals.add(
            "'" + row.to() + "' loses its tables when it stops; --volatile swaps to it anyway.");
      }
      if (lease.service().limits().maxBatchEntries() < sourceBatch) {
        refusals.add("'" + row.to() + "' takes smaller batches than '" + row.from() + "'.");
      }
      names(row, from, lease.service().tables(Swapping.soon()), refusals);
    }
  }

  private static void names(
      SwapRow row, PlacedTable from, List<StoredTable> tables, List<String> refusals) {
    Optional<StoredTable> same =
        tables.stream()
            .filter(
                table ->
                    table.account().equals(from.stored().account())
                        && table.name().equals(from.stored().name()))
            .findFirst();
    if (same.isEmpty()) {
      return;
    }
    PlacedTable there = PlacedTable.of(row.to(), same.get());
    // What an earlier swap of the same table left is made anew.
    boolean left =
        there.stored().id().equals(row.table())
            && (!there.isLive() || (there.swap() != null && !there.swap().serves()));
    if (!left) {
      refusals.add(
          "'"
              + row.to()
              + "' has another table of the name '"
              + row.name()
              + "'; remove it first.");
    }
  }

  private void snapshots(String instance, List<String> refusals) {
    try {
      swapping.snapshots().snapshots(instance);
    } catch (AdminException e) {
      refusals.add(
          "'"
              + instance
              + "' has no snapshots, so there is nothing to load from or to compare with.");
    } catch (ServiceException e) {
      if (!refusals.contains(e.getMessage())) {
        refusals.add(e.getMessage());
      }
    }
  }
}
