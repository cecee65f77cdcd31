package io.stillpoint.engine.table.swap;

import static io.stillpoint.engine.testing.Waits.LARGE_WORK_TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.engine.admin.SwapSummary;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.job.transfer.EntryLoader;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.format.entry.ItemEntry;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.protocol.model.StoredItem;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Interrupts the bulk copy between two checkpoints and resumes it on a new server. Neither server
 * has a snapshot service.
 */
@Tag("RT-5")
@Tag("ci")
class SwapResumeTest {
  private final AtomicLong loaded = new AtomicLong();
  private final Map<String, TestBackend> instances = new HashMap<>();
  private volatile long failAfter = Long.MAX_VALUE;
  private volatile int failingSpace = Spaces.ITEMS;
  private SwapServer server;

  @BeforeEach
  void start(@TempDir Path folder) {
    instances.put("local", TestBackend.inMemory());
    instances.put("left", TestBackend.inFile(folder.resolve("left.db")));
    instances.put(
        "right", TestBackend.inFile(folder.resolve("right.db")).around("load", this::load));
    server = new SwapServer(instances, (table, step) -> {});
  }

  /** Writes the entries even if it then fails, so that the target is ahead of the checkpoint. */
  private Object load(Object[] arguments, Supplier<Object> real) {
    Object result = real.get();
    if (arguments[1].equals(Spaces.ITEMS)) {
      loaded.addAndGet(((List<?>) arguments[2]).size());
    }
    if (arguments[1].equals(failingSpace) && loaded.get() >= failAfter) {
      throw new OutcomeUnknownException("interrupted by the test");
    }
    return result;
  }

  @AfterEach
  void stop() {
    server.close();
    instances.values().forEach(TestBackend::close);
  }

  private void swapWithInterruption(long after, Runnable meanwhile) {
    failAfter = after;
    server.swap("Music", "right");
    server.awaitProblem("Music", "interrupted by the test", LARGE_WORK_TIMEOUT);
    meanwhile.run();
    server.close();
    failAfter = Long.MAX_VALUE;
    server = new SwapServer(instances, (table, step) -> {});
    Deadline deadline = Deadline.after(LARGE_WORK_TIMEOUT);
    SwapSummary swap =
        server.swaps.await(SwapServer.ACCOUNT, "Music", status -> !deadline.hasPassed());
    assertEquals(SwapSummary.State.CUT_OVER, swap.state(), "[RT-5/resumes] " + swap);
  }

  /** The repeated pages overwrite items whose old index entries are on the target. */
  @Test
  void removesIndexEntriesOfItemsChangedBeforeResume() {
    server.createWithItems("Music");
    failingSpace = SwapServer.INDEX;
    swapWithInterruption(
        1, () -> IntStream.range(0, 7).forEach(i -> server.writeAll("Music", 4 * i)));
    server.assertCopiesEqual("Music", "right", "left");
  }

  @Test
  void resumesCopyFromCheckpoint() {
    assertRepeatsAtMost(60_000, 40_000);
  }

  @Test
  @Tag("slow")
  void repeatsAtMostFivePercentOfLargeCopy() {
    assertRepeatsAtMost(1_000_000, 50_000);
  }

  private void assertRepeatsAtMost(int items, int limit) {
    server.create("Music");
    LocatedTable table = server.copyOn("left", "Music");
    EntryLoader loader = new EntryLoader(server.context.data(table), Spaces.ITEMS, false);
    for (int i = 0; i < items; i++) {
      StoredItem item = StoredItem.of(Map.of("h", AttributeValue.s("h"), "r", AttributeValue.n(i)));
      EntryKey key = ItemEntry.key(table.definition().key(), item.attributes());
      loader.set(key, new Entry(key, WriteId.fresh(), item.entryValue(key)));
      if (i % 10_000 == 0) {
        loader.flush();
      }
    }
    loader.flush();
    swapWithInterruption(items * 8L / 10, () -> {});
    System.out.println("Repeated " + (loaded.get() - items) + " of " + items + " items");
    assertTrue(loaded.get() - items <= limit, "[RT-5/resumes] loaded " + loaded);
    assertEquals(items, server.status("Music").items());
  }
}
