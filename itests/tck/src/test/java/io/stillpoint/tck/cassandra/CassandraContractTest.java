package io.stillpoint.tck.cassandra;

import io.stillpoint.cassandra.testing.CassandraTestServer;
import io.stillpoint.tck.harness.BackendSource;
import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.snapshot.UnsupportedSnapshotsContract;
import io.stillpoint.tck.storage.CatalogContract;
import io.stillpoint.tck.storage.CommitContract;
import io.stillpoint.tck.storage.ConcurrencyContract;
import io.stillpoint.tck.storage.DeletionContract;
import io.stillpoint.tck.storage.LifecycleContract;
import io.stillpoint.tck.storage.LockContract;
import io.stillpoint.tck.storage.RangeContract;
import io.stillpoint.tck.storage.ReadContract;
import io.stillpoint.tck.storage.WeakeningContract;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/**
 * Runs the contracts and the backend's own tests on Cassandra. They share one class so that they
 * share one node.
 */
class CassandraContractTest implements BackendSource {
  private static String keyspace;

  @BeforeAll
  static void chooseKeyspace() {
    keyspace = CassandraTestServer.newKeyspace();
  }

  @AfterAll
  static void releaseKeyspace() {
    if (keyspace != null) {
      CassandraTestServer.releaseKeyspace(keyspace);
    }
  }

  @Override
  public BackendUnderTest backend() {
    return new CassandraUnderTest(keyspace);
  }

  @Nested
  class Catalogs extends CatalogContract {}

  @Nested
  class Batches extends CommitContract {}

  @Nested
  class Concurrency extends ConcurrencyContract {}

  @Nested
  class Deletions extends DeletionContract {}

  @Nested
  class Lifecycle extends LifecycleContract {}

  @Nested
  class Locks extends LockContract {}

  @Nested
  class Ranges extends RangeContract {}

  @Nested
  class Reads extends ReadContract {}

  @Nested
  class Weakenings extends WeakeningContract {}

  @Nested
  class CommitFaults extends CommitFaultCases {}

  @Nested
  class Keyspace extends KeyspaceCases {}

  @Nested
  class Layout extends LayoutCases {}

  @Nested
  @Tag("CASS-1")
  class NoSnapshots extends UnsupportedSnapshotsContract {
    @Override
    protected String backendName() {
      return "cassandra";
    }
  }
}
