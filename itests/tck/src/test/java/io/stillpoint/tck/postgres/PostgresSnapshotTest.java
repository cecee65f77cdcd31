package io.stillpoint.tck.postgres;

import io.stillpoint.tck.snapshot.DescriptionContract;
import io.stillpoint.tck.snapshot.EndingsContract;
import io.stillpoint.tck.snapshot.HeldCommitContract;
import io.stillpoint.tck.snapshot.KeyShapesContract;
import io.stillpoint.tck.snapshot.OneInstantContract;
import io.stillpoint.tck.snapshot.PausedOpenContract;
import io.stillpoint.tck.snapshot.RefusalsContract;
import io.stillpoint.tck.snapshot.ReleaseContract;
import io.stillpoint.tck.storage.BackendSource;
import io.stillpoint.tck.storage.BackendUnderTest;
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
  class Endings extends EndingsContract {}

  @Nested
  class HeldCommits extends HeldCommitContract {}

  @Nested
  class KeyShapes extends KeyShapesContract {}

  @Nested
  class OneInstant extends OneInstantContract {}

  @Nested
  class PausedOpens extends PausedOpenContract {}

  @Nested
  class Refusals extends RefusalsContract {}

  @Nested
  class Releases extends ReleaseContract {}
}
