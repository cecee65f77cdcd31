package io.stillpoint.engine.swap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.SwapRecord;
import io.stillpoint.engine.catalog.TableRegistration;
import io.stillpoint.engine.testing.TestBackend;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A server that stood still between its look at a table and the step that follows, while others
 * moved the table on: the step is done late, from what was seen then.
 */
@Tag("RT-5")
class WokenServerTest {
  private static final List<String> MUSIC = List.of("Music");

  private final Map<String, TestBackend> instances =
      Map.of(
          "local", TestBackend.inMemory(),
          "left", TestBackend.inMemory().through(this::asleep),
          "right", TestBackend.inMemory().through(this::asleep));
  private final AtomicReference<Seen> seen = new AtomicReference<>();
  private final AtomicReference<Stand> stand = new AtomicReference<>();
  private final AtomicReference<Sleep> sleep = new AtomicReference<>();
  private final SwapServer server = new SwapServer(instances, this::look);

  /** What a server has looked at before it tells the registry that the table is on 'right'. */
  private record Seen(SwapRecord row, LocatedTable left) {}

  /** Has the server that is awake wait once it has done a step. */
  private record Stand(SwapStep at, CountDownLatch there, CountDownLatch go) {
    Stand(SwapStep at) {
      this(at, new CountDownLatch(1), new CountDownLatch(1));
    }
  }

  /** What others do before a call of the sleeper's thread to a storage. */
  private record Sleep(Thread sleeper, String before, Runnable others) {}

  private StorageEngine asleep(StorageEngine storage) {
    return (StorageEngine)
        Proxy.newProxyInstance(
            StorageEngine.class.getClassLoader(),
            new Class<?>[] {StorageEngine.class},
            (proxy, method, arguments) -> {
              Sleep now = sleep.get();
              if (now != null
                  && now.sleeper() == Thread.currentThread()
                  && now.before().equals(method.getName())
                  && sleep.compareAndSet(now, null)) {
                now.others().run();
              }
              try {
                return method.invoke(storage, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  private static void await(CountDownLatch latch) {
    try {
      assertTrue(latch.await(30, TimeUnit.SECONDS), "waited 30 s in vain");
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  /** Returns once the server that is awake has done a step, and waits. */
  private Stand standAt(SwapStep step, Runnable begin) {
    Stand next = new Stand(step);
    stand.set(next);
    begin.run();
    await(next.there());
    return next;
  }

  /** Does one step for Music's swap, asleep before the first such call. */
  private void stepAsleep(String before, Runnable others) {
    SwapRecord row = row("Music");
    SwapJobHandler work =
        new SwapJobHandler(server.swapping, SwapJobPayload.of(row), row.cutovers(), Bytes.EMPTY);
    sleep.set(new Sleep(Thread.currentThread(), before, others));
    work.step();
    work.close();
    assertNull(sleep.get(), "it slept");
  }

  private SwapRecord row(String table) {
    return server
        .swapping
        .records()
        .find(SwapServer.ACCOUNT, table, SwapContext.defaultDeadline())
        .orElseThrow();
  }

  private void look(String table, SwapStep step) {
    Stand now = stand.get();
    if (now != null && now.at() == step && stand.compareAndSet(now, null)) {
      now.there().countDown();
      await(now.go());
    }
    if (step == SwapStep.SERVING && seen.get() == null) {
      SwapRecord row = row(table);
      seen.set(new Seen(row, side("left", row)));
    }
  }

  private LocatedTable side(String instance, SwapRecord row) {
    return server
        .sides
        .describe(instance, row.table(), SwapContext.defaultDeadline())
        .orElseThrow();
  }

  @AfterEach
  void stop() {
    server.close();
    instances.values().forEach(TestBackend::close);
  }

  private void begin() {
    server.fill("Music");
    server.swaps.begin(SwapServer.ACCOUNT, MUSIC, "right", true);
  }

  private void back() {
    server.swaps.back(SwapServer.ACCOUNT, MUSIC);
  }

  private void abort() {
    server.swaps.abort(SwapServer.ACCOUNT, MUSIC);
  }

  /** The table goes to 'right' and comes back. */
  private void moveThereAndBack() {
    begin();
    server.awaitState("Music", "CUT_OVER");
    back();
    awaitBack();
  }

  private void awaitBack() {
    SwapServer.await(
        "the table is on 'left' again",
        () -> {
          var swap = server.status("Music");
          return swap.state().equals("CUT_OVER") && swap.from().equals("left");
        });
  }

  private void assertServedAsBefore() {
    assertEquals("left", server.servedBy("Music"), "[RT-5/woken]");
    assertTrue(server.get("Music", 5).contains("'first5'"), "[RT-5/woken] an item");
  }

  @Test
  void itDeletesNoTableThatCameBack() {
    moveThereAndBack();
    assertThrows(
        StaleRevisionException.class,
        () -> new TargetProvisioner(server.swapping).delete(seen.get().left()),
        "[RT-5/woken] the side that was left serves by now");
    assertServedAsBefore();
  }

  @Test
  void itDoesNotNameTheSideThatTheTableLeft() {
    moveThereAndBack();
    SwapRecord row = seen.get().row();
    assertThrows(
        StaleRevisionException.class,
        () -> new CutoverFinalizer(server.swapping, row).complete(seen.get().left()),
        "[RT-5/woken] the table is not where it went then");
    TableRegistration registered =
        server
            .swapping
            .registry()
            .get(row.account(), row.name(), row.table(), SwapContext.defaultDeadline());
    assertEquals("left", registered.instance(), "[RT-5/woken] the registry");
    assertServedAsBefore();
  }

  @Test
  void itBeginsNoSwapThatHasEnded() {
    Stand awake = standAt(SwapStep.CAPTURING, this::begin);
    stepAsleep(
        "describe",
        () -> {
          abort();
          awake.go().countDown();
          server.awaitState("Music", "ENDED");
        });
    assertNull(side("left", row("Music")).swap(), "[RT-5/woken] the table is in no swap");
    server.client.ok("DeleteTable", "{'TableName':'Music'}");
  }

  @Test
  void itHasNoSideServeThatIsBeingFilledByNow() {
    begin();
    server.awaitState("Music", "CUT_OVER");
    Stand filling = standAt(SwapStep.CREATED, this::back);
    abort();
    AtomicReference<Stand> again = new AtomicReference<>();
    stepAsleep(
        "describe",
        () -> {
          filling.go().countDown();
          server.awaitState("Music", "CUT_OVER");
          back();
          awaitBack();
          again.set(standAt(SwapStep.CREATED, this::back));
        });
    assertServedAsBefore();
    again.get().go().countDown();
  }

  @Test
  void itDeletesNoSideThatOthersMade() {
    Stand awake = standAt(SwapStep.CAPTURING, this::begin);
    stepAsleep(
        "create",
        () -> {
          awake.go().countDown();
          server.awaitState("Music", "CUT_OVER");
          back();
          awaitBack();
        });
    assertNotNull(
        server.stored("right", "Music"), "[RT-5/woken] the side that the table left is kept");
  }

  @Test
  void itLeavesNoCopyOfASwapThatHasEnded() {
    Stand awake = standAt(SwapStep.CAPTURING, this::begin);
    stepAsleep(
        "create",
        () -> {
          abort();
          awake.go().countDown();
          server.awaitState("Music", "ENDED");
        });
    SwapServer.await(
        "[RT-5/woken] the copy is gone", () -> server.stored("right", "Music") == null);
  }
}
