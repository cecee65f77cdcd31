package io.stillpoint.engine.dynamodb.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.Projection;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that measuring a large item collection adds only bounded time to a write. */
@Tag("DDB-2")
class CollectionSizesTest {
  private static final String PUT =
      "{'TableName':'one','Item':{'h':{'S':'a'},'r':{'N':'1'}},'ReturnItemCollectionMetrics':'SIZE'}";

  private final Sqlite sqlite = Sqlite.inMemory();
  private final FaultyStorage storage = new FaultyStorage(sqlite.storage());
  private final Server server = new Server(storage);

  @BeforeEach
  void createTables() {
    for (String table : List.of("one", "two")) {
      server.create(
          table,
          true,
          Server.index(
              "byV",
              IndexDefinition.Kind.LOCAL,
              16,
              Server.s("h"),
              Server.n("v"),
              Projection.Type.ALL));
    }
    storage.commits.set(0);
  }

  @AfterEach
  void stop() {
    server.close();
    sqlite.close();
  }

  @Test
  void omitsFailedEstimateAndDoesNotRetryImmediately() {
    List<Long> timeouts = new ArrayList<>();
    storage.beforeRange =
        (real, deadline) -> {
          timeouts.add(deadline.remainingNanos());
          throw new TransientException("injected: measuring the collection timed out");
        };
    for (int write = 0; write < 3; write++) {
      assertEquals(
          "{'ItemCollectionMetrics':{'ItemCollectionKey':{'h':{'S':'a'}}}}",
          server.ok("PutItem", PUT));
    }
    assertEquals(1, timeouts.size(), "measurements started by three writes");
    assertTrue(
        timeouts.get(0) <= TimeUnit.SECONDS.toNanos(1),
        "the measurement's timeout was " + timeouts.get(0) + " ns");
  }

  @Test
  @Tag("DDB-4")
  void batchWritesAllTablesBeforeMeasuring() {
    List<Integer> written = new ArrayList<>();
    storage.beforeRange = (real, deadline) -> written.add(storage.commits.get());
    String put = "[{'PutRequest':{'Item':{'h':{'S':'a'},'r':{'N':'1'}}}}]";
    String metrics = "[{'ItemCollectionKey':{'h':{'S':'a'}},'SizeEstimateRangeGB':[0.0,1.0]}]";
    assertEquals(
        "{'UnprocessedItems':{},'ItemCollectionMetrics':{'one':"
            + metrics
            + ",'two':"
            + metrics
            + "}}",
        server.ok(
            "BatchWriteItem",
            "{'RequestItems':{'one':"
                + put
                + ",'two':"
                + put
                + "},'ReturnItemCollectionMetrics':'SIZE'}"));
    assertEquals(List.of(2, 2, 2, 2), written, "tables written before each range read");
  }
}
