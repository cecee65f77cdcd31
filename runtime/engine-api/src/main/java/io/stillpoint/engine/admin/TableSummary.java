package io.stillpoint.engine.admin;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * Summarizes a table's location, status and size.
 *
 * @param account the 12-digit ID of the owning account
 * @param instance the backend instance that holds the table
 * @param indexes the number of secondary indexes; empty if the table is unavailable
 * @param items DescribeTable's ItemCount, if known
 * @param bytes DescribeTable's TableSizeBytes, if known
 * @param problem the reason why the table is unavailable, or empty
 */
public record TableSummary(
    String account,
    String name,
    String instance,
    Status status,
    OptionalLong indexes,
    OptionalLong items,
    OptionalLong bytes,
    Optional<String> problem) {
  /** DynamoDB's TableStatus, or why it is unknown. The names appear in the shell and in JSON. */
  public enum Status {
    CREATING,
    ACTIVE,
    UPDATING,
    DELETING,
    /** The table's instance contradicts the name registry. */
    NEEDS_RECOVERY,
    /** The table cannot be read. */
    UNAVAILABLE
  }
}
