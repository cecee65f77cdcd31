package io.stillpoint.api.backend;

/**
 * An instance's limits and its currently free capacity. The database must accept a batch that
 * reaches both batch limits, including any overhead that the backend adds.
 *
 * @param maxBatchEntries the maximum number of changes in a batch
 * @param maxBatchBytes the maximum total size of the keys and values in a batch
 * @param permits the maximum number of open snapshots
 * @param freePermits the number of permits not in use
 * @param slots the value of {@link BackendProperties#SLOTS}
 * @param freeSlots {@code slots} minus the running online copies and, if they take slots on this
 *     backend, the open snapshots. The engine counts its own jobs.
 */
public record Limits(
    int maxBatchEntries,
    long maxBatchBytes,
    int permits,
    int freePermits,
    int slots,
    int freeSlots) {}
