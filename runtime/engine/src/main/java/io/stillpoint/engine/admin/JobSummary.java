package io.stillpoint.engine.admin;

import java.time.Instant;

/**
 * Reports a background job.
 *
 * @param kind {@code backup}, {@code restore}, {@code import}, {@code export} or {@code delete} (of
 *     a backup)
 * @param state {@code QUEUED}, {@code WAITING}, {@code VERIFYING}, {@code COPYING} or {@code
 *     STOPPING}; finally {@code COMPLETED}, {@code FAILED} or {@code CANCELED}
 * @param progress the items processed in the latest phase
 * @param bytes the DynamoDB size of those items
 * @param problem why the job waits or has failed, or empty
 */
public record JobSummary(
    String id,
    String kind,
    String account,
    String table,
    String state,
    boolean finished,
    Progress progress,
    long bytes,
    Instant startedAt,
    String problem) {}
