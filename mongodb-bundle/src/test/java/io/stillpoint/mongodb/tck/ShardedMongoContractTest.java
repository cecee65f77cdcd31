package io.stillpoint.mongodb.tck;

import io.stillpoint.fixtures.mongodb.ClusterClient;
import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.suite.BackendTck;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/** Runs the TCK on two MongoDB shards, through two routers. */
@Tag("sharded")
@Tag("MONGO-7")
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
