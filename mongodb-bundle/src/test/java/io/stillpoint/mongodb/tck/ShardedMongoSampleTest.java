package io.stillpoint.mongodb.tck;

import io.stillpoint.fixtures.mongodb.ClusterClient;
import io.stillpoint.tck.harness.BackendSource;
import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.storage.ReadContract;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** The part of {@link ShardedMongoContractTest} that the default build runs. */
@Tag("MONGO-7")
@Tag("ci")
class ShardedMongoSampleTest implements BackendSource {
  @BeforeAll
  static void requireCluster() {
    ClusterClient.shared();
  }

  @Override
  public BackendUnderTest backend() {
    return new MongoUnderTest(ClusterClient.shared());
  }

  @Nested
  class Reads extends ReadContract {}
}
