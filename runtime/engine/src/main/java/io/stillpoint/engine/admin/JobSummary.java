package io.stillpoint.engine.admin;

import java.time.Instant;

/**
 * Reports a background job.
 *
 * @param kind {@code backup}, {@code restore}, {@code import}, {@code export}, {@code verify} or
 *     {@code delete} (of a backup); or {@code backfill} or {@code ttl}, which are listed only while
 *     they have a problem
 * @param state {@code QUEUED}, {@code WAITING}, {@code VERIFYING}, {@code COPYING}, {@code
 *     ACTIVATING} or {@code STOPPING}; finally {@code COMPLETED}, {@code FAILED} or {@code
 *     CANCELED}. A backfill or TTL job is {@code RETRYING} or {@code STALLED}.
 * @param progress the items processed in the latest phase
 * @param bytes the DynamoDB size of those items; 0 for a verification
 * @param startedAt for a backfill or TTL job, when this server last saw it advance
 * @param problem why the job waits, has stalled or has failed, a completed job's warning, or empty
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
