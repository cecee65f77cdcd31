package io.stillpoint.postgres.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.postgres.Wire;
import io.stillpoint.postgres.Wire.Fault;
import java.sql.Connection;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A table that is deleted while the poller drops one of its former indexes. */
class DeleteMeetsPollerTest {
  private final Wire wire = new Wire();
  private final Cities cities = new Cities(StepListener.NONE, TestLayout.SHARED, wire.port());
  private final Deletes deletes = new Deletes(cities);

  @AfterEach
  void close() {
    wire.disarm();
    cities.close();
    wire.close();
  }

  @Test
  @Tag("DROP-3")
  void itsRowStaysWhileItsItemsAreThere() throws Exception {
    StoredTable table = cities.create("Cities");
    // The poller has found nothing more to drop by then, and asks whether the table is deleted.
    wire.arm(Bytes.utf8("SELECT FROM tables WHERE id = ").array(), 1, 1, Fault.HOLD);
    cities
        .storage()
        .alter(table.id(), table.revision(), table.document(), Spaces.FIXED, Cities.soon());
    Deadline deadline = Cities.soon();
    while (!wire.hasFired() && !deadline.hasPassed()) {
      Thread.onSpinWait();
    }
    try (Connection reader =
        deletes.holding(Cities.relation(table, Spaces.ITEMS), "ACCESS SHARE")) {
      assertEquals(TableState.DELETING, deletes.delete(table).orElseThrow().state());
      long passes = cities.poller().passes();
      assertTrue(wire.disarm(), "the poller was held");
      deletes.awaitPoller(state -> state.passes() > passes, "the poller goes on");
      assertEquals(
          Optional.of(TableState.DELETING),
          cities.storage().describe(table.id(), Cities.soon()).map(StoredTable::state),
          "[DROP-3/deleting] a table is DELETING for as long as its items are there");
      reader.rollback();
      deletes.awaitGone(
          table.id(), Duration.ofSeconds(5), "[DROP-3/gone] and goes with the last of them");
      deletes.requireNothingLeft();
    }
  }
}
