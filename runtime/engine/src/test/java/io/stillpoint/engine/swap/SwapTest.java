package io.stillpoint.engine.swap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.Job;
import io.stillpoint.api.coordination.JobQueue;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.ExportRequest;
import io.stillpoint.engine.admin.ExportSummary;
import io.stillpoint.engine.admin.OrphanSummary;
import io.stillpoint.engine.admin.SwapPlan;
import io.stillpoint.engine.admin.SwapSummary;
import io.stillpoint.engine.admin.impl.SnapshotAdmin;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.SwapRecord;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableSwap;
import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests swaps between two SQLite files, checking operator status, client results and stored data.
 */
@Tag("RT-5")
class SwapTest {

  @TempDir Path folder;

  private final Map<String, TestBackend> instances = new LinkedHashMap<>();
  private volatile BiConsumer<String, SwapStep> onStep = (table, step) -> {};
  private SwapServer server;

  @BeforeEach
  void start() {
    instances.put("local", TestBackend.inMemory());
    instances.put("left", TestBackend.inFile(folder.resolve("left.db")));
    instances.put("right", TestBackend.inFile(folder.resolve("right.db")));
    instances.put("volatile", TestBackend.inMemory());
    server = open();
  }

  private SwapServer open() {
    return new SwapServer(instances, (table, step) -> onStep.accept(table, step));
  }

  @AfterEach
  void stop() {
    onStep = (table, step) -> {};
    server.close();
    instances.values().forEach(TestBackend::close);
  }

  private void swap(String table) {
    server.swaps.begin(SwapServer.ACCOUNT, List.of(table), "right", false);
  }

  /** Returns the factor by which to scale time limits for the system load; 1 when idle. */
  private static double loadFactor() {
    OperatingSystemMXBean system = ManagementFactory.getOperatingSystemMXBean();
    return Math.max(1, system.getSystemLoadAverage() / system.getAvailableProcessors());
  }

  private SwapSummary awaitSettled() {
    SwapServer.await(
        "the swap has settled",
        () -> List.of("CUT_OVER", "ENDED").contains(server.status("Music").state()));
    return server.status("Music");
  }

  /** Runs an action the first time that the table's swap completes a step. */
  private void runOnceAt(SwapStep at, String table, Runnable action) {
    AtomicBoolean done = new AtomicBoolean();
    onStep =
        (name, step) -> {
          if (step == at && name.equals(table) && done.compareAndSet(false, true)) {
            action.run();
          }
        };
  }

  @Test
  void movesItemsIndexesAndTokensAndBack() {
    server.createWithItems("Music");
    server.writeAll("Music", 20);
    runOnceAt(SwapStep.LOADED, "Music", () -> server.writeAll("Music", 10));
    SwapSummary started =
        server.swaps.begin(SwapServer.ACCOUNT, List.of("Music"), "right", false).get(0);
    assertEquals("MOVING", started.state());
    SwapSummary summary = server.awaitState("Music", "CUT_OVER");
    assertEquals("right", summary.servingInstance());
    assertEquals("left", summary.otherInstance());
    assertTrue(summary.pauseMillis() <= 250 * loadFactor(), "[RT-5/pause] " + summary);
    assertEquals("right", server.servedBy("Music"));
    server.assertCopiesEqual("Music", "right", "left");
    server.assertWritten("Music", 10);
    assertEquals(
        "{}",
        server.client.ok(
            "TransactWriteItems",
            "{'ClientRequestToken':'t10','TransactItems':[{'Put':"
                + SwapServer.putRequest("Music", 12, "transacted")
                + "}]}"),
        "[RT-5/token] a repeated request is recognized");

    server.writeAll("Music", 50);
    runOnceAt(SwapStep.VERIFIED, "Music", () -> server.writeAll("Music", 100));
    server.swaps.back(SwapServer.ACCOUNT, List.of("Music"));
    SwapServer.await("the table is back", () -> server.status("Music").cutovers() == 2);
    assertEquals("left", server.servedBy("Music"));
    server.assertCopiesEqual("Music", "left", "right");
    server.assertWritten("Music", 10);
    server.assertWritten("Music", 50);
    server.assertWritten("Music", 100);

    server.swaps.finish(SwapServer.ACCOUNT, List.of("Music"));
    server.awaitState("Music", "ENDED");
    assertNull(server.stored("right", "Music"), "the old copy is deleted");
    assertEquals(Map.of(), server.dump("left", "Music", Spaces.DIRTY));
    server.put("Music", 1, "after");
    assertEquals(Map.of(), server.dump("left", "Music", Spaces.DIRTY), "capture has stopped");
    assertEquals("left", server.servedBy("Music"));
  }

  /** On PostgreSQL, a running pg_dump defers the drop of the old copies in this way. */
  @Test
  void deferredDropsDoNotBlockOtherSwaps() {
    Set<TableId> inUse = ConcurrentHashMap.newKeySet();
    Set<TableId> polled = ConcurrentHashMap.newKeySet();
    server.close();
    instances.computeIfPresent(
        "left", (name, left) -> left.decorate(real -> withDeferredDrops(real, inUse, polled)));
    server = open();
    List<String> many = IntStream.rangeClosed(1, 8).mapToObj(i -> "Song" + i).toList();
    many.forEach(server::create);
    server.create("Music");
    server.swaps.begin(SwapServer.ACCOUNT, many, "right", false);
    many.forEach(table -> server.awaitState(table, "CUT_OVER"));
    many.forEach(table -> inUse.add(server.stored("left", table).id()));
    server.swaps.finish(SwapServer.ACCOUNT, many);
    SwapServer.await("all swaps wait for their deferred drops", () -> polled.equals(inUse));
    swap("Music");
    server.awaitState("Music", "CUT_OVER");
    inUse.clear();
    many.forEach(table -> server.awaitState(table, "ENDED"));
  }

  /** Wraps a backend so that the tables in {@code inUse} stay DELETING. */
  private static StorageEngine withDeferredDrops(
      StorageEngine real, Set<TableId> inUse, Set<TableId> polled) {
    return (StorageEngine)
        Proxy.newProxyInstance(
            StorageEngine.class.getClassLoader(),
            new Class<?>[] {StorageEngine.class},
            (proxy, called, arguments) -> {
              if (called.getName().equals("describe") && inUse.contains(arguments[0])) {
                TableId table = (TableId) arguments[0];
                polled.add(table);
                return real.describe(table, (Deadline) arguments[1])
                    .map(stored -> stored.deleting(stored.revision()));
              }
              try {
                return called.invoke(real, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  @Test
  void preservesWritesAfterEveryStep() {
    List<SwapStep> steps =
        List.of(
            SwapStep.CAPTURING,
            SwapStep.CREATED,
            SwapStep.LOADED,
            SwapStep.CAUGHT_UP,
            SwapStep.VERIFIED,
            SwapStep.MOVED,
            SwapStep.SERVING,
            SwapStep.REGISTERED);
    server.createWithItems("Music");
    List<Integer> written = new ArrayList<>();
    onStep =
        (name, step) -> {
          int firstKey = 10 * steps.indexOf(step);
          if (firstKey >= 0 && !written.contains(firstKey)) {
            written.add(firstKey);
            server.writeAll("Music", firstKey);
          }
        };
    swap("Music");
    server.awaitState("Music", "CUT_OVER");
    assertEquals(steps.size(), written.size(), written::toString);
    written.forEach(firstKey -> server.assertWritten("Music", firstKey));
    assertEquals("right", server.servedBy("Music"));
  }

  /** Writes between the last catch-up pass and the pause must be replicated during the pause. */
  @Test
  void preservesWriteJustBeforePause() {
    server.createWithItems("Music");
    List<Integer> written = new ArrayList<>();
    AtomicBoolean verified = new AtomicBoolean();
    onStep =
        (name, step) -> {
          if (step == SwapStep.VERIFIED) {
            verified.set(true);
          } else if (step == SwapStep.CAUGHT_UP && verified.get()) {
            // Write before every attempt, since a pause may time out.
            written.add(10 * written.size());
            server.writeAll("Music", written.get(written.size() - 1));
          }
        };
    swap("Music");
    server.awaitState("Music", "CUT_OVER");
    assertNotEquals(List.of(), written);
    written.forEach(firstKey -> server.assertWritten("Music", firstKey));
  }

  @Test
  void blocksAndPreservesWriteDuringPause() throws Exception {
    server.createWithItems("Music");
    ExecutorService clients = Executors.newSingleThreadExecutor();
    try {
      AtomicReference<Future<?>> write = new AtomicReference<>();
      AtomicBoolean admitted = new AtomicBoolean();
      runOnceAt(
          SwapStep.DRAINED,
          "Music",
          () -> {
            write.set(clients.submit(() -> server.put("Music", 5, "in the pause")));
            admitted.set(completesPromptly(write.get()) && isPaused("left"));
          });
      swap("Music");
      server.awaitState("Music", "CUT_OVER");
      assertFalse(admitted.get(), "[RT-5/pause-admits] the write waits");
      write.get().get(20, TimeUnit.SECONDS);
      assertTrue(server.get("Music", 5).contains("in the pause"), "[RT-5/pause-lost]");
    } finally {
      clients.shutdownNow();
    }
  }

  /** Waits long enough for a write to reach the barrier, but less than the pause limit. */
  private static boolean completesPromptly(Future<?> write) {
    try {
      write.get(30, TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException e) {
      return false;
    } catch (InterruptedException | ExecutionException e) {
      throw new AssertionError(e);
    }
  }

  private boolean isPaused(String instance) {
    return LocatedTable.of(instance, server.stored(instance, "Music")).definition().isPaused();
  }

  /** The job stalls during the pause. A writer ends the pause, which fences off that cutover. */
  @Test
  void writerEndsOverlongPause() throws Exception {
    server.createWithItems("Music");
    CountDownLatch frozen = new CountDownLatch(1);
    CountDownLatch thawed = new CountDownLatch(1);
    runOnceAt(
        SwapStep.DRAINED,
        "Music",
        () -> {
          frozen.countDown();
          awaitLatch(thawed);
        });
    swap("Music");
    awaitLatch(frozen);
    TableSwap copied;
    try {
      long began = System.nanoTime();
      server.put("Music", 5, "while frozen");
      Duration waited = Duration.ofNanos(System.nanoTime() - began);
      assertFalse(isPaused("left"), "[RT-5/pause-admits] the write was applied during the pause");
      assertTrue(waited.compareTo(Duration.ofSeconds(2)) < 0, "the write waited " + waited);
      assertEquals("left", server.servedBy("Music"));
      copied = LocatedTable.of("right", server.stored("right", "Music")).swap();
    } finally {
      thawed.countDown();
    }
    SwapSummary summary = server.awaitState("Music", "CUT_OVER");
    assertTrue(
        server.get("Music", 5).contains("while frozen"), "[RT-5/lost] after the job resumed");
    assertTrue(summary.pauses() >= 2, summary::toString);
    assertNotEquals(
        copied.generation(),
        LocatedTable.of("left", server.stored("left", "Music")).swap().generation(),
        "[RT-5/incomplete-served] each cutover attempt uses a new generation");
  }

  private static void awaitLatch(CountDownLatch latch) {
    try {
      assertTrue(latch.await(30, TimeUnit.SECONDS), "the latch was not released within 30 s");
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  /** After the serving database is recreated, no command may delete the last copy. */
  @Test
  void keepsOldCopyWhenServingCopyIsLost() {
    server.createWithItems("Music");
    swap("Music");
    server.awaitState("Music", "CUT_OVER");
    Map<String, String> items = server.dump("left", "Music", Spaces.ITEMS);
    server.loseTable("right", "Music");
    for (Consumer<List<String>> command :
        List.<Consumer<List<String>>>of(
            tables -> server.swaps.back(SwapServer.ACCOUNT, tables),
            tables -> server.swaps.finish(SwapServer.ACCOUNT, tables))) {
      command.accept(List.of("Music"));
      SwapSummary summary = server.awaitState("Music", "CUT_OVER");
      assertTrue(summary.problem().contains("'right' has lost the table"), summary::toString);
      assertEquals(items, server.dump("left", "Music", Spaces.ITEMS), "[RT-5/last-copy]");
    }
    server.swaps.recover(SwapServer.ACCOUNT, List.of("Music"));
    server.awaitState("Music", "ENDED");
    assertEquals("left", server.servedBy("Music"));
    assertEquals(items, server.dump("left", "Music", Spaces.ITEMS), "[RT-5/recovered]");
    server.writeAll("Music", 50);
    server.assertWritten("Music", 50);
  }

  @Test
  void keepsNameOfLostTableWhileOldCopyIsUninstalled() {
    server.createWithItems("Music");
    swap("Music");
    server.awaitState("Music", "CUT_OVER");
    Map<String, String> items = server.dump("left", "Music", Spaces.ITEMS);
    server.loseTable("right", "Music");
    uninstall("left");
    String error = server.client.fails("DeleteTable", "{'TableName':'Music'}");
    assertTrue(error.contains("ResourceNotFoundException"), error);
    reinstall("left");
    server.swaps.recover(SwapServer.ACCOUNT, List.of("Music"));
    server.awaitState("Music", "ENDED");
    assertEquals(items, server.dump("left", "Music", Spaces.ITEMS), "[RT-5/last-copy]");
    assertEquals("left", server.servedBy("Music"), "[RT-5/last-copy]");
  }

  private void uninstall(String instance) {
    server.backends.services().removeStorage(instances.get(instance).storage());
  }

  private void reinstall(String instance) {
    instances.get(instance).close();
    TestBackend again = TestBackend.inFile(folder.resolve(instance + ".db"));
    instances.put(instance, again);
    server.backends.services().addStorage(again.storage(), SwapServer.properties(instance));
    SwapServer.await(
        "every instance serves",
        () -> server.backends.instances().stream().allMatch(state -> state.isServing()));
  }

  @Test
  void freesNameAfterBothCopiesAreLost() {
    server.createWithItems("Music");
    swap("Music");
    server.awaitState("Music", "CUT_OVER");
    server.loseTable("right", "Music");
    server.loseTable("left", "Music");
    server.swaps.finish(SwapServer.ACCOUNT, List.of("Music"));
    assertEquals("ENDED", awaitFinished().state(), "[RT-5/both-lost] nothing is left to keep");
    String error = server.client.fails("DeleteTable", "{'TableName':'Music'}");
    assertTrue(error.contains("ResourceNotFoundException"), error);
    server.create("Music");
  }

  private SwapSummary awaitFinished() {
    SwapServer.await(
        "the swap has left FINISHING", () -> !server.status("Music").state().equals("FINISHING"));
    return server.status("Music");
  }

  /** No key is dirty, so only the explicit check can detect the loss. */
  @Test
  void recreatesTargetLostJustBeforeCutover() {
    server.createWithItems("Music");
    Map<String, String> items = server.dump("left", "Music", Spaces.ITEMS);
    runOnceAt(SwapStep.PAUSED, "Music", () -> server.loseTable("right", "Music"));
    swap("Music");
    server.awaitState("Music", "CUT_OVER");
    assertEquals("right", server.servedBy("Music"));
    assertEquals(items, server.dump("right", "Music", Spaces.ITEMS), "[RT-5/lost-copy]");
  }

  @Test
  void rejectsRecoveryOfHealthyTable() {
    server.createWithItems("Music");
    swap("Music");
    server.awaitState("Music", "CUT_OVER");
    AdminException error =
        assertThrows(
            AdminException.class, () -> server.swaps.recover(SwapServer.ACCOUNT, List.of("Music")));
    assertTrue(error.getMessage().contains("nothing is lost"), error.getMessage());
    assertEquals("right", server.servedBy("Music"));
  }

  @Test
  void abortsOnChecksumMismatch() {
    server.createWithItems("Music");
    runOnceAt(
        SwapStep.CAUGHT_UP,
        "Music",
        () -> {
          LocatedTable copy = LocatedTable.of("right", server.stored("right", "Music"));
          Entry one =
              instances
                  .get("right")
                  .storage()
                  .range(
                      new RangeRequest(
                          copy.stored().at(),
                          Spaces.ITEMS,
                          new KeyRange.OfSpace(null, null),
                          1,
                          1,
                          Fetch.VALUES,
                          true),
                      Deadline.after(SwapServer.TIMEOUT))
                  .entries()
                  .get(0);
          instances
              .get("right")
              .storage()
              .load(
                  copy.stored().at(),
                  Spaces.ITEMS,
                  List.of(
                      new Entry(
                          one.key(),
                          WriteId.fresh(),
                          one.value().slice(0, one.value().length() - 1))),
                  Deadline.after(SwapServer.TIMEOUT));
        });
    swap("Music");
    SwapSummary ended = awaitSettled();
    assertEquals("ENDED", ended.state(), "[RT-5/checksum] " + ended);
    assertTrue(ended.problem().contains("checksums differ in the items"), ended::toString);
    assertEquals("left", server.servedBy("Music"));
    assertNull(server.stored("right", "Music"));
  }

  @Test
  void abortsOnEntriesInUnclaimedSpace() {
    server.createWithItems("Music");
    Entry entry =
        new Entry(new EntryKey(Bytes.utf8("key"), Bytes.EMPTY), WriteId.fresh(), Bytes.EMPTY);
    instances
        .get("left")
        .storage()
        .load(
            server.stored("left", "Music").at(),
            Spaces.STATS,
            List.of(entry),
            Deadline.after(SwapServer.TIMEOUT));
    swap("Music");
    SwapSummary ended = awaitSettled();
    assertEquals("ENDED", ended.state(), "[RT-5/unclaimed-space] " + ended);
    assertTrue(ended.problem().contains("no write contributor claims"), ended::toString);
    assertEquals("left", server.servedBy("Music"));
    assertNull(server.stored("right", "Music"));
  }

  @Test
  void abortLeavesTableOnSource() {
    server.createWithItems("Music");
    runOnceAt(
        SwapStep.VERIFIED,
        "Music",
        () -> {
          server.writeAll("Music", 10);
          server.swaps.abort(SwapServer.ACCOUNT, List.of("Music"));
        });
    swap("Music");
    SwapSummary ended = awaitSettled();
    // The abort arrived two steps before cutover, so it must have taken effect.
    assertEquals("ENDED", ended.state(), "[RT-5/abort] " + ended);
    assertEquals("left", server.servedBy("Music"));
    assertNull(server.stored("right", "Music"), "the copy is gone");
    assertEquals(Map.of(), server.dump("left", "Music", Spaces.DIRTY));
    server.assertWritten("Music", 10);
  }

  /** A server that polled the swap record before cutover can submit its job after cutover. */
  @Test
  void outdatedJobDoesNotInterfereWithSwapBack() {
    server.createWithItems("Music");
    swap("Music");
    String late = "swap/" + server.awaitState("Music", "CUT_OVER").id() + "/0/2";
    JobQueue jobs = instances.get("local").coordination().jobs();
    AtomicInteger created = new AtomicInteger();
    onStep =
        (table, step) -> {
          if (step == SwapStep.CREATED && created.incrementAndGet() == 1) {
            SwapRecord row =
                server
                    .context
                    .records()
                    .find(SwapServer.ACCOUNT, "Music", SwapContext.defaultDeadline())
                    .orElseThrow();
            jobs.add(
                late,
                "swap",
                SwapJobPayload.of(row).encode(),
                Duration.ZERO,
                SwapContext.defaultDeadline());
            SwapServer.await(
                "the late job is done",
                () ->
                    jobs.find(late, SwapContext.defaultDeadline()).orElseThrow().state()
                        == Job.State.DONE);
          }
        };
    server.swaps.back(SwapServer.ACCOUNT, List.of("Music"));
    SwapServer.await("the table is back", () -> server.status("Music").cutovers() == 2);
    assertEquals(1, created.get(), "[RT-5/one-job] number of jobs that ran swap:back");
  }

  /** Simulates restoring a backup that was taken during an earlier swap. */
  @Test
  void swapsTableThatRefersToEndedSwap() {
    server.createWithItems("Music");
    markWithEndedSwap("Music", TableSwap.Role.SERVES);
    swap("Music");
    SwapSummary summary = awaitSettled();
    assertEquals("CUT_OVER", summary.state(), "[RT-5/ended-swap] " + summary);
    server.swaps.finish(SwapServer.ACCOUNT, List.of("Music"));
    server.awaitState("Music", "ENDED");
    server.client.ok("DeleteTable", "{'TableName':'Music'}");
  }

  private void markWithEndedSwap(String table, TableSwap.Role role) {
    LocatedTable unused =
        server.locator.alter(
            LocatedTable.of("left", server.stored("left", table)),
            new TableSwap("gone", role, 1, "right"),
            SwapContext.defaultDeadline());
  }

  @Test
  void updatesAndDeletesTableThatRefersToEndedSwap() {
    for (TableSwap.Role role : List.of(TableSwap.Role.SERVES, TableSwap.Role.MOVED)) {
      for (String table : List.of("Music" + role, "Songs" + role)) {
        server.create(table);
        markWithEndedSwap(table, role);
      }
      server.client.ok(
          "UpdateTable", "{'TableName':'Music" + role + "','DeletionProtectionEnabled':true}");
      assertNull(
          LocatedTable.of("left", server.stored("left", "Music" + role)).swap(),
          "[RT-5/ended-swap] capture has stopped");
      server.put("Music" + role, 5, "after");
      server.client.ok("DeleteTable", "{'TableName':'Songs" + role + "'}");
    }
  }

  /** A backup taken during the initial load may contain any fraction of the table. */
  @Test
  void rejectsUpdateOfIncompleteCopy() {
    server.create("Music");
    markWithEndedSwap("Music", TableSwap.Role.COPY);
    assertTrue(
        server
            .client
            .fails("UpdateTable", "{'TableName':'Music','DeletionProtectionEnabled':true}")
            .contains("in a swap"),
        "[RT-5/incomplete]");
    server.client.ok("DeleteTable", "{'TableName':'Music'}");
  }

  /** Simulates restoring a backup that was taken while the other instance served the table. */
  @Test
  void recoversWhenServingCopyIsRestoredAsInactive() {
    server.createWithItems("Music");
    swap("Music");
    server.awaitState("Music", "CUT_OVER");
    server.writeAll("Music", 10);
    TableSwap old = LocatedTable.of("left", server.stored("left", "Music")).swap();
    server.swaps.back(SwapServer.ACCOUNT, List.of("Music"));
    SwapServer.await("the table is back", () -> server.status("Music").cutovers() == 2);
    LocatedTable unused =
        server.locator.alter(
            LocatedTable.of("left", server.stored("left", "Music")),
            old,
            SwapContext.defaultDeadline());
    server.swaps.finish(SwapServer.ACCOUNT, List.of("Music"));
    SwapSummary summary = server.awaitState("Music", "CUT_OVER");
    assertTrue(
        summary.problem().contains("'left' has lost the table"), "[RT-5/restored] " + summary);
    server.swaps.recover(SwapServer.ACCOUNT, List.of("Music"));
    server.awaitState("Music", "ENDED");
    assertEquals("right", server.servedBy("Music"), "[RT-5/restored] the later state is served");
    server.assertWritten("Music", 10);
  }

  /** Simulates restoring a backup that was taken during the initial load. */
  @Test
  void doesNotServeRestoredIncompleteCopy() {
    server.createWithItems("Music");
    swap("Music");
    server.awaitState("Music", "CUT_OVER");
    restoreIncompleteCopy("right", 0);
    assertRecovered("right", "left");
  }

  /** The backup was taken during an earlier swap, which was aborted. */
  @Test
  void doesNotServeRestoredCopyOfEarlierSwap() {
    server.createWithItems("Music");
    swap("Music");
    server.awaitState("Music", "CUT_OVER");
    restoreIncompleteCopy("right", new TableSwap("earlier", TableSwap.Role.COPY, 0, "left"));
    assertRecovered("right", "left");
  }

  /** The old copy is lost too, as happens with an in-memory source. */
  @Test
  void deletesIncompleteCopyWhenNoOtherRemains() {
    server.createWithItems("Music");
    swap("Music");
    server.awaitState("Music", "CUT_OVER");
    restoreIncompleteCopy("right", 0);
    server.loseTable("left", "Music");
    server.swaps.finish(SwapServer.ACCOUNT, List.of("Music"));
    server.awaitState("Music", "ENDED");
    server.client.ok("DeleteTable", "{'TableName':'Music'}");
    SwapServer.await(
        "the name is free", () -> server.client.ok("ListTables", "{}").equals("{'TableNames':[]}"));
  }

  /** A backup taken during swap:back contains a mixture of old and new items. */
  @Test
  void doesNotServeCopyRestoredToMidCatchUp() {
    server.createWithItems("Music");
    swap("Music");
    server.awaitState("Music", "CUT_OVER");
    server.writeAll("Music", 10);
    server.swaps.back(SwapServer.ACCOUNT, List.of("Music"));
    SwapServer.await("the table is back", () -> server.status("Music").cutovers() == 2);
    restoreIncompleteCopy("left", 1);
    assertRecovered("left", "right");
    server.assertWritten("Music", 10);
  }

  /** Simulates a restore by deleting an item and giving the serving copy the role COPY. */
  private void restoreIncompleteCopy(String instance, long generation) {
    TableSwap swap = LocatedTable.of(instance, server.stored(instance, "Music")).swap();
    restoreIncompleteCopy(instance, swap.with(TableSwap.Role.COPY, generation));
  }

  private void restoreIncompleteCopy(String instance, TableSwap swap) {
    server.delete("Music", 5);
    LocatedTable complete = LocatedTable.of(instance, server.stored(instance, "Music"));
    LocatedTable unused = server.locator.alter(complete, swap, SwapContext.defaultDeadline());
  }

  /** Asserts that reads fail and the complete copy survives until swap:recover makes it serve. */
  private void assertRecovered(String restored, String complete) {
    for (Consumer<List<String>> command :
        List.<Consumer<List<String>>>of(
            tables -> server.swaps.back(SwapServer.ACCOUNT, tables),
            tables -> server.swaps.finish(SwapServer.ACCOUNT, tables))) {
      assertEquals(
          400,
          server.client.send("Scan", "{'TableName':'Music','Limit':1}").status(),
          "[RT-5/incomplete-served] a read");
      command.accept(List.of("Music"));
      SwapSummary summary = server.awaitState("Music", "CUT_OVER");
      assertTrue(
          summary.problem().contains("'" + restored + "' has lost the table"),
          "[RT-5/incomplete-served] " + summary);
    }
    server.swaps.recover(SwapServer.ACCOUNT, List.of("Music"));
    server.awaitState("Music", "ENDED");
    assertEquals(
        complete, server.servedBy("Music"), "[RT-5/incomplete-served] the complete copy is served");
    assertTrue(server.get("Music", 5).contains("'first5'"), "[RT-5/incomplete-served] an item");
  }

  /** The job that aborted swap:back is still running when swap:finish arrives. */
  @Test
  void finishAfterAbortedSwapBackStopsCapture() {
    server.createWithItems("Music");
    swap("Music");
    server.awaitState("Music", "CUT_OVER");
    AtomicBoolean aborted = new AtomicBoolean();
    AtomicBoolean finished = new AtomicBoolean();
    onStep =
        (table, step) -> {
          if (step == SwapStep.CREATED && aborted.compareAndSet(false, true)) {
            server.swaps.abort(SwapServer.ACCOUNT, List.of(table));
          } else if (step == SwapStep.RECORDED
              && aborted.get()
              && finished.compareAndSet(false, true)) {
            server.swaps.finish(SwapServer.ACCOUNT, List.of(table));
          }
        };
    server.swaps.back(SwapServer.ACCOUNT, List.of("Music"));
    server.awaitState("Music", "ENDED");
    assertNull(
        LocatedTable.of("right", server.stored("right", "Music")).swap(),
        "[RT-5/finish] the table is in no swap");
  }

  /** The instance with the old copy is permanently uninstalled after cutover. */
  @Test
  void replacesSwapBlockedByUninstalledInstance() {
    server.createWithItems("Music");
    replaceBlockedSwap();
  }

  /** Moves Music to 'right', uninstalls 'left' with the old copy, and moves on to 'volatile'. */
  private void replaceBlockedSwap() {
    swap("Music");
    server.awaitState("Music", "CUT_OVER");
    CountDownLatch released = new CountDownLatch(1);
    runOnceAt(SwapStep.RELEASED, "Music", released::countDown);
    uninstall("left");
    server.swaps.finish(SwapServer.ACCOUNT, List.of("Music"));
    awaitLatch(released);
    server.swaps.begin(SwapServer.ACCOUNT, List.of("Music"), "volatile", true);
    SwapSummary summary = awaitSettled();
    assertEquals("CUT_OVER", summary.state(), "[RT-5/uninstalled] " + summary);
    assertEquals(
        "volatile", server.status("Music").servingInstance(), "[RT-5/uninstalled] " + summary);
  }

  @Test
  @Tag("DROP-11")
  void reportsCopyOnReinstalledInstanceAsOrphan() {
    server.createWithItems("Music");
    server.client.ok("UpdateTable", "{'TableName':'Music','DeletionProtectionEnabled':true}");
    server.awaitActive("Music");
    replaceBlockedSwap();
    reinstall("left");
    List<OrphanSummary> orphans = server.tables.orphans();
    assertEquals(1, orphans.size(), "[RT-5/left-over] " + orphans);
    OrphanSummary left = orphans.get(0);
    assertEquals("left", left.instance());
    assertTrue(left.problem().contains("'volatile' serves"), left.problem());
    for (String instance : List.of("right", "volatile")) {
      assertEquals(
          List.of(),
          server.tables.reclaim(instance, List.of(left.name())),
          "[RT-5/left-over] both copies of the active swap are kept");
    }
    assertEquals(List.of(left.name()), server.tables.reclaim("left", List.of(left.name())));
    SwapServer.await("the orphan is deleted", () -> server.stored("left", "Music") == null);
    assertEquals("volatile", server.servedBy("Music"));
    server.assertCopiesEqual("Music", "volatile", "right");
  }

  /** Two engines share the databases, and the second has cached a handle to the source. */
  @Test
  void secondServerFollowsCutover() {
    server.createWithItems("Music");
    try (SwapServer second = open()) {
      second.put("Music", 7, "second");
      swap("Music");
      server.awaitState("Music", "CUT_OVER");
      assertTrue(second.get("Music", 7).contains("'second'"));
      second.put("Music", 8, "second");
      assertTrue(server.get("Music", 8).contains("'second'"), "[RT-5/second] a write");
      assertEquals("right", server.servedBy("Music"));
      server.put("Music", 8, "first");
      assertTrue(second.get("Music", 8).contains("'first'"), "[RT-5/second-stale] a read");
    }
  }

  @Test
  void rejectsInvalidRequestsUpFront() {
    server.create("Music");
    assertRejected("no such target", "nowhere", "'nowhere' is running; backend:list shows");
    assertRejected("target is the source", "left", "is already on 'left'");
    assertRejected("target is not durable", "volatile", "--volatile");
    assertEquals(
        List.of(),
        server
            .swaps
            .plan(SwapServer.ACCOUNT, List.of("Music"), "volatile", true)
            .get(0)
            .blockers());
    SwapPlan plan = server.swaps.plan(SwapServer.ACCOUNT, List.of("Music"), "right", false).get(0);
    assertEquals(List.of(), plan.blockers());
    assertEquals("left", plan.source());
    assertThrows(
        AdminException.class,
        () -> server.swaps.begin(SwapServer.ACCOUNT, List.of("None"), "right", false));
    assertThrows(
        AdminException.class, () -> server.swaps.back(SwapServer.ACCOUNT, List.of("Music")));
    CountDownLatch checked = new CountDownLatch(1);
    CountDownLatch loaded = new CountDownLatch(1);
    runOnceAt(
        SwapStep.LOADED,
        "Music",
        () -> {
          loaded.countDown();
          awaitLatch(checked);
        });
    swap("Music");
    awaitLatch(loaded);
    assertRejected(
        "another swap is active", "right", "is already in a swap between 'left' and 'right'");
    assertTrue(server.client.fails("DeleteTable", "{'TableName':'Music'}").contains("in a swap"));
    assertTrue(
        server
            .client
            .fails("UpdateTable", "{'TableName':'Music','DeletionProtectionEnabled':true}")
            .contains("in a swap"));
    checked.countDown();
    server.awaitState("Music", "CUT_OVER");
    server.swaps.finish(SwapServer.ACCOUNT, List.of("Music"));
    server.awaitState("Music", "ENDED");
    assertEquals("right", server.servedBy("Music"));
    server.client.ok("DeleteTable", "{'TableName':'Music'}");
  }

  private void assertRejected(String scenario, String to, String expectedText) {
    AdminException error =
        assertThrows(
            AdminException.class,
            () -> server.swaps.begin(SwapServer.ACCOUNT, List.of("Music"), to, false),
            scenario);
    assertTrue(error.getMessage().contains(expectedText), error::getMessage);
    SwapPlan plan = server.swaps.plan(SwapServer.ACCOUNT, List.of("Music"), to, false).get(0);
    assertTrue(String.join(" ", plan.blockers()).contains(expectedText), plan::toString);
  }

  /** The server crashes immediately after the commit point. */
  @Test
  void nextRequestCompletesInterruptedCutover() {
    server.createWithItems("Music");
    crashAt(SwapStep.MOVED, () -> swap("Music"));
    assertEquals(
        TableSwap.Role.COPY,
        LocatedTable.of("right", server.stored("right", "Music")).swap().role());
    server = open();
    assertTrue(server.get("Music", 5).contains("'first5'"), "[RT-5/follow] a read");
    server.put("Music", 5, "after");
    assertEquals("right", server.servedBy("Music"), "[RT-5/follow]");
    SwapSummary summary = server.awaitState("Music", "CUT_OVER");
    assertEquals("right", summary.servingInstance());
    assertNotNull(server.stored("left", "Music"));
    assertTrue(server.get("Music", 5).contains("'after'"));
  }

  /** Stops the server after a step of Music's swap. The caller must open a new server. */
  private void crashAt(SwapStep last, Runnable begin) {
    CountDownLatch died = new CountDownLatch(1);
    CountDownLatch never = new CountDownLatch(1);
    runOnceAt(
        last,
        "Music",
        () -> {
          died.countDown();
          try {
            never.await();
          } catch (InterruptedException e) {
            throw new IllegalStateException("the process has ended");
          }
        });
    begin.run();
    awaitLatch(died);
    server.close();
    onStep = (table, step) -> {};
  }

  /** This can happen when an instance is pointed at a different database. */
  @Test
  void rejectsSnapshotOfDifferentTableWithSameName() {
    server.create("Music");
    LocatedTable located = LocatedTable.of("left", server.stored("left", "Music"));
    server.context.openSnapshot(located).close();
    TableDefinition table = located.definition();
    TableDefinition expected =
        new TableDefinition(
            TableId.random(),
            table.account(),
            table.name(),
            table.status(),
            table.created(),
            table.key(),
            table.billingMode(),
            table.throughput(),
            table.tableClass(),
            table.deletionProtection(),
            table.indexes(),
            table.nextSpace(),
            table.dueAt());
    assertThrows(
        TransientException.class,
        () -> server.context.openSnapshot(new LocatedTable("left", located.stored(), expected)));
  }

  /** The export runs while the name registry still points to the source. */
  @Test
  void exportReadsServingCopy() throws Exception {
    server.createWithItems("Music");
    Path file = folder.resolve("music.jsonl");
    runOnceAt(
        SwapStep.MOVED,
        "Music",
        () -> {
          server.put("Music", 5, "since");
          ExportSummary unused =
              new SnapshotAdmin(
                      server.backends, server.context.registry(), server.context.snapshots())
                  .export(ExportRequest.of(SwapServer.ACCOUNT, "Music", file), sofar -> true);
        });
    swap("Music");
    server.awaitState("Music", "CUT_OVER");
    assertTrue(
        Files.readString(file).contains("since"),
        "[RT-5/export] includes a write made after cutover");
  }

  /** Simulates an in-memory source whose server crashes before it updates the name registry. */
  @Test
  void completesWhenSourceIsLostAfterCutover() {
    server.createWithItems("Music");
    crashAt(SwapStep.SERVING, () -> swap("Music"));
    server.loseTable("left", "Music");
    server = open();
    SwapSummary summary = awaitSettled();
    assertEquals("CUT_OVER", summary.state(), "[RT-5/lost-source] " + summary);
    assertEquals("right", summary.servingInstance(), "[RT-5/lost-source] " + summary);
    assertEquals("right", server.servedBy("Music"));
    assertTrue(server.get("Music", 5).contains("'first5'"), "[RT-5/lost-source] a read");
    server.swaps.finish(SwapServer.ACCOUNT, List.of("Music"));
    server.awaitState("Music", "ENDED");
    server.put("Music", 5, "after");
  }

  /**
   * The old copy is lost, so swap:back creates a new target. The server crashes before loading it.
   */
  @Test
  void reloadsRecreatedTargetAfterCrash() {
    crashDuringSwapBack();
    server = open();
    awaitSettled();
    assertEquals("left", server.servedBy("Music"), "[RT-5/incomplete] " + server.status("Music"));
    server.assertCopiesEqual("Music", "left", "right");
  }

  @Test
  void rejectsRecoveryFromIncompleteCopy() {
    crashDuringSwapBack();
    server.loseTable("right", "Music");
    server = open();
    server.awaitState("Music", "CUT_OVER");
    AdminException error =
        assertThrows(
            AdminException.class,
            () -> server.swaps.recover(SwapServer.ACCOUNT, List.of("Music")),
            "[RT-5/incomplete-recovered]");
    assertTrue(error.getMessage().contains("incomplete copy"), error::getMessage);
  }

  private void crashDuringSwapBack() {
    server.createWithItems("Music");
    swap("Music");
    server.awaitState("Music", "CUT_OVER");
    server.loseTable("left", "Music");
    crashAt(SwapStep.CREATED, () -> server.swaps.back(SwapServer.ACCOUNT, List.of("Music")));
  }

  /** DeleteTable arrives after capture has stopped and before the old copy is deleted. */
  @Test
  void deleteTableDuringCleanupRemovesBothCopies() {
    server.createWithItems("Music");
    swap("Music");
    server.awaitState("Music", "CUT_OVER");
    runOnceAt(
        SwapStep.RELEASED, "Music", () -> server.client.ok("DeleteTable", "{'TableName':'Music'}"));
    server.swaps.finish(SwapServer.ACCOUNT, List.of("Music"));
    SwapSummary ended = awaitSettled();
    assertEquals("ENDED", ended.state(), "[RT-5/deleted] " + ended);
    assertNull(server.stored("left", "Music"), "[RT-5/deleted] the old copy is deleted");
    SwapServer.await(
        "DeleteTable has completed",
        () -> server.client.ok("ListTables", "{}").equals("{'TableNames':[]}"));
    server.create("Music");
    swap("Music");
    server.awaitState("Music", "CUT_OVER");
  }

  /** The old copy's instance returns after the table was deleted and unregistered. */
  @Test
  void dropsOldCopyOfDeletedTableWhenInstanceReturns() {
    server.createWithItems("Music");
    swap("Music");
    server.awaitState("Music", "CUT_OVER");
    CountDownLatch deleted = new CountDownLatch(1);
    runOnceAt(
        SwapStep.RELEASED,
        "Music",
        () -> {
          server.client.ok("DeleteTable", "{'TableName':'Music'}");
          deleted.countDown();
        });
    uninstall("left");
    server.swaps.finish(SwapServer.ACCOUNT, List.of("Music"));
    awaitLatch(deleted);
    SwapServer.await(
        "DeleteTable has completed",
        () -> server.client.ok("ListTables", "{}").equals("{'TableNames':[]}"));
    reinstall("left");
    SwapSummary ended = awaitSettled();
    assertEquals("ENDED", ended.state(), "[RT-5/deleted] " + ended);
    SwapServer.await("the old copy is deleted", () -> server.stored("left", "Music") == null);
  }
}
