package io.stillpoint.postgres.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.api.error.TableInUseException;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.postgres.LockWaits;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the inherited tests with a separate catalog database, where a creation takes three commits.
 */
@Tag("DROP-11")
@Tag("ci")
class SeparateOrphansTest extends OrphansTest {
  @Override
  TestLayout layout() {
    return TestLayout.SEPARATE;
  }

  /** A creation that started before the catalog was restored can be retried at any time. */
  @Test
  void creationDuringReclaimKeepsDataOrFails() throws Exception {
    StoredTable orphaned = createOrphaned("Lost");
    CompletableFuture<List<String>> reclaimed;
    CompletableFuture<StoredTable> created;
    try (Connection reader = TestServer.connect(fixture.database);
        Statement statement = reader.createStatement()) {
      reader.setAutoCommit(false);
      statement.execute(
          "LOCK TABLE " + TableFixture.relation(orphaned, Spaces.ITEMS) + " IN SHARE MODE");
      reclaimed =
          CompletableFuture.supplyAsync(() ->
              fixture
                  .storage()
                  .diagnostics()
                  .reclaim(relations(orphaned), TableFixture.defaultDeadline()));
      LockWaits.await(fixture.database, "relation", 1, reclaimed, "the drop waits for a reader");
      created = CompletableFuture.supplyAsync(() -> create(orphaned, orphaned.id(), "Lost"));
      LockWaits.await(
          fixture.catalog,
          "transactionid",
          1,
          reclaimed,
          "[DROP-11/id] a creation waits for a reclaim of the same table ID");
    }
    boolean dropped = !reclaimed.get(20, TimeUnit.SECONDS).isEmpty();
    try {
      assertItemCount(
          created.get(20, TimeUnit.SECONDS), 20, "[DROP-11/id] the created table keeps its data");
      assertEquals(false, dropped);
    } catch (ExecutionException e) {
      assertEquals(TableInUseException.class, e.getCause().getClass());
      assertEquals(true, dropped);
    }
  }
}
