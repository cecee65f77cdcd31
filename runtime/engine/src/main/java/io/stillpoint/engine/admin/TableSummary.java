package io.stillpoint.engine.admin;

import java.util.OptionalLong;

/**
 * Summarizes a table's location, status and size.
 *
 * @param account the 12-digit ID of the owning account
 * @param instance the backend instance that holds the table
 * @param status DynamoDB's TableStatus, {@code NEEDS_RECOVERY} if its instance contradicts the name
 *     registry, or {@code UNAVAILABLE} if the table cannot be read
 * @param indexes the number of secondary indexes; empty if the table is unavailable
 * @param items DescribeTable's ItemCount, if known
 * @param bytes DescribeTable's TableSizeBytes, if known
 * @param problem the reason why the table is unavailable, or empty
 */
public record TableSummary(
    String account,
    String name,
    String instance,
    String status,
    OptionalLong indexes,
    OptionalLong items,
    OptionalLong bytes,
    String problem) {}
