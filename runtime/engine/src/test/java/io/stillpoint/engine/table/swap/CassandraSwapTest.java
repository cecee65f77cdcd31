package io.stillpoint.engine.table.swap;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.cassandra.CassandraInstance;
import io.stillpoint.cassandra.CassandraInstances;
import io.stillpoint.cassandra.cql.Interceptor;
import io.stillpoint.engine.admin.SwapSummary;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.fixtures.cassandra.CassandraTestServer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Swaps an indexed table to Cassandra, back, and there and back again, with writes after each step.
 */
@Tag("RT-5")
@Tag("slow")
class CassandraSwapTest {
  private static final Set<SwapStep> WRITABLE =
      Set.of(
          SwapStep.CAPTURING,
          SwapStep.CREATED,
          SwapStep.LOADED,
          SwapStep.VERIFIED,
          SwapStep.REGISTERED);

  private final AtomicInteger nextKey = new AtomicInteger();
  private SwapServer server;

  @Test
  void keepsItemsIndexEntriesAndTokens() {
    String keyspace = CassandraTestServer.newKeyspace();
    try (CassandraInstance cassandra =
            CassandraInstances.open(
                CassandraInstances.settings(CassandraTestServer.config("token", keyspace)),
                Interceptor.NONE);
        TestBackend home = TestBackend.inMemory();
        TestBackend left = TestBackend.inMemory();
        SwapServer started =
            new SwapServer(
                Map.of(
                    "local",
                    home,
                    "left",
                    left,
                    "token",
                    left.decorate(unused -> cassandra.storage())),
                this::write)) {
      server = started;
      server.setProperty(
          "token",
          BackendProperties.PAUSE_BUDGET,
          cassandra.serviceProperties().get(BackendProperties.PAUSE_BUDGET));
      server.createWithItems("Music");
      for (List<String> move : List.of(List.of("left", "token"), List.of("token", "left"))) {
        server.swap("Music", move.get(1));
        assertServedBy(move.get(1));
        // Moving back reuses the old copy, so loads must supersede what clients wrote there.
        for (String instance : move) {
          server.swaps.back(SwapServer.ACCOUNT, List.of("Music"));
          assertServedBy(instance);
        }
        server.finish("Music");
      }
    } finally {
      CassandraTestServer.releaseKeyspace(keyspace);
    }
  }

  private void write(String table, SwapStep step) {
    if (WRITABLE.contains(step)) {
      server.writeAll(table, nextKey.getAndAdd(4));
    }
  }

  /** A swap cuts over only after it has compared every item, index entry and token. */
  private void assertServedBy(String instance) {
    SwapSummary swap = server.awaitSettled("Music");
    assertEquals(SwapSummary.State.CUT_OVER, swap.state(), swap::toString);
    assertEquals(instance, server.servedBy("Music"));
    for (int from = 0; from < nextKey.get(); from += 4) {
      server.assertWritten("Music", from);
    }
    assertEquals(SwapServer.ITEMS, server.dump(instance, "Music", SwapServer.INDEX).size());
  }
}
