package io.stillpoint.tck.sqlite;

import io.stillpoint.tck.coordination.IntentsContract;
import io.stillpoint.tck.coordination.KeyValueContract;
import io.stillpoint.tck.harness.BackendSource;
import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.storage.CatalogContract;
import io.stillpoint.tck.storage.CommitContract;
import io.stillpoint.tck.storage.ConcurrencyContract;
import io.stillpoint.tck.storage.DeletionContract;
import io.stillpoint.tck.storage.LifecycleContract;
import io.stillpoint.tck.storage.LockContract;
import io.stillpoint.tck.storage.RangeContract;
import io.stillpoint.tck.storage.ReadContract;
import org.junit.jupiter.api.Nested;

/** Runs the storage contracts on an in-memory database. */
class SqliteMemoryContractTest implements BackendSource {
  @Override
  public BackendUnderTest backend() {
    return SqliteUnderTest.memory();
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
  class RevisionRows extends KeyValueContract {}

  @Nested
  class Deletions extends DeletionContract {}
}
