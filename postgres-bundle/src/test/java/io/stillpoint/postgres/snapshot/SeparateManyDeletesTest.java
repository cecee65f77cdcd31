package io.stillpoint.postgres.snapshot;

import org.junit.jupiter.api.Tag;

/** Runs the inherited tests with a separate catalog database. */
@Tag("ci")
class SeparateManyDeletesTest extends ManyDeletesTest {
  @Override
  TestLayout layout() {
    return TestLayout.SEPARATE;
  }
}
