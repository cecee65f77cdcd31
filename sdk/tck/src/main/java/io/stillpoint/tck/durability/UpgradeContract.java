package io.stillpoint.tck.durability;

import io.stillpoint.api.backend.UpdateMode;
import io.stillpoint.tck.harness.BackendUnderTest.Instance;
import io.stillpoint.tck.harness.ContractAssertions;
import io.stillpoint.tck.harness.ContractTest;
import io.stillpoint.tck.harness.Contracts;
import io.stillpoint.tck.harness.PreviousVersion;
import io.stillpoint.tck.model.ReadBack;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Verifies that this version and the previous release understand each other's data. A version that
 * encodes its keys in a new way passes every other contract, because it agrees with itself.
 */
@Tag("VEND-2")
@Tag(Contracts.FULL)
public abstract class UpgradeContract extends ContractTest {
  private static final String UPGRADE = "VEND-2/upgrade";
  private static final String ROLLBACK = "VEND-2/rollback";
  private static final String CONSENT = "VEND-2/consent";

  private final VariedTables tables = new VariedTables();
  private final VariedMetadata metadata = new VariedMetadata();

  /** The previous version creates the database, as it did for its users. */
  @Override
  protected final Instance openFirst() throws IOException {
    return previous().open();
  }

  @Test
  void readsAndChangesDataOfPreviousVersion() throws IOException {
    upgrade();
    // A migration must not run a second time.
    reopen();
    takeTurn(UPGRADE, instance());
  }

  @Test
  void leavesDataThatPreviousVersionReads() throws IOException {
    requireSameSchema();
    upgrade();
    whileClosed(() -> {
      try (Instance previous = previous().open()) {
        takeTurn(ROLLBACK, previous);
      }
    });
    takeTurn(UPGRADE, instance());
  }

  /** During a rolling update, both versions have the database open. */
  @Test
  void servesBesidePreviousVersion() throws IOException {
    requireObservable(
        backendUnderTest().updateMode() == UpdateMode.OVERLAPPING,
        "two versions at once, because the update mode is EXCLUSIVE");
    requireSameSchema();
    change(instance());
    try (Instance current = backendUnderTest().open()) {
      takeTurn(UPGRADE, current);
      takeTurn(ROLLBACK, instance());
      takeTurn(UPGRADE, current);
    }
  }

  /** The previous version must go on serving, and be able to restart. */
  @Test
  void leavesSharedSchemaUnchangedWithoutConsent() throws IOException {
    requireObservable(
        backendUnderTest().updateMode() == UpdateMode.OVERLAPPING && !previous().hasSameSchema(),
        "a refused upgrade, which needs a raised schema and the update mode OVERLAPPING");
    change(instance());
    requireObservable(previous().refuseUpgrade(), "a refused upgrade (needs PreviousJar)");
    takeTurn(CONSENT, instance());
    try (Instance restarted = previous().open()) {
      takeTurn(CONSENT, restarted);
    }
  }

  private void upgrade() throws IOException {
    // The second change leaves overwritten and deleted entries, and a dropped index.
    change(instance());
    change(instance());
    reopen();
    takeTurn(UPGRADE, instance());
  }

  /** Has a version read everything, write on top of it, and read the result. */
  private void takeTurn(String id, Instance version) {
    try {
      verify(version);
      change(version);
      verify(version);
    } catch (AssertionError | RuntimeException e) {
      throw ContractAssertions.violation(
          id,
          "a version reads and changes what the other one wrote",
          e instanceof AssertionError ? "" + e.getMessage() : e,
          e);
    }
  }

  private void change(Instance version) {
    tables.change(version.storage());
    metadata.change(version);
  }

  private void verify(Instance version) {
    new ReadBack("VEND-2/same-data", version, backendUnderTest().partitionOrder())
        .requireTables(tables.model());
    metadata.verify(version);
  }

  private PreviousVersion previous() {
    Optional<PreviousVersion> previous = backendUnderTest().previousVersion();
    requireObservable(
        previous.isPresent(),
        "an upgrade (needs BackendUnderTest.previousVersion() and -Dstillpoint.tck.previous=JAR)");
    return previous.orElseThrow();
  }

  private void requireSameSchema() throws IOException {
    requireObservable(previous().hasSameSchema(), "a rollback, because the schema has changed");
  }
}
