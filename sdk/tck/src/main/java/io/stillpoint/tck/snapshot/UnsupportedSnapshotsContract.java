package io.stillpoint.tck.snapshot;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.error.UnsupportedException;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.support.concurrent.Failures;
import io.stillpoint.tck.harness.ContractAssertions;
import io.stillpoint.tck.harness.ContractTest;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Verifies that a backend without snapshots reports them as unsupported, whether or not the table
 * exists.
 */
@Tag("SNAP-6")
@Tag("VEND-2")
public abstract class UnsupportedSnapshotsContract extends ContractTest {
  @Test
  void rejectsOpenBeforeTableLookup() {
    Assumptions.assumeFalse(
        backendUnderTest().snapshotBehavior().supported(), "not run: declared as supported");
    ContractAssertions.requireEqual(
        "SNAP-6/undeclared",
        "a backend without snapshots has no permits",
        0,
        storage().limits().permits());
    if (instance().snapshots() == null) {
      return;
    }
    TableWriter.create(
        storage(),
        SnapshotContractTest.definition(
            "Cities", TableStatus.ACTIVE, SnapshotContractTest.KEY, List.of()));
    for (String table : List.of("Cities", "Missing")) {
      UnsupportedException thrown =
          ContractAssertions.requireThrows(
              "SNAP-6/unsupported",
              "a backend without snapshots throws UnsupportedException before looking up the table",
              UnsupportedException.class,
              () -> snapshotEngine().openTableSnapshot(ACCOUNT, table, defaultDeadline()));
      ContractAssertions.require(
          "SNAP-6/unsupported",
          "the error names the backend",
          Failures.message(thrown)
              .contains(
                  String.valueOf(backendUnderTest().properties().get(BackendProperties.BACKEND))),
          thrown::getMessage);
    }
  }
}
