package io.stillpoint.tck.sqlite;

import io.stillpoint.tck.harness.BackendSource;
import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.snapshot.DescriptionContract;
import io.stillpoint.tck.snapshot.InterruptionContract;
import io.stillpoint.tck.snapshot.IsolationContract;
import io.stillpoint.tck.snapshot.KeyOrderContract;
import io.stillpoint.tck.snapshot.OpenErrorsContract;
import io.stillpoint.tck.snapshot.PausedOpenContract;
import io.stillpoint.tck.snapshot.ReleaseContract;
import org.junit.jupiter.api.Nested;

/** Runs the snapshot contracts on an in-memory database. */
class SqliteMemorySnapshotTest implements BackendSource {
  @Override
  public BackendUnderTest backend() {
    return SqliteUnderTest.memory();
  }

  @Nested
  class Descriptions extends DescriptionContract {}

  @Nested
  class Endings extends InterruptionContract {}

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
