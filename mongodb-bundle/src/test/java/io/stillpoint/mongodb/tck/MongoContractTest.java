package io.stillpoint.mongodb.tck;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.fixtures.mongodb.MongoBinaries;
import io.stillpoint.support.concurrent.Stages;
import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.harness.ContractTest;
import io.stillpoint.tck.suite.BackendFeatures;
import io.stillpoint.tck.suite.BackendTck;
import io.stillpoint.tck.suite.Feature;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the TCK on MongoDB. */
@Tag("MONGO-1")
@Tag("MONGO-4")
@Tag("MONGO-5")
@Tag("properties")
@BackendFeatures({Feature.DURABLE, Feature.OVERLAPPING, Feature.SNAPSHOTS})
@Tag("ci")
class MongoContractTest extends BackendTck {
  @BeforeAll
  static void requireServer() {
    MongoBinaries.mongod();
  }

  @Override
  public BackendUnderTest backend() {
    return new MongoUnderTest();
  }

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
