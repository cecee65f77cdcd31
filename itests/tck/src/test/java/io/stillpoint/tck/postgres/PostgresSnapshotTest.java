package io.stillpoint.tck.postgres;

import io.stillpoint.tck.harness.BackendSource;
import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.snapshot.DescriptionContract;
import io.stillpoint.tck.snapshot.HeldCommitContract;
import io.stillpoint.tck.snapshot.InterruptionContract;
import io.stillpoint.tck.snapshot.IsolationContract;
import io.stillpoint.tck.snapshot.KeyOrderContract;
import io.stillpoint.tck.snapshot.OpenErrorsContract;
import io.stillpoint.tck.snapshot.PausedOpenContract;
import io.stillpoint.tck.snapshot.ReleaseContract;
import java.io.IOException;
import org.junit.jupiter.api.Nested;

/** Runs the snapshot contract on PostgreSQL with the shared layout. */
class PostgresSnapshotTest implements BackendSource {
  @Override
  public BackendUnderTest backend() throws IOException {
    return PostgresUnderTest.shared();
  }

  @Nested
  class Descriptions extends DescriptionContract {}

  @Nested
  class Endings extends InterruptionContract {}

  @Nested
  class HeldCommits extends HeldCommitContract {}

  @Nested
  class KeyShapes extends KeyOrderContract {}

  @Nested
  class OneInstant extends IsolationContract {}

  @Nested
  class PausedOpens extends PausedOpenContract {}

  @Nested
  class Refusals extends OpenErrorsContract {}

  @Nested
  class Releases extends ReleaseContract {}
}
