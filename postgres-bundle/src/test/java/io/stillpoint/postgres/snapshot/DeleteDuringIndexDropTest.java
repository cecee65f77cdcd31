package io.stillpoint.postgres.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.postgres.FaultProxy;
import io.stillpoint.postgres.FaultProxy.Fault;
import java.sql.Connection;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests deleting a table while the poller is dropping one of its former indexes. */
@Tag("ci")
class DeleteDuringIndexDropTest {
  private final FaultProxy proxy = new FaultProxy();
  private final TableFixture fixture =
      new TableFixture(StepListener.NONE, TestLayout.SHARED, proxy.port());
  private final DropFixture drops = new DropFixture(fixture);

  @AfterEach
  void close() {
    proxy.disarm();
    fixture.close();
    proxy.close();
  }

  @Test
  @Tag("DROP-3")
  void keepsCatalogRowUntilItemsAreDropped() throws Exception {
    StoredTable table = fixture.create("Cities");
    // Pause the poller after it has found nothing more to drop, just before it checks for DELETING.
    proxy.arm(Bytes.utf8("SELECT FROM tables WHERE id = ").array(), 1, 1, Fault.HOLD);
    fixture
        .storage()
        .alter(
            table.id(),
            table.revision(),
            table.document(),
            Spaces.FIXED,
            TableFixture.defaultDeadline());
    Deadline deadline = TableFixture.defaultDeadline();
    while (!proxy.hasFired() && !deadline.hasPassed()) {
      Thread.onSpinWait();
    }
    try (Connection reader =
        drops.lockRelation(TableFixture.relation(table, Spaces.ITEMS), "ACCESS SHARE")) {
      assertEquals(TableState.DELETING, drops.delete(table).orElseThrow().state());
      long passes = fixture.pollerState().passes();
      assertTrue(proxy.disarm(), "the poller was paused");
      drops.awaitPoller(state -> state.passes() > passes, "the poller finishes its pass");
      assertEquals(
          Optional.of(TableState.DELETING),
          fixture
              .storage()
              .describe(table.id(), TableFixture.defaultDeadline())
              .map(StoredTable::state),
          "[DROP-3/deleting] a table stays DELETING while its items exist");
      reader.rollback();
      drops.awaitDeleted(
          table.id(),
          Duration.ofSeconds(5),
          "[DROP-3/gone] the table is removed with its last relation");
      drops.assertNothingLeft();
    }
  }
}
