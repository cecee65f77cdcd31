package io.stillpoint.tck.sqlite;

import io.stillpoint.tck.coordination.IntentsContract;
import io.stillpoint.tck.coordination.KeyValueContract;
import io.stillpoint.tck.harness.BackendSource;
import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.storage.CatalogContract;
import io.stillpoint.tck.storage.CommitContract;
import io.stillpoint.tck.storage.ConcurrencyContract;
import io.stillpoint.tck.storage.DeletionContract;
import io.stillpoint.tck.storage.ExclusiveContract;
import io.stillpoint.tck.storage.LifecycleContract;
import io.stillpoint.tck.storage.LockContract;
import io.stillpoint.tck.storage.RangeContract;
import io.stillpoint.tck.storage.ReadContract;
import io.stillpoint.tck.storage.WeakeningContract;
import java.io.IOException;
import org.junit.jupiter.api.Nested;

/** Runs the storage contracts on a file database. */
class SqliteFileContractTest implements BackendSource {
  @Override
  public BackendUnderTest backend() throws IOException {
    return SqliteUnderTest.file();
  }

  @Nested
  class Catalogs extends CatalogContract {}

  @Nested
  class Commits extends CommitContract {}

  @Nested
  class Concurrent extends ConcurrencyContract {}

  @Nested
  class Locks extends LockContract {}

  @Nested
  class IntentRows extends IntentsContract {}

  @Nested
  class Lifecycles extends LifecycleContract {}

  @Nested
  class Ranges extends RangeContract {}

  @Nested
  class Reads extends ReadContract {}

  @Nested
  class Weakenings extends WeakeningContract {}

  @Nested
  class RevisionRows extends KeyValueContract {}

  @Nested
  class Deletions extends DeletionContract {}

  @Nested
  class Owners extends ExclusiveContract {}
}
