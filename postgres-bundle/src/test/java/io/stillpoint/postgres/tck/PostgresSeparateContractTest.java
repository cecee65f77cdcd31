package io.stillpoint.postgres.tck;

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
import java.io.IOException;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** Runs the storage contract on PostgreSQL with a separate catalog database. */
@Tag("layouts")
class PostgresSeparateContractTest implements BackendSource {
  @Override
  public BackendUnderTest backend() throws IOException {
    return PostgresUnderTest.separate();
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
  class Lifecycles extends LifecycleContract {}

  @Nested
  class Reads extends ReadContract {}

  @Nested
  class Deletions extends DeletionContract {}

  @Nested
  class Ranges extends RangeContract {}

  @Nested
  class IntentRows extends IntentsContract {}

  @Nested
  class RevisionRows extends KeyValueContract {}
}
