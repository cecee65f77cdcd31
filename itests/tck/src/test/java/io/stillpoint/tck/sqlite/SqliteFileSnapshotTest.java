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
import java.io.IOException;
import org.junit.jupiter.api.Nested;

/** Runs the snapshot contracts on a file database. {@link SqliteSyncTest} covers held commits. */
class SqliteFileSnapshotTest implements BackendSource {
  @Override
  public BackendUnderTest backend() throws IOException {
    return SqliteUnderTest.file();
  }

  @Nested
  class Descriptions extends DescriptionContract {}

  @Nested
  class Interruptions extends InterruptionContract {}

  @Nested
  class KeyOrder extends KeyOrderContract {}

  @Nested
  class Isolation extends IsolationContract {}

  @Nested
  class PausedOpens extends PausedOpenContract {}

  @Nested
  class OpenErrors extends OpenErrorsContract {}

  @Nested
  class Releases extends ReleaseContract {}
}
