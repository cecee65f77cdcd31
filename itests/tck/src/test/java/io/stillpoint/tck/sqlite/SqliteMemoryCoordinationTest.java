package io.stillpoint.tck.sqlite;

import io.stillpoint.tck.coordination.JobQueueContract;
import io.stillpoint.tck.coordination.OwnershipContract;
import io.stillpoint.tck.coordination.PublicationsContract;
import io.stillpoint.tck.harness.BackendSource;
import io.stillpoint.tck.harness.BackendUnderTest;
import org.junit.jupiter.api.Nested;

/** Runs the coordination contracts on an in-memory database, which cannot be reopened. */
class SqliteMemoryCoordinationTest implements BackendSource {
  @Override
  public BackendUnderTest backend() {
    return SqliteUnderTest.memory();
  }

  @Nested
  class Jobs extends JobQueueContract {}

  @Nested
  class Owners extends OwnershipContract {}

  @Nested
  class Published extends PublicationsContract {}
}
