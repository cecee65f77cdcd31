package io.stillpoint.engine.table.swap;

import static io.stillpoint.engine.testing.Waits.LARGE_WORK_TIMEOUT;
import static io.stillpoint.engine.testing.Waits.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.admin.SwapPhase;
import io.stillpoint.engine.admin.SwapSummary;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.testing.TestBackend;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that a swap completes when clients write faster than it replicates. Unless writes are
 * paused, the target delays each load until many more writes have been acknowledged.
 */
@Tag("RT-5")
@Tag("ci")
class SwapThrottlingTest {
  private static final int WRITERS = 4;
  private static final int KEYS = 1_000;

  /** More than the backlog that is left for a write pause. */
  private static final int WRITES_PER_LOAD = CatchUpPass.SMALL_BACKLOG + 50;

  private final AtomicInteger next = new AtomicInteger();
  private final AtomicInteger written = new AtomicInteger();
  private final Queue<String> problems = new ConcurrentLinkedQueue<>();
  private final ExecutorService clients = Executors.newFixedThreadPool(WRITERS);
  private volatile boolean stopped;
  private Map<String, TestBackend> instances;
  private SwapServer server;

  /** Calls {@code delay} with the number of items before the storage loads them. */
  private static StorageEngine delayingLoads(StorageEngine storage, IntConsumer delay) {
    return (StorageEngine)
        Proxy.newProxyInstance(
            StorageEngine.class.getClassLoader(),
            new Class<?>[] {StorageEngine.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("loadItems")
                  || (method.getName().equals("load") && arguments[1].equals(Spaces.ITEMS))) {
                delay.accept(((List<?>) arguments[arguments.length - 2]).size());
              }
              try {
                return method.invoke(storage, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  private void start(IntConsumer loadDelay, Runnable onPause) {
    instances =
        Map.of(
            "local", TestBackend.inMemory(),
            "left", TestBackend.inMemory(),
            "right", TestBackend.inMemory().decorate(storage -> delayingLoads(storage, loadDelay)));
    server =
        new SwapServer(
            instances,
            (table, step) -> {
              if (step == SwapStep.PAUSED) {
                problems.add(server.status(table).problem().orElse(""));
                onPause.run();
              }
            });
    server.createWithItems("Music");
  }

  @AfterEach
  void stop() {
    stopped = true;
    clients.shutdownNow();
    server.close();
    instances.values().forEach(TestBackend::close);
  }

  private void fallBehind() {
    if (!isPaused()) {
      int enough = written.get() + WRITES_PER_LOAD;
      await(
          WRITES_PER_LOAD + " keys were written during a load",
          () -> stopped || written.get() >= enough);
    } else if (!hasReported("written to faster")) {
      // Use up the time for draining, so that the first pause leaves keys behind.
      await("the drain has timed out", Deadline.after(Duration.ofMillis(110))::hasPassed);
    }
  }

  private boolean hasReported(String text) {
    return problems.stream().anyMatch(problem -> problem.contains(text));
  }

  private boolean isPaused() {
    return LocatedTable.of("left", server.stored("left", "Music")).definition().isPaused();
  }

  private void write() {
    while (!stopped) {
      int number = next.getAndIncrement();
      server.put("Music", number % KEYS, "write" + number);
      written.incrementAndGet();
    }
  }

  @Test
  void completesWhenWritersOutpaceReplication() throws Exception {
    start(entries -> fallBehind(), () -> {});
    List<Future<?>> writers = new ArrayList<>();
    for (int i = 0; i < WRITERS; i++) {
      writers.add(clients.submit(this::write));
    }
    server.swaps.begin(SwapServer.ACCOUNT, List.of("Music"), "right", false);
    SwapSummary summary = server.awaitState("Music", "CUT_OVER");
    assertEquals("right", server.servedBy("Music"), summary::toString);
    stopped = true;
    for (Future<?> writer : writers) {
      writer.get(20, TimeUnit.SECONDS);
    }
    assertEquals(
        Math.max(SwapServer.ITEMS, Math.min(KEYS, next.get())),
        server.dump("right", "Music", SwapServer.INDEX).size());
    assertTrue(hasReported("written to faster"), problems::toString);
  }

  /** The keys ascend in one partition, so a pass over them never reaches the last one. */
  @Test
  @Tag("slow")
  void completesWhenWritersAppendAheadOfThePass() {
    start(
        entries -> {
          int appended = isPaused() ? 0 : entries * 5 / 4;
          for (int i = 0; i < appended; i++) {
            server.put("Music", 7 * (SwapServer.ITEMS + next.getAndIncrement()), "appended");
          }
        },
        () -> {});
    server.swaps.begin(SwapServer.ACCOUNT, List.of("Music"), "right", false);
    // The loads append over 10,000 items, one at a time, before the backlog is gone.
    server.awaitState("Music", "CUT_OVER", LARGE_WORK_TIMEOUT);
    assertEquals(
        SwapServer.ITEMS + next.get(), server.dump("right", "Music", SwapServer.INDEX).size());
  }

  @Test
  void completesWhenWritersAppendAheadOfTheCopy() {
    start(
        entries -> {
          int appended =
              server.status("Music").phase().equals(Optional.of(SwapPhase.COPYING))
                  ? entries * 10
                  : 0;
          for (int i = 0; i < appended; i++) {
            // The last partition, which the scan cannot leave.
            server.put("Music", 7 * (SwapServer.ITEMS + next.getAndIncrement()) + 6, "appended");
          }
        },
        () -> {});
    server.swaps.begin(SwapServer.ACCOUNT, List.of("Music"), "right", false);
    assertEquals(Optional.empty(), server.awaitState("Music", "CUT_OVER").problem());
    assertEquals(
        SwapServer.ITEMS + next.get(), server.dump("right", "Music", SwapServer.INDEX).size());
  }

  @Test
  void keepsSayingWhyWhileItCatchesUpForAnotherAttempt() {
    start(
        entries -> {
          if (problems.size() == 1 && !isPaused()) {
            await("the time slice has ended", Deadline.after(Duration.ofSeconds(1))::hasPassed);
          }
        },
        () -> {
          // The first of these writes waits for the whole budget, and then ends the pause.
          for (int key = 0; key < WRITES_PER_LOAD && problems.size() == 1; key++) {
            server.put("Music", key, "late");
          }
        });
    server.swaps.begin(SwapServer.ACCOUNT, List.of("Music"), "right", false);
    server.awaitState("Music", "CUT_OVER");
    assertTrue(List.copyOf(problems).get(1).contains("did not respond"), problems::toString);
    assertEquals(Optional.empty(), server.status("Music").problem());
  }
}
