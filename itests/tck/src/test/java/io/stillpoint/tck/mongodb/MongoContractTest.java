package io.stillpoint.tck.mongodb;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.mongodb.testing.MongoBinaries;
import io.stillpoint.support.concurrent.Stages;
import io.stillpoint.tck.harness.BackendSource;
import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.harness.ContractTest;
import io.stillpoint.tck.snapshot.DescriptionContract;
import io.stillpoint.tck.snapshot.HeldCommitContract;
import io.stillpoint.tck.snapshot.InterruptionContract;
import io.stillpoint.tck.snapshot.IsolationContract;
import io.stillpoint.tck.snapshot.KeyOrderContract;
import io.stillpoint.tck.snapshot.OpenErrorsContract;
import io.stillpoint.tck.snapshot.PausedOpenContract;
import io.stillpoint.tck.snapshot.ReleaseContract;
import io.stillpoint.tck.storage.CatalogContract;
import io.stillpoint.tck.storage.CommitContract;
import io.stillpoint.tck.storage.ConcurrencyContract;
import io.stillpoint.tck.storage.DeletionContract;
import io.stillpoint.tck.storage.LifecycleContract;
import io.stillpoint.tck.storage.LockContract;
import io.stillpoint.tck.storage.RangeContract;
import io.stillpoint.tck.storage.ReadContract;
import io.stillpoint.tck.storage.WeakeningContract;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the storage and snapshot contracts on MongoDB. They share one class so that they share one
 * server.
 */
@Tag("MONGO-1")
@Tag("MONGO-4")
@Tag("MONGO-5")
class MongoContractTest implements BackendSource {
  @BeforeAll
  static void requireServer() {
    MongoBinaries.mongod();
  }

  @Override
  public BackendUnderTest backend() {
    return new MongoUnderTest();
  }

  @Nested
  class Catalogs extends CatalogContract {}

  @Nested
  class Commits extends CommitContract {}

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
  class Descriptions extends DescriptionContract {}

  @Nested
  class HeldCommits extends HeldCommitContract {}

  @Nested
  class Interruptions extends InterruptionContract {}

  @Nested
  class Isolation extends IsolationContract {}

  @Nested
  class KeyOrder extends KeyOrderContract {}

  @Nested
  class OpenErrors extends OpenErrorsContract {}

  @Nested
  class PausedOpens extends PausedOpenContract {}

  @Nested
  class Releases extends ReleaseContract {}

  @Nested
  class Hooks extends ContractTest {
    /** An index backfill reads through {@code range}. */
    @Test
    void countsOnlySnapshotFetches() {
      StoredTable table = createTable("Music");
      Stages.await(
          storage()
              .range(
                  new RangeRequest(
                      table.at(),
                      Spaces.ITEMS,
                      new KeyRange.OfSpace(null, null),
                      10,
                      1000,
                      Fetch.VALUES,
                      true),
                  defaultDeadline()));
      assertEquals(0, instance().hooks().orElseThrow().roundTrips(), "[MONGO-5/counter]");
    }
  }
}
