package io.stillpoint.engine.table.swap;

import static io.stillpoint.engine.testing.Waits.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.admin.SwapSummary;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.testing.TestBackend;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that a swap completes when clients write faster than it replicates. Unless writes are
 * paused, the target delays each load until many more writes have been acknowledged.
 */
@Tag("RT-5")
class SwapThrottlingTest {
  private static final int WRITERS = 4;
  private static final int KEYS = 1_000;

  /** More than the backlog that is left for a write pause. */
  private static final int WRITES_PER_LOAD = CatchUpPass.SMALL_BACKLOG + 50;

  private final AtomicInteger next = new AtomicInteger();
  private final AtomicInteger written = new AtomicInteger();
  private final Queue<String> problems = new ConcurrentLinkedQueue<>();
  private volatile boolean stopped;
  private SwapServer server;

  private StorageEngine slowerThanWriters(StorageEngine storage) {
    return (StorageEngine)
        Proxy.newProxyInstance(
            StorageEngine.class.getClassLoader(),
            new Class<?>[] {StorageEngine.class},
            (proxy, method, arguments) -> {
              boolean loadsItems =
                  method.getName().equals("loadItems")
                      || (method.getName().equals("load") && arguments[1].equals(Spaces.ITEMS));
              if (loadsItems && !isPaused()) {
                int enough = written.get() + WRITES_PER_LOAD;
                await(
                    WRITES_PER_LOAD + " keys were written during a load",
                    () -> stopped || written.get() >= enough);
              } else if (loadsItems
                  && problems.stream()
                      .noneMatch(problem -> problem.contains("written to faster"))) {
                // Use up the time for draining, so that the first pause leaves keys behind.
                Deadline drained = Deadline.after(Duration.ofMillis(110));
                await("the drain has timed out", drained::hasPassed);
              }
              try {
                return method.invoke(storage, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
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
    Map<String, TestBackend> instances =
        Map.of(
            "local", TestBackend.inMemory(),
            "left", TestBackend.inMemory(),
            "right", TestBackend.inMemory().decorate(this::slowerThanWriters));
    ExecutorService clients = Executors.newFixedThreadPool(WRITERS);
    server =
        new SwapServer(
            instances,
            (table, step) -> {
              if (step == SwapStep.PAUSED) {
                problems.add(server.status(table).problem());
              }
            });
    try {
      server.createWithItems("Music");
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
      assertTrue(
          problems.stream().anyMatch(problem -> problem.contains("written to faster")),
          problems::toString);
    } finally {
      stopped = true;
      clients.shutdownNow();
      server.close();
      instances.values().forEach(TestBackend::close);
    }
  }
}
