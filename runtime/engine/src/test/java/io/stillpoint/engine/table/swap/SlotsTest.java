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
import io.stillpoint.engine.backend.JobBudget;
import io.stillpoint.engine.table.backfill.BackfillJobs;
import io.stillpoint.engine.testing.TestBackend;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests swaps and backfills on instances that have one slot each. */
@Tag("SNAP-8")
@Tag("ci")
class SlotsTest {
  private final Map<String, TestBackend> instances =
      Map.of(
          "local", TestBackend.inMemory(),
          "left", TestBackend.inMemory(),
          "right", TestBackend.inMemory());
  private volatile Consumer<SwapStep> onStep = step -> {};
  private final SwapServer server = new SwapServer(instances, (table, step) -> onStep.accept(step));
  private final JobBudget budget = server.backends.budget();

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

  private JobBudget.Claim hold(String instance) {
    JobBudget.Claim slot = budget.claim(JobBudget.Category.TRANSFER, () -> "test");
    await("a slot is free", () -> slot.tryAcquire(instance));
    return slot;
  }

  @Test
  void swapsInOppositeDirectionsWaitAndThenFinish() {
    server.createWithItems("Books");
    server.swap("Books", "right");
    server.awaitSettled("Books");
    server.finish("Books");
    List<JobBudget.Claim> held = List.of(hold("left"), hold("right"));
    server.swap("Music", "right");
    server.swap("Books", "left");
    server.awaitProblem("Music", "Waiting for a slot of 'right'");
    server.awaitProblem("Books", "Waiting for a slot of 'left'");
    assertEquals(List.of("swap of Music"), budget.waiters("right"));
    assertNull(server.copyOn("left", "Music").swap(), "capture has not started");
    held.forEach(JobBudget.Claim::close);
    assertEquals(Optional.empty(), server.awaitSettled("Music").problem());
    server.awaitSettled("Books");
    assertEquals("right left", server.servedBy("Music") + " " + server.servedBy("Books"));
    assertEquals(List.of(), budget.holders("right"));
  }

  /** Other tables of its group may have moved already, and transactions fail until it follows. */
  @Test
  void retriesFailedCutoverWithoutSlot() {
    onStep =
        step -> {
          if (step == SwapStep.PAUSED && budget.holders("right").isEmpty()) {
            hold("right");
            throw new TransientException("The connection was lost.");
          }
        };
    server.swap("Music", "right");
    server.awaitState("Music", "CUT_OVER");
    assertEquals(List.of("test"), budget.holders("right"));
  }

  @Test
  void abortsWaitingSwapWithoutSlot() {
    hold("right");
    server.swap("Music", "right");
    server.awaitProblem("Music", "Waiting for a slot");
    server.swaps.abort(SwapServer.ACCOUNT, List.of("Music"));
    server.awaitState("Music", "ENDED");
    assertEquals(List.of(), budget.waiters("right"));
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
        () ->
            server
                .deployment
                .get(BackfillJobs.class)
                .unfinished()
                .toString()
                .contains("Waiting for a slot"));
    assertEquals(List.of("open snapshot"), budget.holders("left"));
    assertEquals(List.of("backfill of Music"), budget.waiters("left"));
    snapshot.close();
    await(
        "the index is active",
        () -> !server.client.ok("DescribeTable", "{'TableName':'Music'}").contains("CREATING"));
    hold("left");
  }

  @Test
  void grantsSlotsInOrderOfFirstAttempt() {
    JobBudget.Claim holder = hold("left");
    JobBudget.Claim first = budget.claim(JobBudget.Category.TRANSFER, () -> "first");
    assertFalse(first.tryAcquire("left"));
    holder.close();
    assertFalse(holder.tryAcquire("left"));
    assertTrue(first.tryAcquire("left"));
    assertTrue(first.tryAcquire("right"));
    assertTrue(holder.tryAcquire("left"), "a job holds only one slot");
  }
}
