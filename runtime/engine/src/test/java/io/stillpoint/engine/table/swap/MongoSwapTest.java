package io.stillpoint.engine.table.swap;

import static io.stillpoint.engine.job.transfer.TableData.defaultDeadline;
import static io.stillpoint.engine.testing.Waits.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.error.SnapshotExpiredException;
import io.stillpoint.api.snapshot.EntryCursor;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.engine.admin.SwapSummary;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.fixtures.mongodb.ReplicaSet;
import io.stillpoint.mongodb.MongoInstance;
import io.stillpoint.mongodb.MongoInstances;
import io.stillpoint.mongodb.database.StepListener;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Swaps a table off a MongoDB whose snapshots expire before the copy ends. */
@Tag("RT-5")
@Tag("slow")
class MongoSwapTest {
  private final AtomicBoolean outlasted = new AtomicBoolean();
  private final AtomicInteger targetsCreated = new AtomicInteger();
  private SwapServer server;

  @Test
  void finishesAlthoughCopyOutlastsSnapshotWindow() {
    try (ReplicaSet replicas =
            new ReplicaSet(1, "--setParameter=minSnapshotHistoryWindowInSeconds=2");
        MongoInstance mongo =
            MongoInstances.open(
                MongoInstances.settings(
                    List.of("instance=left", "uri=" + replicas.uri(), "database=swap")),
                StepListener.NONE);
        TestBackend home = TestBackend.inMemory();
        TestBackend right = TestBackend.inMemory();
        SwapServer started =
            new SwapServer(
                Map.of(
                    "local",
                    home,
                    "left",
                    home.decorate(unused -> mongo.storage()),
                    "right",
                    right),
                (table, step) -> onStep(mongo, step),
                SwapServer.TIMEOUT)) {
      server = started;
      server.createWithItems("Music");
      server.swap("Music", "right");
      SwapSummary swap = server.awaitSettled("Music");
      assertEquals(SwapSummary.State.CUT_OVER, swap.state(), swap::toString);
      assertTrue(outlasted.get(), "a snapshot expired during the copy");
      assertEquals(1, targetsCreated.get(), "the copy did not start again");
      server.assertCopiesEqual("Music", "right", "left");
      server.finish("Music");
    }
  }

  /** Stalls the copy after its first pages, and writes until a snapshot opened then has expired. */
  private synchronized void onStep(MongoInstance mongo, SwapStep step) {
    if (step == SwapStep.CREATED) {
      targetsCreated.incrementAndGet();
    } else if (step == SwapStep.LOADING && !outlasted.get()) {
      try (TableSnapshot snapshot =
          mongo.snapshots().openTableSnapshot(SwapServer.ACCOUNT, "Music", defaultDeadline())) {
        await(
            "the snapshot has expired",
            () -> {
              server.put("Music", 1, "meanwhile");
              try (EntryCursor tokens = snapshot.entries(Spaces.TOKENS)) {
                return tokens.next() != null;
              }
            });
      } catch (SnapshotExpiredException e) {
        outlasted.set(true);
      }
    }
  }
}
