package io.stillpoint.postgres.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.postgres.Started;
import io.stillpoint.support.drop.PollerState;
import io.stillpoint.support.drop.WakeReason;
import java.sql.Connection;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the servers of one database tell each other, long before they would look by themselves. */
class OtherServersTest {
  private final Cities cities = new Cities(StepListener.NONE, TestLayout.SHARED);
  private final Deletes deletes = new Deletes(cities);

  @AfterEach
  void close() {
    cities.close();
  }

  private static PollerState poller(Started server) {
    return server.instance.poller().state();
  }

  private static void await(BooleanSupplier isSo, String promise) {
    Deadline deadline = Cities.soon();
    while (!isSo.getAsBoolean()) {
      if (deadline.hasPassed()) {
        throw new AssertionError(promise);
      }
      Thread.onSpinWait();
    }
  }

  /** The server that was asked for the delete is gone when the reader lets go. */
  @Test
  @Tag("DROP-8")
  void aTableThatOneCannotDropIsDroppedByAnother() throws Exception {
    StoredTable table = cities.create("Held");
    try (Started other = cities.another()) {
      // Its first look would find the table by itself.
      await(() -> poller(other).passes() > 0, "a server looks when it has started");
      try (Connection reader = deletes.holding(Cities.relation(table, 0), "ACCESS SHARE")) {
        assertEquals(TableState.DELETING, deletes.delete(table).orElseThrow().state());
        await(
            () -> poller(other).deferred().stream().anyMatch(d -> d.table().equals(table.id())),
            "[DROP-8/told] a server learns of the drops that another has deferred");
        cities.stop();
        reader.rollback();
      }
      await(
          () -> other.instance.storage().describe(table.id(), Cities.soon()).isEmpty(),
          "[DROP-8/dropped-by-another] it is dropped soon after it is let go");
    }
  }

  @Test
  @Tag("COORD-5")
  void aJobIsToldToTheOthers() {
    try (Started other = cities.another()) {
      cities.coordination().jobs().add("a", "queue", Bytes.EMPTY, Duration.ZERO, Cities.soon());
      await(
          () -> poller(other).wakes().containsKey(WakeReason.OTHER_SERVER),
          "[COORD-5/told] a server learns that another has added a job");
    }
  }
}
