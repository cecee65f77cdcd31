package io.stillpoint.tck.sqlite;

import io.stillpoint.tck.snapshot.DescriptionContract;
import io.stillpoint.tck.snapshot.EndingsContract;
import io.stillpoint.tck.snapshot.KeyShapesContract;
import io.stillpoint.tck.snapshot.OneInstantContract;
import io.stillpoint.tck.snapshot.PausedOpenContract;
import io.stillpoint.tck.snapshot.RefusalsContract;
import io.stillpoint.tck.snapshot.ReleaseContract;
import io.stillpoint.tck.storage.BackendSource;
import io.stillpoint.tck.storage.BackendUnderTest;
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
  class Endings extends EndingsContract {}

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
