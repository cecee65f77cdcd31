package io.stillpoint.postgres.snapshot;

/** Runs the inherited tests with a separate catalog database. */
class SeparateManyDeletesTest extends ManyDeletesTest {
  @Override
  TestLayout layout() {
    return TestLayout.SEPARATE;
  }
}
