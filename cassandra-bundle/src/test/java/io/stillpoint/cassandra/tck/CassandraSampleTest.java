package io.stillpoint.cassandra.tck;

import io.stillpoint.fixtures.cassandra.CassandraTestServer;
import io.stillpoint.tck.harness.BackendSource;
import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.storage.CommitContract;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** The contracts that the default build runs on Cassandra. */
@Tag("sample")
class CassandraSampleTest implements BackendSource {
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
  class Commits extends CommitContract {}
}
