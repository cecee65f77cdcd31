package io.stillpoint.engine.catalog;

import io.stillpoint.protocol.error.ClientMessages;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;

/** Creates the errors of table operations, using DynamoDB's wording where it has an equivalent. */
public final class TableErrors {
  private TableErrors() {}

  public static ServiceException exists(String table) {
    return new ServiceException(ErrorType.RESOURCE_IN_USE, "Table already exists: " + table);
  }

  /**
   * Reports a conflicting operation.
   *
   * @param state "created", "updated" or "deleted"
   */
  public static ServiceException inUse(String table, String state) {
    return stillInUse("Table is being " + state + ": " + table);
  }

  /** Rejects the deletion of a table whose settings are changing. */
  public static ServiceException deletionDuringUpdate(String table) {
    return stillInUse("Table: " + table + " is in the process of being updated.");
  }

  /** Rejects the deletion of a table while one of its indexes is not ACTIVE. */
  public static ServiceException deletionDuringIndexChange() {
    return stillInUse("Cannot delete table while indexes are being created, updated, or deleted.");
  }

  /** Rejects a change to an index that is being created. The two spaces are DynamoDB's. */
  public static ServiceException indexBeingCreated(String table, String index) {
    return stillInUse("Index is being created.  Table: " + table + " Index: " + index);
  }

  /** Rejects the deletion of an index whose backfill has not begun. */
  public static ServiceException indexBeingAllocated(String table, String index) {
    return stillInUse(
        "Index creation is in resource allocation phase. Retry deletion during backfilling phase or"
            + " when the index is active. Table: %s Index: %s".formatted(table, index));
  }

  private static ServiceException stillInUse(String reason) {
    return new ServiceException(
        ErrorType.RESOURCE_IN_USE, "Attempt to change a resource which is still in use: " + reason);
  }

  /** Rejects a change during a swap, because it would reach only one of the two copies. */
  public static ServiceException inSwap(String table) {
    return stillInUse(
        "Table is in a swap between backends: "
            + table
            + ". End the swap with swap:finish or swap:abort in the server's shell."
            + " If swap:status shows no open swap, run recover");
  }

  /** Rejects a change to the settings of a migration's copy, or its deletion. */
  public static ServiceException inMigration(String table) {
    return stillInUse(
        "Table is being migrated: "
            + table
            + ". End the migration with migration:finish or migration:abort in the server's shell.");
  }

  /** Rejects a backup or export of a migration's copy that would pass for the whole table. */
  public static ServiceException incompleteCopy(String table) {
    return new ServiceException(
        ErrorType.TABLE_IN_USE,
        "Table "
            + table
            + " is the incomplete copy of a migration, and cannot be backed up or exported yet."
            + " Wait for it with migration:status --wait in the server's shell.");
  }

  /**
   * Reports an operation that may have taken effect and that the poller will resolve.
   *
   * @param instance the instance that did not answer
   * @param reason for the operator only
   */
  public static ServiceException outcomeUnknown(
      String operation, String table, String instance, String reason) {
    String outcome =
        "The outcome of "
            + operation
            + " on "
            + table
            + " is not known yet. The server will resolve it; check with DescribeTable.";
    return new ServiceException(
        ErrorType.INTERNAL_SERVER_ERROR,
        outcome + " Cause: " + reason,
        outcome + " " + ClientMessages.unavailable(instance));
  }
}
