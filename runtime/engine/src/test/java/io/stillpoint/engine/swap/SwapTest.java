package io.stillpoint.engine.swap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.coordination.Job;
import io.stillpoint.api.coordination.JobQueue;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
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
 * Swaps between two SQLite files, as an operator and clients see them and as the catalogs have it.
 */
@Tag("RT-5")
class SwapTest {

  @TempDir Path folder;

  private final Map<String, TestBackend> instances = new LinkedHashMap<>();
  private volatile BiConsumer<String, SwapStep> reached = (table, step) -> {};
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
    return new SwapServer(instances, (table, step) -> reached.accept(table, step));
  }

  @AfterEach
  void stop() {
    reached = (table, step) -> {};
    server.close();
    instances.values().forEach(TestBackend::close);
  }

  private void swap(String table) {
    server.swaps.begin(SwapServer.ACCOUNT, List.of(table), "right", false);
  }

  /** How many times as long everything may take on this machine now: 1 on a quiet one. */
  private static double busyness() {
    OperatingSystemMXBean system = ManagementFactory.getOperatingSystemMXBean();
    return Math.max(1, system.getSystemLoadAverage() / system.getAvailableProcessors());
  }

  /** Music's swap once nothing more is done for it. */
  private SwapSummary awaitOver() {
    SwapServer.await(
        "the swap is over",
        () -> List.of("CUT_OVER", "ENDED").contains(server.status("Music").state()));
    return server.status("Music");
  }

  /** Writes that are made when a step has been done for the first time. */
  private void writeAt(SwapStep at, String table, Runnable writes) {
    AtomicBoolean done = new AtomicBoolean();
    reached =
        (name, step) -> {
          if (step == at && name.equals(table) && done.compareAndSet(false, true)) {
            writes.run();
          }
        };
  }

  @Test
  void aTableMovesWithIndexesAndTokensAndBackAgain() {
    server.fill("Music");
    server.writeAll("Music", 20);
    writeAt(SwapStep.LOADED, "Music", () -> server.writeAll("Music", 10));
    SwapSummary begun =
        server.swaps.begin(SwapServer.ACCOUNT, List.of("Music"), "right", false).get(0);
    assertEquals("MOVING", begun.state());
    SwapSummary held = server.awaitState("Music", "CUT_OVER");
    assertEquals("right", held.from());
    assertEquals("left", held.to());
    assertTrue(held.pauseMillis() <= 250 * busyness(), "[RT-5/pause] " + held);
    assertEquals("right", server.servedBy("Music"));
    server.assertAlike("Music", "right", "left");
    server.assertWritten("Music", 10);
    assertEquals(
        "{}",
        server.client.ok(
            "TransactWriteItems",
            "{'ClientRequestToken':'t10','TransactItems':[{'Put':"
                + SwapServer.putOf("Music", 12, "transacted")
                + "}]}"),
        "[RT-5/token] a repeated request is the same one");

    server.writeAll("Music", 50);
    writeAt(SwapStep.VERIFIED, "Music", () -> server.writeAll("Music", 100));
    server.swaps.back(SwapServer.ACCOUNT, List.of("Music"));
    SwapServer.await("the table is back", () -> server.status("Music").switches() == 2);
    assertEquals("left", server.servedBy("Music"));
    server.assertAlike("Music", "left", "right");
    server.assertWritten("Music", 10);
    server.assertWritten("Music", 50);
    server.assertWritten("Music", 100);

    server.swaps.finish(SwapServer.ACCOUNT, List.of("Music"));
    server.awaitState("Music", "ENDED");
    assertNull(server.stored("right", "Music"), "the other side is gone");
    assertEquals(Map.of(), server.dump("left", "Music", Spaces.DIRTY));
    server.put("Music", 1, "after");
    assertEquals(Map.of(), server.dump("left", "Music", Spaces.DIRTY), "nobody captures");
    assertEquals("left", server.servedBy("Music"));
  }

  /** As on PostgreSQL for as long as pg_dump reads what the tables left. */
  @Test
  void swapsWhoseOtherSidesAreInUseKeepNoneFromBeingWorkedOn() {
    Set<TableId> inUse = ConcurrentHashMap.newKeySet();
    Set<TableId> asked = ConcurrentHashMap.newKeySet();
    server.close();
    instances.computeIfPresent(
        "left", (name, left) -> left.through(real -> keeping(real, inUse, asked)));
    server = open();
    List<String> many = IntStream.rangeClosed(1, 8).mapToObj(i -> "Song" + i).toList();
    many.forEach(server::create);
    server.create("Music");
    server.swaps.begin(SwapServer.ACCOUNT, many, "right", false);
    many.forEach(table -> server.awaitState(table, "CUT_OVER"));
    many.forEach(table -> inUse.add(server.stored("left", table).id()));
    server.swaps.finish(SwapServer.ACCOUNT, many);
    SwapServer.await("all wait for their other sides", () -> asked.equals(inUse));
    swap("Music");
    server.awaitState("Music", "CUT_OVER");
    inUse.clear();
    many.forEach(table -> server.awaitState(table, "ENDED"));
  }

  /** A storage where some tables are DELETING for as long as somebody has them. */
  private static StorageEngine keeping(StorageEngine real, Set<TableId> inUse, Set<TableId> asked) {
    return (StorageEngine)
        Proxy.newProxyInstance(
            StorageEngine.class.getClassLoader(),
            new Class<?>[] {StorageEngine.class},
            (proxy, called, arguments) -> {
              if (called.getName().equals("describe") && inUse.contains(arguments[0])) {
                TableId table = (TableId) arguments[0];
                asked.add(table);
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
  void aWriteAfterEveryStepIsThere() {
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
    server.fill("Music");
    List<Integer> written = new ArrayList<>();
    reached =
        (name, step) -> {
          int place = 10 * steps.indexOf(step);
          if (place >= 0 && !written.contains(place)) {
            written.add(place);
            server.writeAll("Music", place);
          }
        };
    swap("Music");
    server.awaitState("Music", "CUT_OVER");
    assertEquals(steps.size(), written.size(), written::toString);
    written.forEach(place -> server.assertWritten("Music", place));
    assertEquals("right", server.servedBy("Music"));
  }

  /** Whatever is written between the last round and the pause is carried over in the pause. */
  @Test
  void aWriteRightBeforeThePauseIsThere() {
    server.fill("Music");
    List<Integer> written = new ArrayList<>();
    AtomicBoolean verified = new AtomicBoolean();
    reached =
        (name, step) -> {
          if (step == SwapStep.VERIFIED) {
            verified.set(true);
          } else if (step == SwapStep.CAUGHT_UP && verified.get()) {
            // Before each pause, should one take too long.
            written.add(10 * written.size());
            server.writeAll("Music", written.get(written.size() - 1));
          }
        };
    swap("Music");
    server.awaitState("Music", "CUT_OVER");
    assertNotEquals(List.of(), written);
    written.forEach(place -> server.assertWritten("Music", place));
  }

  /** A write that comes in the pause waits, and is done on the other side. */
  @Test
  void aWriteInThePauseWaitsAndIsNotLost() throws Exception {
    server.fill("Music");
    ExecutorService clients = Executors.newSingleThreadExecutor();
    try {
      AtomicReference<Future<?>> write = new AtomicReference<>();
      AtomicBoolean admitted = new AtomicBoolean();
      writeAt(
          SwapStep.DRAINED,
          "Music",
          () -> {
            write.set(clients.submit(() -> server.put("Music", 5, "in the pause")));
            admitted.set(isDoneSoon(write.get()) && isPaused("left"));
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

  /** Gives a write the time to arrive in the pause, and less than a pause may last. */
  private static boolean isDoneSoon(Future<?> write) {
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

  /** The owner stands still in the pause: a writer ends it, and the owner's switch is refused. */
  @Test
  void aPauseThatLastsTooLongIsEndedByWhoWaits() throws Exception {
    server.fill("Music");
    CountDownLatch frozen = new CountDownLatch(1);
    CountDownLatch thawed = new CountDownLatch(1);
    writeAt(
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
      assertFalse(isPaused("left"), "[RT-5/pause-admits] it was written in the pause");
      assertTrue(waited.compareTo(Duration.ofSeconds(2)) < 0, "the write waited " + waited);
      assertEquals("left", server.servedBy("Music"));
      copied = LocatedTable.of("right", server.stored("right", "Music")).swap();
    } finally {
      thawed.countDown();
    }
    SwapSummary held = server.awaitState("Music", "CUT_OVER");
    assertTrue(server.get("Music", 5).contains("while frozen"), "[RT-5/lost] after the thaw");
    assertTrue(held.pauses() >= 2, held::toString);
    assertNotEquals(
        copied.generation(),
        LocatedTable.of("left", server.stored("left", "Music")).swap().generation(),
        "[RT-5/part-served] a copy lacks what was written after a pause in vain");
  }

  private static void awaitLatch(CountDownLatch latch) {
    try {
      assertTrue(latch.await(30, TimeUnit.SECONDS), "waited 30 s in vain");
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  /** As after a database that was made anew: whatever is asked for, the last copy stays. */
  @Test
  void theSideThatWasLeftStaysWhenTheOtherIsLost() {
    server.fill("Music");
    swap("Music");
    server.awaitState("Music", "CUT_OVER");
    Map<String, String> items = server.dump("left", "Music", Spaces.ITEMS);
    server.lose("right", "Music");
    for (Consumer<List<String>> wish :
        List.<Consumer<List<String>>>of(
            tables -> server.swaps.back(SwapServer.ACCOUNT, tables),
            tables -> server.swaps.finish(SwapServer.ACCOUNT, tables))) {
      wish.accept(List.of("Music"));
      SwapSummary held = server.awaitState("Music", "CUT_OVER");
      assertTrue(held.problem().contains("'right' has lost the table"), held::toString);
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
  void aLostTableKeepsItsNameWhileTheOtherSideIsUninstalled() {
    server.fill("Music");
    swap("Music");
    server.awaitState("Music", "CUT_OVER");
    Map<String, String> items = server.dump("left", "Music", Spaces.ITEMS);
    server.lose("right", "Music");
    uninstall("left");
    String gone = server.client.fails("DeleteTable", "{'TableName':'Music'}");
    assertTrue(gone.contains("ResourceNotFoundException"), gone);
    installAgain("left");
    server.swaps.recover(SwapServer.ACCOUNT, List.of("Music"));
    server.awaitState("Music", "ENDED");
    assertEquals(items, server.dump("left", "Music", Spaces.ITEMS), "[RT-5/last-copy]");
    assertEquals("left", server.servedBy("Music"), "[RT-5/last-copy]");
  }

  private void uninstall(String instance) {
    server.backends.services().removeStorage(instances.get(instance).storage());
  }

  private void installAgain(String instance) {
    instances.get(instance).close();
    TestBackend again = TestBackend.inFile(folder.resolve(instance + ".db"));
    instances.put(instance, again);
    server.backends.services().addStorage(again.storage(), SwapServer.properties(instance));
    SwapServer.await(
        "every instance serves",
        () -> server.backends.instances().stream().allMatch(state -> state.isServing()));
  }

  @Test
  void aTableThatBothSidesHaveLostIsDeletedOnceItsSwapIsFinished() {
    server.fill("Music");
    swap("Music");
    server.awaitState("Music", "CUT_OVER");
    server.lose("right", "Music");
    server.lose("left", "Music");
    server.swaps.finish(SwapServer.ACCOUNT, List.of("Music"));
    assertEquals("ENDED", awaitFinished().state(), "[RT-5/both-lost] nothing is left to keep");
    String gone = server.client.fails("DeleteTable", "{'TableName':'Music'}");
    assertTrue(gone.contains("ResourceNotFoundException"), gone);
    server.create("Music");
  }

  private SwapSummary awaitFinished() {
    SwapServer.await("the wish is done", () -> !server.status("Music").state().equals("FINISHING"));
    return server.status("Music");
  }

  /** No key is dirty, so nothing but a look at the copy tells that it is gone. */
  @Test
  void aCopyThatIsLostRightBeforeTheSwitchIsMadeAgain() {
    server.fill("Music");
    Map<String, String> items = server.dump("left", "Music", Spaces.ITEMS);
    writeAt(SwapStep.PAUSED, "Music", () -> server.lose("right", "Music"));
    swap("Music");
    server.awaitState("Music", "CUT_OVER");
    assertEquals("right", server.servedBy("Music"));
    assertEquals(items, server.dump("right", "Music", Spaces.ITEMS), "[RT-5/lost-copy]");
  }

  @Test
  void aTableThatIsNotLostIsNotRecovered() {
    server.fill("Music");
    swap("Music");
    server.awaitState("Music", "CUT_OVER");
    AdminException refusal =
        assertThrows(
            AdminException.class, () -> server.swaps.recover(SwapServer.ACCOUNT, List.of("Music")));
    assertTrue(refusal.getMessage().contains("nothing is lost"), refusal.getMessage());
    assertEquals("right", server.servedBy("Music"));
  }

  /** What is not the same on both sides keeps the table from changing sides. */
  @Test
  void aDifferenceIsFoundBeforeTheSwitch() {
    server.fill("Music");
    writeAt(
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
                      Deadline.after(SwapServer.PATIENCE))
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
                  Deadline.after(SwapServer.PATIENCE));
        });
    swap("Music");
    SwapSummary ended = awaitOver();
    assertEquals("ENDED", ended.state(), "[RT-5/checksum] " + ended);
    assertTrue(ended.problem().contains("checksums differ in the items"), ended::toString);
    assertEquals("left", server.servedBy("Music"));
    assertNull(server.stored("right", "Music"));
  }

  @Test
  void anAbortLeavesTheTableAsItWas() {
    server.fill("Music");
    writeAt(
        SwapStep.VERIFIED,
        "Music",
        () -> {
          server.writeAll("Music", 10);
          server.swaps.abort(SwapServer.ACCOUNT, List.of("Music"));
        });
    swap("Music");
    SwapSummary ended = awaitOver();
    // Two steps before the switch, so that it cannot have come too late.
    assertEquals("ENDED", ended.state(), "[RT-5/abort] " + ended);
    assertEquals("left", server.servedBy("Music"));
    assertNull(server.stored("right", "Music"), "the copy is gone");
    assertEquals(Map.of(), server.dump("left", "Music", Spaces.DIRTY));
    server.assertWritten("Music", 10);
  }

  /** A server that looked for work before the table changed sides adds such a job after it. */
  @Test
  void aJobOfAnEarlierSwitchLeavesTheWayBackAlone() {
    server.fill("Music");
    swap("Music");
    String late = "swap/" + server.awaitState("Music", "CUT_OVER").id() + "/0/2";
    JobQueue jobs = instances.get("local").coordination().jobs();
    AtomicInteger created = new AtomicInteger();
    reached =
        (table, step) -> {
          if (step == SwapStep.CREATED && created.incrementAndGet() == 1) {
            SwapRecord row =
                server
                    .swapping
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
    SwapServer.await("the table is back", () -> server.status("Music").switches() == 2);
    assertEquals(1, created.get(), "[RT-5/one-job] jobs that worked on the way back");
  }

  /** As when its instance was restored from a copy that was made while the swap held. */
  @Test
  void aTableThatNamesASwapOfLongAgoIsSwappedAndDeleted() {
    server.fill("Music");
    nameSwapOfLongAgo("Music", TableSwap.Role.SERVES);
    swap("Music");
    SwapSummary held = awaitOver();
    assertEquals("CUT_OVER", held.state(), "[RT-5/gone] " + held);
    server.swaps.finish(SwapServer.ACCOUNT, List.of("Music"));
    server.awaitState("Music", "ENDED");
    server.client.ok("DeleteTable", "{'TableName':'Music'}");
  }

  private void nameSwapOfLongAgo(String table, TableSwap.Role role) {
    LocatedTable unused =
        server.sides.alter(
            LocatedTable.of("left", server.stored("left", table)),
            new TableSwap("gone", role, 1, "right"),
            SwapContext.defaultDeadline());
  }

  @Test
  void aTableThatNamesASwapOfLongAgoIsChangedAndDeleted() {
    for (TableSwap.Role role : List.of(TableSwap.Role.SERVES, TableSwap.Role.MOVED)) {
      for (String table : List.of("Music" + role, "Songs" + role)) {
        server.create(table);
        nameSwapOfLongAgo(table, role);
      }
      server.client.ok(
          "UpdateTable", "{'TableName':'Music" + role + "','DeletionProtectionEnabled':true}");
      assertNull(
          LocatedTable.of("left", server.stored("left", "Music" + role)).swap(),
          "[RT-5/gone] nobody captures for it any more");
      server.put("Music" + role, 5, "after");
      server.client.ok("DeleteTable", "{'TableName':'Songs" + role + "'}");
    }
  }

  /** Nobody knows how much of the table had come when its instance was copied. */
  @Test
  void aPartOfATableIsNotServedAfterAnUpdate() {
    server.create("Music");
    nameSwapOfLongAgo("Music", TableSwap.Role.COPY);
    assertTrue(
        server
            .client
            .fails("UpdateTable", "{'TableName':'Music','DeletionProtectionEnabled':true}")
            .contains("in a swap"),
        "[RT-5/part]");
    server.client.ok("DeleteTable", "{'TableName':'Music'}");
  }

  /** The copy of its database was made while the table was on the other side. */
  @Test
  void aSideThatIsRestoredToATimeWhenTheTableWasElsewhereIsRecovered() {
    server.fill("Music");
    swap("Music");
    server.awaitState("Music", "CUT_OVER");
    server.writeAll("Music", 10);
    TableSwap old = LocatedTable.of("left", server.stored("left", "Music")).swap();
    server.swaps.back(SwapServer.ACCOUNT, List.of("Music"));
    SwapServer.await("the table is back", () -> server.status("Music").switches() == 2);
    LocatedTable unused =
        server.sides.alter(
            LocatedTable.of("left", server.stored("left", "Music")),
            old,
            SwapContext.defaultDeadline());
    server.swaps.finish(SwapServer.ACCOUNT, List.of("Music"));
    SwapSummary held = server.awaitState("Music", "CUT_OVER");
    assertTrue(held.problem().contains("'left' has lost the table"), "[RT-5/restored] " + held);
    server.swaps.recover(SwapServer.ACCOUNT, List.of("Music"));
    server.awaitState("Music", "ENDED");
    assertEquals("right", server.servedBy("Music"), "[RT-5/restored] the later state is served");
    server.assertWritten("Music", 10);
  }

  /** The copy of its database was made while the table was only just coming. */
  @Test
  void aPartThatIsRestoredIsNotServed() {
    server.fill("Music");
    swap("Music");
    server.awaitState("Music", "CUT_OVER");
    restoreToFilling("right", 0);
    assertRecovered("right", "left");
  }

  /** The backup is of a swap before, which was aborted. */
  @Test
  void aPartOfAnEarlierSwapThatIsRestoredIsNotServed() {
    server.fill("Music");
    swap("Music");
    server.awaitState("Music", "CUT_OVER");
    restoreToFilling("right", new TableSwap("earlier", TableSwap.Role.COPY, 0, "left"));
    assertRecovered("right", "left");
  }

  /** What was left was in memory. */
  @Test
  void aPartThatIsRestoredWhileNothingElseIsLeftCanBeDeleted() {
    server.fill("Music");
    swap("Music");
    server.awaitState("Music", "CUT_OVER");
    restoreToFilling("right", 0);
    server.lose("left", "Music");
    server.swaps.finish(SwapServer.ACCOUNT, List.of("Music"));
    server.awaitState("Music", "ENDED");
    server.client.ok("DeleteTable", "{'TableName':'Music'}");
    SwapServer.await(
        "the name is free", () -> server.client.ok("ListTables", "{}").equals("{'TableNames':[]}"));
  }

  /** As before, but it had the table once: a mixture of old and new. */
  @Test
  void aMixtureThatIsRestoredIsNotServed() {
    server.fill("Music");
    swap("Music");
    server.awaitState("Music", "CUT_OVER");
    server.writeAll("Music", 10);
    server.swaps.back(SwapServer.ACCOUNT, List.of("Music"));
    SwapServer.await("the table is back", () -> server.status("Music").switches() == 2);
    restoreToFilling("left", 1);
    assertRecovered("left", "right");
    server.assertWritten("Music", 10);
  }

  /** Has the side that serves lack an item, and say that it is being filled. */
  private void restoreToFilling(String instance, long generation) {
    TableSwap swap = LocatedTable.of(instance, server.stored(instance, "Music")).swap();
    restoreToFilling(instance, swap.with(TableSwap.Role.COPY, generation));
  }

  private void restoreToFilling(String instance, TableSwap swap) {
    server.delete("Music", 5);
    LocatedTable whole = LocatedTable.of(instance, server.stored(instance, "Music"));
    LocatedTable unused = server.sides.alter(whole, swap, SwapContext.defaultDeadline());
  }

  /** Whatever is asked for before it is recovered, the whole side stays, and nothing is served. */
  private void assertRecovered(String restored, String whole) {
    for (Consumer<List<String>> wish :
        List.<Consumer<List<String>>>of(
            tables -> server.swaps.back(SwapServer.ACCOUNT, tables),
            tables -> server.swaps.finish(SwapServer.ACCOUNT, tables))) {
      assertEquals(
          400,
          server.client.send("Scan", "{'TableName':'Music','Limit':1}").status(),
          "[RT-5/part-served] a read");
      wish.accept(List.of("Music"));
      SwapSummary held = server.awaitState("Music", "CUT_OVER");
      assertTrue(
          held.problem().contains("'" + restored + "' has lost the table"),
          "[RT-5/part-served] " + held);
    }
    server.swaps.recover(SwapServer.ACCOUNT, List.of("Music"));
    server.awaitState("Music", "ENDED");
    assertEquals(whole, server.servedBy("Music"), "[RT-5/part-served] the whole side is served");
    assertTrue(server.get("Music", 5).contains("'first5'"), "[RT-5/part-served] an item");
  }

  /** The job that gave the way back up is still there when the next wish comes. */
  @Test
  void aFinishRightAfterAnAbortedWayBackEndsTheCapture() {
    server.fill("Music");
    swap("Music");
    server.awaitState("Music", "CUT_OVER");
    AtomicBoolean aborted = new AtomicBoolean();
    AtomicBoolean finished = new AtomicBoolean();
    reached =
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

  /** Its instance was uninstalled for good once the table had left it. */
  @Test
  void aSwapThatCannotEndIsFollowedByAnother() {
    server.fill("Music");
    followSwapThatCannotEnd();
  }

  /** Has Music on 'volatile', and what it left on 'left' uninstalled with that. */
  private void followSwapThatCannotEnd() {
    swap("Music");
    server.awaitState("Music", "CUT_OVER");
    CountDownLatch released = new CountDownLatch(1);
    writeAt(SwapStep.RELEASED, "Music", released::countDown);
    uninstall("left");
    server.swaps.finish(SwapServer.ACCOUNT, List.of("Music"));
    awaitLatch(released);
    server.swaps.begin(SwapServer.ACCOUNT, List.of("Music"), "volatile", true);
    SwapSummary held = awaitOver();
    assertEquals("CUT_OVER", held.state(), "[RT-5/uninstalled] " + held);
    assertEquals("volatile", server.status("Music").from(), "[RT-5/uninstalled] " + held);
  }

  @Test
  @Tag("DROP-11")
  void whatATableLeftOnAnUninstalledInstanceIsAnOrphanOnceThatIsBack() {
    server.fill("Music");
    server.client.ok("UpdateTable", "{'TableName':'Music','DeletionProtectionEnabled':true}");
    server.awaitActive("Music");
    followSwapThatCannotEnd();
    installAgain("left");
    List<OrphanSummary> orphans = server.tables.orphans();
    assertEquals(1, orphans.size(), "[RT-5/left-over] " + orphans);
    OrphanSummary left = orphans.get(0);
    assertEquals("left", left.instance());
    assertTrue(left.problem().contains("'volatile' serves"), left.problem());
    for (String instance : List.of("right", "volatile")) {
      assertEquals(
          List.of(),
          server.tables.reclaim(instance, List.of(left.data())),
          "[RT-5/left-over] both sides of the swap that holds stay");
    }
    assertEquals(List.of(left.data()), server.tables.reclaim("left", List.of(left.data())));
    SwapServer.await("it is gone", () -> server.stored("left", "Music") == null);
    assertEquals("volatile", server.servedBy("Music"));
    server.assertAlike("Music", "volatile", "right");
  }

  /** Two engines on the same databases: the second one has the source's revision in its cache. */
  @Test
  void anotherServerFollowsTheTable() {
    server.fill("Music");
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
  void whatCannotBeIsRefusedBeforeItBegins() {
    server.create("Music");
    assertRefused("no such target", "nowhere", "'nowhere' is running; backend:list shows");
    assertRefused("it is there", "left", "is on 'left' already");
    assertRefused("it is lost when it stops", "volatile", "--volatile");
    assertEquals(
        List.of(),
        server
            .swaps
            .plan(SwapServer.ACCOUNT, List.of("Music"), "volatile", true)
            .get(0)
            .refusals());
    SwapPlan plan = server.swaps.plan(SwapServer.ACCOUNT, List.of("Music"), "right", false).get(0);
    assertEquals(List.of(), plan.refusals());
    assertEquals("left", plan.from());
    assertThrows(
        AdminException.class,
        () -> server.swaps.begin(SwapServer.ACCOUNT, List.of("None"), "right", false));
    assertThrows(
        AdminException.class, () -> server.swaps.back(SwapServer.ACCOUNT, List.of("Music")));
    CountDownLatch looked = new CountDownLatch(1);
    CountDownLatch held = new CountDownLatch(1);
    writeAt(
        SwapStep.LOADED,
        "Music",
        () -> {
          held.countDown();
          awaitLatch(looked);
        });
    swap("Music");
    awaitLatch(held);
    assertRefused("it is in a swap", "right", "is in a swap between 'left' and 'right'");
    assertTrue(server.client.fails("DeleteTable", "{'TableName':'Music'}").contains("in a swap"));
    assertTrue(
        server
            .client
            .fails("UpdateTable", "{'TableName':'Music','DeletionProtectionEnabled':true}")
            .contains("in a swap"));
    looked.countDown();
    server.awaitState("Music", "CUT_OVER");
    server.swaps.finish(SwapServer.ACCOUNT, List.of("Music"));
    server.awaitState("Music", "ENDED");
    assertEquals("right", server.servedBy("Music"));
    server.client.ok("DeleteTable", "{'TableName':'Music'}");
  }

  private void assertRefused(String why, String to, String sentence) {
    AdminException refusal =
        assertThrows(
            AdminException.class,
            () -> server.swaps.begin(SwapServer.ACCOUNT, List.of("Music"), to, false),
            why);
    assertTrue(refusal.getMessage().contains(sentence), refusal::getMessage);
    SwapPlan plan = server.swaps.plan(SwapServer.ACCOUNT, List.of("Music"), to, false).get(0);
    assertTrue(String.join(" ", plan.refusals()).contains(sentence), plan::toString);
  }

  /** The server dies between the commit point and everything after it: the next call goes on. */
  @Test
  void aSwitchWhoseServerDiedServesAtTheNextCall() {
    server.fill("Music");
    dieAt(SwapStep.MOVED, () -> swap("Music"));
    assertEquals(
        TableSwap.Role.COPY,
        LocatedTable.of("right", server.stored("right", "Music")).swap().role());
    server = open();
    assertTrue(server.get("Music", 5).contains("'first5'"), "[RT-5/follow] a read");
    server.put("Music", 5, "after");
    assertEquals("right", server.servedBy("Music"), "[RT-5/follow]");
    SwapSummary held = server.awaitState("Music", "CUT_OVER");
    assertEquals("right", held.from());
    assertNotNull(server.stored("left", "Music"));
    assertTrue(server.get("Music", 5).contains("'after'"));
  }

  /** Has the server end when a step of Music's swap has been done; another one is to be opened. */
  private void dieAt(SwapStep last, Runnable begin) {
    CountDownLatch died = new CountDownLatch(1);
    CountDownLatch never = new CountDownLatch(1);
    writeAt(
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
    reached = (table, step) -> {};
  }

  /** As where another database took the place of the one that the table was in. */
  @Test
  void anotherTableOfTheNameIsNotRead() {
    server.create("Music");
    LocatedTable there = LocatedTable.of("left", server.stored("left", "Music"));
    server.swapping.openSnapshot(there).close();
    TableDefinition table = there.definition();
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
        () -> server.swapping.openSnapshot(new LocatedTable("left", there.stored(), expected)));
  }

  /** The registry still names the side that was left. */
  @Test
  void anExportReadsTheSideThatServes() throws Exception {
    server.fill("Music");
    Path file = folder.resolve("music.jsonl");
    writeAt(
        SwapStep.MOVED,
        "Music",
        () -> {
          server.put("Music", 5, "since");
          ExportSummary unused =
              new SnapshotAdmin(
                      server.backends, server.swapping.registry(), server.swapping.snapshots())
                  .export(ExportRequest.of(SwapServer.ACCOUNT, "Music", file), sofar -> true);
        });
    swap("Music");
    server.awaitState("Music", "CUT_OVER");
    assertTrue(Files.readString(file).contains("since"), "[RT-5/export] what was written since");
  }

  /** As a source in memory: the process that switched took it along before the registry knew. */
  @Test
  void aSourceThatIsLostRightAfterTheSwitchIsNotMissed() {
    server.fill("Music");
    dieAt(SwapStep.SERVING, () -> swap("Music"));
    server.lose("left", "Music");
    server = open();
    SwapSummary held = awaitOver();
    assertEquals("CUT_OVER", held.state(), "[RT-5/lost-source] " + held);
    assertEquals("right", held.from(), "[RT-5/lost-source] " + held);
    assertEquals("right", server.servedBy("Music"));
    assertTrue(server.get("Music", 5).contains("'first5'"), "[RT-5/lost-source] a read");
    server.swaps.finish(SwapServer.ACCOUNT, List.of("Music"));
    server.awaitState("Music", "ENDED");
    server.put("Music", 5, "after");
  }

  /** The side that a table left was lost; the way back fills it anew, and is interrupted. */
  @Test
  void aWayBackToALostSideBeginsAgainAfterItsServerDied() {
    interruptWayBack();
    server = open();
    awaitOver();
    assertEquals("left", server.servedBy("Music"), "[RT-5/part] " + server.status("Music"));
    server.assertAlike("Music", "left", "right");
  }

  @Test
  void aPartOfATableIsNotRecovered() {
    interruptWayBack();
    server.lose("right", "Music");
    server = open();
    server.awaitState("Music", "CUT_OVER");
    AdminException refusal =
        assertThrows(
            AdminException.class,
            () -> server.swaps.recover(SwapServer.ACCOUNT, List.of("Music")),
            "[RT-5/part-recovered]");
    assertTrue(refusal.getMessage().contains("a part only"), refusal::getMessage);
  }

  private void interruptWayBack() {
    server.fill("Music");
    swap("Music");
    server.awaitState("Music", "CUT_OVER");
    server.lose("left", "Music");
    dieAt(SwapStep.CREATED, () -> server.swaps.back(SwapServer.ACCOUNT, List.of("Music")));
  }

  /** The swap has let go of the table, and has not yet cleared away what is left of it. */
  @Test
  void aTableThatIsDeletedWhileItsSwapEndsTakesItsOtherSideAlong() {
    server.fill("Music");
    swap("Music");
    server.awaitState("Music", "CUT_OVER");
    writeAt(
        SwapStep.RELEASED, "Music", () -> server.client.ok("DeleteTable", "{'TableName':'Music'}"));
    server.swaps.finish(SwapServer.ACCOUNT, List.of("Music"));
    SwapSummary ended = awaitOver();
    assertEquals("ENDED", ended.state(), "[RT-5/deleted] " + ended);
    assertNull(server.stored("left", "Music"), "[RT-5/deleted] the other side");
    SwapServer.await(
        "DeleteTable is through",
        () -> server.client.ok("ListTables", "{}").equals("{'TableNames':[]}"));
    server.create("Music");
    swap("Music");
    server.awaitState("Music", "CUT_OVER");
  }

  /** Its instance comes back once the table is gone and no name leads to it. */
  @Test
  void theOtherSideOfADeletedTableGoesWhenItsInstanceIsBack() {
    server.fill("Music");
    swap("Music");
    server.awaitState("Music", "CUT_OVER");
    CountDownLatch deleted = new CountDownLatch(1);
    writeAt(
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
        "DeleteTable is through",
        () -> server.client.ok("ListTables", "{}").equals("{'TableNames':[]}"));
    installAgain("left");
    SwapSummary ended = awaitOver();
    assertEquals("ENDED", ended.state(), "[RT-5/deleted] " + ended);
    SwapServer.await("the other side is gone", () -> server.stored("left", "Music") == null);
  }
}
