package io.stillpoint.engine.admin;

import java.time.Instant;

/**
 * Describes an open snapshot.
 *
 * @param id the ID to pass to {@link Snapshots#close}; unique until the server restarts
 * @param items the number of items read so far
 * @param itemsPerSecond the average read rate
 * @param purpose the operation that uses the snapshot, such as {@code export to FILE}
 */
public record SnapshotSummary(
    long id,
    String account,
    String table,
    String instance,
    Instant openedAt,
    long items,
    double itemsPerSecond,
    String purpose) {}
