package io.stillpoint.engine.table.swap;

import static io.stillpoint.engine.testing.Waits.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.engine.catalog.index.ExpiryIndex;
import io.stillpoint.engine.testing.SlowBackend;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.format.entry.ItemEntry;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.key.KeyCodec;
import io.stillpoint.format.table.KeySchema;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
  private static final int EXPIRY_INDEX = SwapServer.INDEX + 1;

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
    assertEquals(Optional.empty(), server.awaitState("Music", "CUT_OVER").problem());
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
    Instant expiry = server.clock.instant().minusSeconds(10);
    IntStream.range(0, ITEMS).forEach(key -> putExpiring(key, expiry));
    source.capacity = 1;
    enableTtl();
    await("all items have expired", this::isTableEmpty);
  }

  /** Between two reads of the shard that has items, the sweep reads all the empty ones. */
  @Test
  @Tag("DDB-6")
  void keepsExpiryReadsSmallWhileOtherShardsAreEmpty() {
    server.create("Music");
    enableTtl();
    await(
        "the backfill is complete",
        () -> server.client.ok("DescribeTimeToLive", "{'TableName':'Music'}").contains("ENABLED"));
    Duration lifetime = Duration.ofMinutes(10);
    Instant expiry = server.clock.instant().plus(lifetime);
    keysOfOneShard().limit(20).forEach(key -> putExpiring(key, expiry));
    source.capacity = 1;

    server.clock.advance(lifetime);
    server.clock.advanceUntil("all items have expired", this::isTableEmpty);

    List<Integer> failedLimits =
        source.failedRanges.stream()
            .filter(request -> request.space() == EXPIRY_INDEX)
            .map(RangeRequest::maxEntries)
            .toList();
    assertEquals(List.of(25, 6), failedLimits, "each timeout should be followed by smaller reads");
  }

  private IntStream keysOfOneShard() {
    KeySchema schema = server.copyOn("left", "Music").definition().key();
    return IntStream.iterate(0, key -> key + 1)
        .filter(key -> {
          Map<String, AttributeValue> attributes =
              Map.of(
                  "h", new AttributeValue.S("h"),
                  "r", new AttributeValue.N(BigDecimal.valueOf(key)));
          Bytes digest = KeyCodec.digest(ItemEntry.key(schema, attributes));
          return digest.at(0) % ExpiryIndex.SHARDS == 0;
        });
  }

  private void putExpiring(int key, Instant expiry) {
    server.client.ok(
        "PutItem",
        "{'TableName':'Music','Item':{'h':{'S':'h'},'r':{'N':'%d'},'t':{'N':'%d'}}}"
            .formatted(key, expiry.getEpochSecond()));
  }

  private void enableTtl() {
    server.client.ok(
        "UpdateTimeToLive",
        "{'TableName':'Music','TimeToLiveSpecification':{'AttributeName':'t','Enabled':true}}");
  }

  private boolean isTableEmpty() {
    return server.client.ok("Scan", "{'TableName':'Music','Limit':1}").contains("'Count':0");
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
    Set<Long> revisions = new HashSet<>();
    await(
        "the job is retried twice",
        () -> {
          String problem = server.status("Music").problem().orElse("");
          assertTrue(problem.contains(SlowBackend.TIMEOUT), problem);
          revisions.add(server.stored("right", "Music").revision());
          return revisions.size() > 2;
        });
    target.capacity = Integer.MAX_VALUE;
    assertEquals(Optional.empty(), server.awaitState("Music", "CUT_OVER").problem());
  }
}
