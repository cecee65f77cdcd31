package io.stillpoint.backup;

import static io.stillpoint.engine.testing.Waits.await;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.cassandra.CassandraInstance;
import io.stillpoint.cassandra.CassandraInstances;
import io.stillpoint.cassandra.cql.Interceptor;
import io.stillpoint.engine.table.lifecycle.TestEngine;
import io.stillpoint.fixtures.cassandra.CassandraTestServer;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Backs up a table on Cassandra, which has no snapshots. */
@Tag("BKP-11")
@Tag("backends")
class CassandraBackupTest extends BackupFixture {
  @Test
  void balancesDuringTransfers() {
    String keyspace = CassandraTestServer.newKeyspace();
    try (CassandraInstance cassandra =
        CassandraInstances.open(
            CassandraInstances.settings(CassandraTestServer.config("far", keyspace)),
            Interceptor.NONE)) {
      Map<String, Object> properties = TestEngine.properties("far");
      properties.put(BackendProperties.SCAN_ORDER, "TOKEN");
      server.engine.backends.services().addStorage(cassandra.storage(), properties);
      await("the instance serves", () -> server.engine.backends.isServing("far"));
      server.createTable("Far", 200, 1);
      new Transfers(server, "Far", 20).assertBackupBalances(20);
    } finally {
      CassandraTestServer.releaseKeyspace(keyspace);
    }
  }
}
