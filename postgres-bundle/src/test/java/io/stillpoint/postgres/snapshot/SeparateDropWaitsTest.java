package io.stillpoint.postgres.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableState;
import java.sql.Connection;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the inherited tests with a separate catalog database. */
@Tag("layouts")
class SeparateDropWaitsTest extends DropWaitsTest {
  @Override
  TestLayout layout() {
    return TestLayout.SEPARATE;
  }

  /**
   * In this layout the lock wait follows the catalog commit, so a canceled delete still completes.
   */
  @Test
  @Tag("DROP-10")
  @Override
  void canceledDeleteIsAllOrNothing() throws Exception {
    StoredTable table = fixture.create("Cities");
    fixture.load(table, 0, 20, 10);
    try (Connection holder = drops.lockRelation(TableFixture.relation(table, 0), "ROW EXCLUSIVE")) {
      assertEquals(
          Optional.of(TableState.DELETING),
          fixture
              .storage()
              .delete(table.id(), Deadline.after(Duration.ofMillis(300)))
              .map(StoredTable::state),
          "[DROP-10/begun] a delete canceled after its catalog commit reports DELETING");
      holder.rollback();
    }
    drops.awaitDeleted(
        table.id(), Duration.ofSeconds(5), "[DROP-10/completes] a delete that has begun completes");
    drops.assertNothingLeft();
  }
}
