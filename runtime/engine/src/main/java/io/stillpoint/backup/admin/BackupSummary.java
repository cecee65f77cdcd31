package io.stillpoint.backup.admin;

import java.time.Instant;

/**
 * Describes a backup.
 *
 * @param state {@code CREATING} or {@code AVAILABLE}
 * @param consistency {@code SNAPSHOT} or {@code LOGICAL_COPY}; like {@code backend}, empty while
 *     CREATING
 * @param time the time of the data; while CREATING, that of the request
 * @param bytes the DynamoDB size of the items
 */
public record BackupSummary(
    String id,
    String arn,
    String name,
    String account,
    String table,
    String state,
    String consistency,
    String backend,
    Instant time,
    long items,
    long bytes) {}
