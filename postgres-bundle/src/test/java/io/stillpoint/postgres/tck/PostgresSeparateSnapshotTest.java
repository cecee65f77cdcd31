package io.stillpoint.postgres.tck;

import io.stillpoint.tck.harness.BackendSource;
import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.snapshot.DescriptionContract;
import io.stillpoint.tck.snapshot.HeldCommitContract;
import io.stillpoint.tck.snapshot.InstantContract;
import io.stillpoint.tck.snapshot.InterruptionContract;
import io.stillpoint.tck.snapshot.IsolationContract;
import io.stillpoint.tck.snapshot.KeyOrderContract;
import io.stillpoint.tck.snapshot.OpenErrorsContract;
import io.stillpoint.tck.snapshot.PausedOpenContract;
import io.stillpoint.tck.snapshot.ReleaseContract;
import java.io.IOException;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** Runs the snapshot contract on PostgreSQL with a separate catalog database. */
@Tag("ci")
class PostgresSeparateSnapshotTest implements BackendSource {
  @Override
  public BackendUnderTest backend() throws IOException {
    return PostgresUnderTest.separate();
  }

  @Nested
  class Descriptions extends DescriptionContract {}

  @Nested
  class Endings extends InterruptionContract {}

  @Nested
  class HeldCommits extends HeldCommitContract {}

  @Nested
  class Instants extends InstantContract {}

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
