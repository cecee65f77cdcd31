package io.stillpoint.cassandra.tck;

import io.stillpoint.fixtures.cassandra.CassandraTestServer;
import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.suite.BackendFeatures;
import io.stillpoint.tck.suite.BackendTck;
import io.stillpoint.tck.suite.Feature;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/**
 * Runs the contracts and the backend's own tests on Cassandra. They share one class so that they
 * share one node.
 */
@Tag("CASS-1")
@Tag("properties")
@BackendFeatures({Feature.DURABLE, Feature.OVERLAPPING, Feature.NO_SNAPSHOTS})
@Tag("ci")
class CassandraContractTest extends BackendTck {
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
  class CommitFaults extends CommitFaultCases {}

  @Nested
  class Groups extends GroupCases {}

  @Nested
  class DirectWrites extends DirectWriteCases {}

  @Nested
  class Keyspace extends KeyspaceCases {}

  @Nested
  class Layout extends LayoutCases {}
}
