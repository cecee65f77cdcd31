package io.stillpoint.engine.swap;

import static io.stillpoint.engine.swap.SwapContext.defaultDeadline;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.engine.backend.InstanceProperties;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.backend.MissingServiceException;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.SwapRecord;
import io.stillpoint.engine.error.ServiceException;
import io.stillpoint.format.table.IndexStatus;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Checks whether a table and the two instances allow a swap to start. */
public final class SwapPreconditions {
  private final SwapContext context;

  public SwapPreconditions(SwapContext context) {
    this.context = context;
  }

  /**
   * Returns an operator-facing message for each violated precondition.
   *
   * @throws ServiceException if the metadata store is unavailable
   */
  public List<String> violations(SwapRecord record, LocatedTable sourceTable) {
    List<String> violations = new ArrayList<>();
    if (record.source().equals(record.target())) {
      violations.add("Table '" + record.name() + "' is already on '" + record.target() + "'.");
      return violations;
    }
    if (context.backends().instances().stream().noneMatch(i -> i.name().equals(record.target()))) {
      violations.add(
          "No backend instance '"
              + record.target()
              + "' is running; backend:list shows the available instances.");
      return violations;
    }
    context
        .registry()
        .placementProblem(record.target(), defaultDeadline())
        .ifPresent(violations::add);
    checkTableStatus(sourceTable, violations);
    try {
      checkTarget(record, sourceTable, violations);
    } catch (ServiceException | StorageException e) {
      violations.add(e.getMessage());
    }
    checkSnapshotSupport(record.source(), violations);
    checkSnapshotSupport(record.target(), violations);
    if (hasActiveIntent(record)) {
      violations.add("Table '" + record.name() + "' is being created or deleted.");
    }
    return violations;
  }

  /** Returns whether the table is being created or deleted. */
  boolean hasActiveIntent(SwapRecord record) {
    return context.intents().active(defaultDeadline()).stream()
        .anyMatch(intent -> intent.table().equals(record.table()));
  }

  private static void checkTableStatus(LocatedTable sourceTable, List<String> violations) {
    TableDefinition table = sourceTable.definition();
    if (!sourceTable.isLive() || table.status() != TableStatus.ACTIVE || table.dueAt() != null) {
      violations.add(
          "Table '"
              + table.name()
              + "' is being changed; wait until DescribeTable reports ACTIVE.");
    } else if (table.indexes().stream().anyMatch(i -> i.status() != IndexStatus.ACTIVE)) {
      violations.add(
          "Table '"
              + table.name()
              + "' has an index that is being built or dropped; wait until all are ACTIVE.");
    }
  }

  private void checkTarget(SwapRecord record, LocatedTable sourceTable, List<String> violations) {
    try (Lease<StorageEngine> lease = context.backends().lease(record.target())) {
      InstanceProperties target = lease.properties();
      if (!target.durable() && !record.allowVolatile()) {
        violations.add(
            "'"
                + record.target()
                + "' loses its tables when it stops. Add --volatile to use it anyway.");
      }
      checkNameConflict(record, sourceTable, lease.service().tables(defaultDeadline()), violations);
    }
  }

  private static void checkNameConflict(
      SwapRecord record,
      LocatedTable sourceTable,
      List<StoredTable> tables,
      List<String> violations) {
    Optional<StoredTable> sameName =
        tables.stream()
            .filter(
                table ->
                    table.account().equals(sourceTable.stored().account())
                        && table.name().equals(sourceTable.stored().name()))
            .findFirst();
    if (sameName.isEmpty()) {
      return;
    }
    LocatedTable existing = LocatedTable.of(record.target(), sameName.get());
    // A copy left by an earlier swap of the same table is no conflict: it will be recreated.
    boolean leftover =
        existing.stored().id().equals(record.table())
            && (!existing.isLive() || (existing.swap() != null && !existing.swap().serves()));
    if (!leftover) {
      violations.add(
          "'"
              + record.target()
              + "' has another table named '"
              + record.name()
              + "'; remove it first.");
    }
  }

  private void checkSnapshotSupport(String instance, List<String> violations) {
    try {
      context.snapshots().snapshots(instance);
    } catch (MissingServiceException e) {
      violations.add(
          "'"
              + instance
              + "' does not support snapshots, which a swap needs to copy and verify the table.");
    } catch (ServiceException e) {
      if (!violations.contains(e.getMessage())) {
        violations.add(e.getMessage());
      }
    }
  }
}
