package io.stillpoint.tck.sqlite;

import io.stillpoint.tck.coordination.FairDrainContract;
import io.stillpoint.tck.coordination.JobQueueContract;
import io.stillpoint.tck.coordination.OwnershipContract;
import io.stillpoint.tck.coordination.PublicationsContract;
import io.stillpoint.tck.coordination.RecoveryContract;
import io.stillpoint.tck.harness.BackendSource;
import io.stillpoint.tck.harness.BackendUnderTest;
import java.io.IOException;
import org.junit.jupiter.api.Nested;

/** Runs the coordination contracts on a file database. */
class SqliteCoordinationTest implements BackendSource {
  @Override
  public BackendUnderTest backend() throws IOException {
    return SqliteUnderTest.file();
  }

  @Nested
  class Jobs extends JobQueueContract {}

  @Nested
  class FairDrains extends FairDrainContract {}

  @Nested
  class Owners extends OwnershipContract {}

  @Nested
  class Published extends PublicationsContract {}

  @Nested
  class Recoveries extends RecoveryContract {}
}
