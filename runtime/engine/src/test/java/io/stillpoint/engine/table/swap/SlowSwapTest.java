package io.stillpoint.engine.table.swap;

import static io.stillpoint.engine.testing.Waits.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.engine.testing.SlowBackend;
import io.stillpoint.engine.testing.TestBackend;
import java.time.Duration;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that swaps, backfills and TTL deletions complete on backends that take small batches. */
@Tag("ci")
class SlowSwapTest {
  private static final int ITEMS = 40;
  private static final int CAPACITY = 10;

  private final SlowBackend source = new SlowBackend();
  private final SlowBackend target = new SlowBackend();
  private volatile Duration alterTime = Duration.ZERO;
  private final Map<String, TestBackend> instances =
      Map.of(
          "local", TestBackend.inMemory(),
          "left", source.wrap(TestBackend.inMemory()),
          "right", target.wrap(TestBackend.inMemory()).before("alter", deadline -> delayAlter()));
  private volatile BiConsumer<String, SwapStep> onStep = (table, step) -> {};
  private final SwapServer server =
      new SwapServer(instances, (table, step) -> onStep.accept(table, step));

  private void delayAlter() {
    await("the slow call has ended", Deadline.after(alterTime)::hasPassed);
  }

  @AfterEach
  void stop() {
    server.close();
    instances.values().forEach(TestBackend::close);
  }

  private void putItems(String value) {
    IntStream.range(0, ITEMS).forEach(key -> server.put("Music", key, value + key));
  }

  @Test
  @Tag("RT-5")
  void copiesCatchesUpVerifiesAndCleansUp() {
    server.create("Music");
    putItems("first");
    target.capacity = CAPACITY;
    onStep =
        (table, step) -> {
          if (step == SwapStep.LOADED) {
            putItems("second");
          }
        };
    server.swap("Music", "right");
    assertEquals("", server.awaitState("Music", "CUT_OVER").problem());
    target.capacity = Integer.MAX_VALUE;
    server.assertCopiesEqual("Music", "right", "left");

    putItems("third");
    target.capacity = CAPACITY;
    server.finish("Music");
    assertEquals(Map.of(), server.dump("right", "Music", Spaces.DIRTY));
  }

  /** The target takes longer for its part of the cutover than the longest pause budget allows. */
  @Test
  @Tag("RT-5")
  @Tag("slow")
  void cutsOverIdleTableHoweverSlowTheTargetIs() {
    server.create("Music");
    putItems("first");
    alterTime = Duration.ofMillis(1700);
    server.swap("Music", "right");
    server.awaitState("Music", "CUT_OVER");
    server.assertCopiesEqual("Music", "right", "left");
  }

  @Test
  @Tag("DDB-6")
  void backfillsExpiryIndexAndDeletesItems() {
    server.create("Music");
    IntStream.range(0, ITEMS)
        .forEach(
            key ->
                server.client.ok(
                    "PutItem",
                    "{'TableName':'Music','Item':{'h':{'S':'h'},'r':{'N':'%d'},'t':{'N':'%d'}}}"
                        .formatted(key, System.currentTimeMillis() / 1000 - 10)));
    source.capacity = 1;
    server.client.ok(
        "UpdateTimeToLive",
        "{'TableName':'Music','TimeToLiveSpecification':{'AttributeName':'t','Enabled':true}}");
    await(
        "all items have expired",
        () -> server.client.ok("Scan", "{'TableName':'Music','Limit':1}").contains("'Count':0"));
  }

  @Test
  @Tag("RT-5")
  @Tag("slow")
  void reportsLastErrorUntilSwapMovesAgain() {
    server.create("Music");
    putItems("first");
    target.capacity = 0;
    server.swap("Music", "right");
    server.awaitProblem("Music", SlowBackend.TIMEOUT);
    // The retry's first step succeeds, but it copies nothing.
    long failed = server.stored("right", "Music").revision();
    await(
        "the job is retried twice",
        () -> {
          String problem = server.status("Music").problem();
          assertTrue(problem.contains(SlowBackend.TIMEOUT), problem);
          return server.stored("right", "Music").revision() >= failed + 2;
        });
    target.capacity = Integer.MAX_VALUE;
    assertEquals("", server.awaitState("Music", "CUT_OVER").problem());
  }
}
