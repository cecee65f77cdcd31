package io.stillpoint.postgres.snapshot;

import org.junit.jupiter.api.Tag;

/** Runs the inherited tests with a separate catalog database. */
@Tag("layouts")
class SeparateSnapshotTransactionTest extends SnapshotTransactionTest {
  @Override
  TestLayout layout() {
    return TestLayout.SEPARATE;
  }
}
