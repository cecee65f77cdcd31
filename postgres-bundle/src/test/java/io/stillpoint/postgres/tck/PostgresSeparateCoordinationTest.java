package io.stillpoint.postgres.tck;

import io.stillpoint.tck.coordination.JobQueueContract;
import io.stillpoint.tck.coordination.OwnershipContract;
import io.stillpoint.tck.coordination.PublicationsContract;
import io.stillpoint.tck.coordination.RecoveryContract;
import io.stillpoint.tck.harness.BackendSource;
import io.stillpoint.tck.harness.BackendUnderTest;
import java.io.IOException;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** Runs the coordination contract on PostgreSQL with a separate catalog database. */
@Tag("layouts")
class PostgresSeparateCoordinationTest implements BackendSource {
  @Override
  public BackendUnderTest backend() throws IOException {
    return PostgresUnderTest.separate();
  }

  @Nested
  class Jobs extends JobQueueContract {}

  @Nested
  class Owners extends OwnershipContract {}

  @Nested
  class Published extends PublicationsContract {}

  @Nested
  class Recoveries extends RecoveryContract {}
}
