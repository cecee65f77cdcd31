package io.stillpoint.engine.dispatch;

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

/** What writes pay for ReturnItemCollectionMetrics where a collection is large. */
@Tag("DDB-2")
class CollectionSizesTest {
  private static final String PUT =
      "{'TableName':'one','Item':{'h':{'S':'a'},'r':{'N':'1'}},'ReturnItemCollectionMetrics':'SIZE'}";

  private final Sqlite sqlite = Sqlite.inMemory();
  private final FaultyStorage storage = new FaultyStorage(sqlite.storage(), true);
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
  void aSumThatDoesNotComeIsLeftOutAndNotAskedForAgainAtOnce() {
    List<Long> granted = new ArrayList<>();
    storage.beforeRange =
        (real, deadline) -> {
          granted.add(deadline.remainingNanos());
          throw new TransientException("planted: the collection is too large for the time left");
        };
    for (int write = 0; write < 3; write++) {
      assertEquals(
          "{'ItemCollectionMetrics':{'ItemCollectionKey':{'h':{'S':'a'}}}}",
          server.ok("PutItem", PUT));
    }
    assertEquals(1, granted.size(), "sums that three writes began");
    assertTrue(
        granted.get(0) <= TimeUnit.SECONDS.toNanos(1),
        "of the request's 5 s the sum was granted " + granted.get(0) + " ns");
  }

  @Test
  @Tag("DDB-4")
  void aBatchWritesAllItsTablesBeforeItAddsSizesUp() {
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
    assertEquals(List.of(2, 2, 2, 2), written, "tables written before each range over headers");
  }
}
