package io.stillpoint.engine.swap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.admin.SwapSummary;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.testing.TestBackend;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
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
 * A swap ends although more keys are written than are carried over in the same time: the target
 * takes nothing before so many writes were acknowledged, unless writes wait.
 */
@Tag("RT-5")
class OutrunSwapTest {
  private static final int WRITERS = 4;
  private static final int KEYS = 1_000;

  /** More than may be left for the last pause. */
  private static final int WRITES_PER_LOAD = CatchUpPass.FEW + 50;

  private final AtomicInteger next = new AtomicInteger();
  private final AtomicInteger written = new AtomicInteger();
  private final Queue<String> told = new ConcurrentLinkedQueue<>();
  private volatile boolean over;
  private SwapServer server;

  private StorageEngine outrun(StorageEngine storage) {
    return (StorageEngine)
        Proxy.newProxyInstance(
            StorageEngine.class.getClassLoader(),
            new Class<?>[] {StorageEngine.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("load") && !isPaused()) {
                int enough = written.get() + WRITES_PER_LOAD;
                SwapServer.await(
                    WRITES_PER_LOAD + " keys were written during a load",
                    () -> over || written.get() >= enough);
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
    while (!over) {
      int number = next.getAndIncrement();
      server.put("Music", number % KEYS, "write" + number);
      written.incrementAndGet();
    }
  }

  @Test
  void aSwapEndsHoweverFastItsTableIsWrittenTo() throws Exception {
    Map<String, TestBackend> instances =
        Map.of(
            "local", TestBackend.inMemory(),
            "left", TestBackend.inMemory(),
            "right", TestBackend.inMemory().through(this::outrun));
    ExecutorService clients = Executors.newFixedThreadPool(WRITERS);
    server =
        new SwapServer(
            instances,
            (table, step) -> {
              if (step == SwapStep.PAUSED) {
                told.add(server.status(table).problem());
              }
            });
    try {
      server.fill("Music");
      List<Future<?>> writers = new ArrayList<>();
      for (int i = 0; i < WRITERS; i++) {
        writers.add(clients.submit(this::write));
      }
      server.swaps.begin(SwapServer.ACCOUNT, List.of("Music"), "right", false);
      SwapSummary held = server.awaitState("Music", "CUT_OVER");
      assertEquals("right", server.servedBy("Music"), held::toString);
      over = true;
      for (Future<?> writer : writers) {
        writer.get(20, TimeUnit.SECONDS);
      }
      assertTrue(told.element().contains("written to faster"), told::toString);
    } finally {
      over = true;
      clients.shutdownNow();
      server.close();
      instances.values().forEach(TestBackend::close);
    }
  }
}
