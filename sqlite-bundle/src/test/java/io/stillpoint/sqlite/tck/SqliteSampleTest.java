package io.stillpoint.sqlite.tck;

import io.stillpoint.tck.coordination.KeyValueContract;
import io.stillpoint.tck.harness.BackendSource;
import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.snapshot.IsolationContract;
import io.stillpoint.tck.storage.AtomicityContract;
import io.stillpoint.tck.storage.CatalogContract;
import io.stillpoint.tck.storage.CommitContract;
import io.stillpoint.tck.storage.ConcurrencyContract;
import io.stillpoint.tck.storage.FenceContract;
import io.stillpoint.tck.storage.RangeContract;
import io.stillpoint.tck.storage.ReadContract;
import java.io.IOException;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** The contracts that the default build runs on SQLite. */
@Tag("sample")
class SqliteSampleTest implements BackendSource {
  @Override
  public BackendUnderTest backend() throws IOException {
    return SqliteUnderTest.file();
  }

  @Nested
  class Catalogs extends CatalogContract {}

  @Nested
  class Reads extends ReadContract {}

  @Nested
  class Ranges extends RangeContract {}

  @Nested
  class Commits extends CommitContract {}

  @Nested
  class Concurrent extends ConcurrencyContract {}

  @Nested
  class Atomicity extends AtomicityContract {}

  @Nested
  class Fences extends FenceContract {}

  @Nested
  class Isolation extends IsolationContract {}

  @Nested
  class RevisionRows extends KeyValueContract {}
}
