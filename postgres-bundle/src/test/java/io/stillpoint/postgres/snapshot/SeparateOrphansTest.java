package io.stillpoint.postgres.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.api.error.TableInUseException;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.postgres.LockWaits;
import io.stillpoint.postgres.TestServer;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The same with the catalog in a database of its own, where a creation is three commits. */
@Tag("DROP-11")
class SeparateOrphansTest extends OrphansTest {
  @Override
  TestLayout layout() {
    return TestLayout.SEPARATE;
  }

  /** What a creation has begun before the catalog was restored may be tried again at any time. */
  @Test
  void aCreationThatIsTriedAgainMeanwhileIsWholeOrRefused() throws Exception {
    StoredTable lost = lost("Lost");
    CompletableFuture<List<String>> reclaimed;
    CompletableFuture<StoredTable> created;
    try (Connection reader = TestServer.connect(cities.database);
        Statement statement = reader.createStatement()) {
      reader.setAutoCommit(false);
      statement.execute("LOCK TABLE " + Cities.relation(lost, Spaces.ITEMS) + " IN SHARE MODE");
      reclaimed =
          CompletableFuture.supplyAsync(
              () -> cities.storage().diagnostics().reclaim(relations(lost), Cities.soon()));
      LockWaits.await(cities.database, "relation", 1, reclaimed, "the drop waits for a reader");
      created = CompletableFuture.supplyAsync(() -> create(lost, lost.id(), "Lost"));
      LockWaits.await(
          cities.catalog,
          "transactionid",
          1,
          reclaimed,
          "[DROP-11/id] a creation waits until it is known whether its relations stay");
    }
    boolean dropped = !reclaimed.get(20, TimeUnit.SECONDS).isEmpty();
    try {
      requireWhole(created.get(20, TimeUnit.SECONDS), 20, "[DROP-11/id] a table has its data");
      assertEquals(false, dropped);
    } catch (ExecutionException e) {
      assertEquals(TableInUseException.class, e.getCause().getClass());
      assertEquals(true, dropped);
    }
  }
}
