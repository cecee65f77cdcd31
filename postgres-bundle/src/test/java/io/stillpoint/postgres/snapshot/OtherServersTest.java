package io.stillpoint.postgres.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.postgres.RunningInstance;
import io.stillpoint.support.drop.PollerState;
import io.stillpoint.support.drop.WakeReason;
import java.sql.Connection;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that servers on one database notify each other of work before their next idle poll. */
@Tag("ci")
class OtherServersTest {
  private final TableFixture fixture = new TableFixture(StepListener.NONE, TestLayout.SHARED);
  private final DropFixture drops = new DropFixture(fixture);

  @AfterEach
  void close() {
    fixture.close();
  }

  private static PollerState poller(RunningInstance server) {
    return server.instance.poller().state();
  }

  private static void await(BooleanSupplier condition, String message) {
    Deadline deadline = TableFixture.defaultDeadline();
    while (!condition.getAsBoolean()) {
      if (deadline.hasPassed()) {
        throw new AssertionError(message);
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
    }
  }

  /** The server that received the delete stops before the reader finishes. */
  @Test
  @Tag("DROP-8")
  void otherServerCompletesDeferredDrop() throws Exception {
    StoredTable table = fixture.create("Held");
    try (RunningInstance other = fixture.startAnotherServer()) {
      // Wait for the startup pass, which would find the table without a notification.
      await(() -> poller(other).passes() > 0, "the poller has run its startup pass");
      try (Connection reader =
          drops.lockRelation(TableFixture.relation(table, 0), "ACCESS SHARE")) {
        assertEquals(TableState.DELETING, drops.delete(table).orElseThrow().state());
        await(
            () -> poller(other).deferred().stream().anyMatch(d -> d.table().equals(table.id())),
            "[DROP-8/reported] a server learns of the drops that another has deferred");
        fixture.stop();
        reader.rollback();
      }
      await(
          () ->
              other
                  .instance
                  .storage()
                  .describe(table.id(), TableFixture.defaultDeadline())
                  .isEmpty(),
          "[DROP-8/dropped-by-another] the other server drops the table once the reader "
              + "finishes");
    }
  }

  @Test
  @Tag("COORD-5")
  void notifiesOtherServersOfNewJob() {
    try (RunningInstance other = fixture.startAnotherServer()) {
      fixture
          .coordination()
          .jobs()
          .add("a", "queue", Bytes.EMPTY, Duration.ZERO, TableFixture.defaultDeadline());
      await(
          () -> poller(other).wakes().containsKey(WakeReason.OTHER_SERVER),
          "[COORD-5/reported] a server learns that another has added a job");
    }
  }
}
