package io.stillpoint.engine.admin;

import io.stillpoint.api.storage.Gauge;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Describes a backend instance, its limits and its current load. The optional values are empty
 * while the instance is not serving.
 *
 * @param summary the instance's identity and status
 * @param bundleId the ID of the providing bundle, or -1 outside an OSGi framework
 * @param contract the storage contract version that the backend was built for
 * @param updateMode {@code overlapping} if a new version of the bundle may open the database while
 *     the old one still runs, otherwise {@code exclusive}
 * @param concurrency the present limit on concurrent calls; further requests are queued
 * @param callsInFlight the number of calls in progress
 * @param callsWaiting the number of requests that wait for admission
 * @param maxBatchEntries the maximum number of entries in a batch
 * @param maxBatchBytes the maximum size of a batch
 * @param permits the maximum number of open snapshots
 * @param freePermits the number of unused permits
 * @param slots the maximum number of concurrent long-running operations, such as online copies
 * @param freeSlots the number of unused slots
 * @param slotHolders describes what holds each slot in use
 * @param slotWaiters describes the jobs that wait for a slot, in the order of their turns
 * @param controlPlaneDelay the minimum time that creating, updating or deleting a table takes
 * @param gauges backend-specific measurements
 * @param primary the address of the database server that takes the writes, if the backend names one
 * @param warnings what the backend wants an operator to attend to, although it serves
 */
public record BackendDetails(
    BackendSummary summary,
    long bundleId,
    String contract,
    String updateMode,
    int concurrency,
    int callsInFlight,
    int callsWaiting,
    OptionalLong maxBatchEntries,
    OptionalLong maxBatchBytes,
    int permits,
    OptionalLong freePermits,
    int slots,
    OptionalLong freeSlots,
    List<String> slotHolders,
    List<String> slotWaiters,
    Duration controlPlaneDelay,
    List<Gauge> gauges,
    Optional<String> primary,
    List<String> warnings) {
  public BackendDetails {
    slotHolders = List.copyOf(slotHolders);
    slotWaiters = List.copyOf(slotWaiters);
    gauges = List.copyOf(gauges);
    warnings = List.copyOf(warnings);
  }
}
