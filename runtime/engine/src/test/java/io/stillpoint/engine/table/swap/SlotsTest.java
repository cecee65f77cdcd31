package io.stillpoint.engine.table.swap;

import static io.stillpoint.engine.testing.Waits.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.backend.Slots;
import io.stillpoint.engine.testing.TestBackend;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests swaps and backfills on instances that have one slot each. */
@Tag("SNAP-8")
class SlotsTest {
  private final Map<String, TestBackend> instances =
      Map.of(
          "local", TestBackend.inMemory(),
          "left", TestBackend.inMemory(),
          "right", TestBackend.inMemory());
  private volatile Consumer<SwapStep> onStep = step -> {};
  private final SwapServer server = new SwapServer(instances, (table, step) -> onStep.accept(step));
  private final Slots slots = server.backends.slots();

  @BeforeEach
  void start() {
    server.setProperty("left", BackendProperties.SLOTS, 1);
    server.setProperty("right", BackendProperties.SLOTS, 1);
    server.createWithItems("Music");
  }

  @AfterEach
  void stop() {
    server.close();
    instances.values().forEach(TestBackend::close);
  }

  private Slots.Slot hold(String instance) {
    Slots.Slot slot = slots.forJob(() -> "test");
    await("a slot is free", () -> slot.tryAcquire(instance));
    return slot;
  }

  @Test
  void swapsInOppositeDirectionsWaitAndThenFinish() {
    server.createWithItems("Books");
    server.swap("Books", "right");
    server.awaitSettled("Books");
    server.finish("Books");
    List<Slots.Slot> held = List.of(hold("left"), hold("right"));
    server.swap("Music", "right");
    server.swap("Books", "left");
    server.awaitProblem("Music", "Waiting for a slot of 'right'");
    server.awaitProblem("Books", "Waiting for a slot of 'left'");
    assertEquals(List.of("swap of Music"), slots.waiters("right"));
    assertNull(server.copyOn("left", "Music").swap(), "capture has not started");
    held.forEach(Slots.Slot::close);
    assertEquals("", server.awaitSettled("Music").problem());
    server.awaitSettled("Books");
    assertEquals("right left", server.servedBy("Music") + " " + server.servedBy("Books"));
    assertEquals(List.of(), slots.holders("right"));
  }

  /** Other tables of its group may have moved already, and transactions fail until it follows. */
  @Test
  void retriesFailedCutoverWithoutSlot() {
    onStep =
        step -> {
          if (step == SwapStep.PAUSED && slots.holders("right").isEmpty()) {
            hold("right");
            throw new TransientException("The connection was lost.");
          }
        };
    server.swap("Music", "right");
    server.awaitState("Music", "CUT_OVER");
    assertEquals(List.of("test"), slots.holders("right"));
  }

  @Test
  void abortsWaitingSwapWithoutSlot() {
    hold("right");
    server.swap("Music", "right");
    server.awaitProblem("Music", "Waiting for a slot");
    server.swaps.abort(SwapServer.ACCOUNT, List.of("Music"));
    server.awaitState("Music", "ENDED");
    assertEquals(List.of(), slots.waiters("right"));
  }

  @Test
  @Tag("LITE-3")
  void backfillWaitsForSnapshotOfSharedPool() {
    Deadline deadline = Deadline.after(SwapServer.TIMEOUT);
    TableSnapshot snapshot =
        instances.get("left").snapshots().openTableSnapshot(SwapServer.ACCOUNT, "Music", deadline);
    server.client.ok(
        "UpdateTable",
        "{'TableName':'Music','AttributeDefinitions':[{'AttributeName':'v','AttributeType':'S'}],"
            + "'GlobalSecondaryIndexUpdates':[{'Create':{'IndexName':'byV','KeySchema':"
            + "[{'AttributeName':'v','KeyType':'HASH'}],'Projection':{'ProjectionType':'ALL'}}}]}");
    await(
        "the backfill says why it waits",
        () -> server.control.backfills().unfinished().toString().contains("Waiting for a slot"));
    assertEquals(List.of("open snapshot"), slots.holders("left"));
    assertEquals(List.of("backfill of Music"), slots.waiters("left"));
    snapshot.close();
    await(
        "the index is active",
        () -> !server.client.ok("DescribeTable", "{'TableName':'Music'}").contains("CREATING"));
    hold("left");
  }

  @Test
  void grantsSlotsInOrderOfFirstAttempt() {
    Slots.Slot holder = hold("left");
    Slots.Slot first = slots.forJob(() -> "first");
    assertFalse(first.tryAcquire("left"));
    holder.close();
    assertFalse(holder.tryAcquire("left"));
    assertTrue(first.tryAcquire("left"));
    assertTrue(first.tryAcquire("right"));
    assertTrue(holder.tryAcquire("left"), "a job holds only one slot");
  }
}
