package io.stillpoint.mongodb.tck;

import io.stillpoint.fixtures.mongodb.ClusterClient;
import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.suite.BackendFeatures;
import io.stillpoint.tck.suite.BackendTck;
import io.stillpoint.tck.suite.Feature;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/** Runs the TCK on two MongoDB shards, through two routers. */
@Tag("sharded")
@Tag("MONGO-7")
@BackendFeatures({Feature.DURABLE, Feature.OVERLAPPING, Feature.SNAPSHOTS})
class ShardedMongoContractTest extends BackendTck {
  @BeforeAll
  static void requireCluster() {
    ClusterClient.shared();
  }

  @Override
  public BackendUnderTest backend() {
    return new MongoUnderTest(ClusterClient.shared());
  }
}
