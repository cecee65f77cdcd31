/**
 * Contract tests for {@code io.stillpoint.api.snapshot}. A backend declares its choices in {@link
 * io.stillpoint.tck.harness.SnapshotBehavior} and may provide {@link
 * io.stillpoint.tck.harness.SnapshotHooks} to enable further checks.
 */
package io.stillpoint.tck.snapshot;
