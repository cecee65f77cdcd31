package io.stillpoint.postgres.snapshot;

/** Runs the inherited tests with a separate catalog database. */
class SeparateSnapshotTransactionTest extends SnapshotTransactionTest {
  @Override
  TestLayout layout() {
    return TestLayout.SEPARATE;
  }
}
