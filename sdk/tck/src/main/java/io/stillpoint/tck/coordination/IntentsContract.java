package io.stillpoint.tck.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.Intent;
import io.stillpoint.api.coordination.Intents;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Verifies that intents are idempotent by key and mutually exclusive by scope. */
@Tag("COORD-3")
public abstract class IntentsContract extends CoordinationContractTest {
  private Intents intents() {
    return coordinationStore().intents();
  }

  private Intents.BeginResult begin(String key, String scope) {
    return intents().begin(key, scope, "CreateTable", text("payload of " + key), defaultDeadline());
  }

  private static Intent created(Intents.BeginResult result) {
    return assertInstanceOf(Intents.BeginResult.Created.class, result).intent();
  }

  @Test
  void returnsExistingIntentForSameKey() {
    Intent intent = created(begin("k", "s"));
    assertEquals(
        new Intent("k", "s", "CreateTable", text("payload of k"), true, Bytes.EMPTY), intent);
    assertEquals(new Intents.BeginResult.Existing(intent), begin("k", "another scope"));
    assertTrue(intents().complete("k", text("done"), defaultDeadline()));
    assertFalse(intents().complete("k", text("again"), defaultDeadline()));
    Intent completed =
        assertInstanceOf(Intents.BeginResult.Existing.class, begin("k", "s")).intent();
    assertFalse(completed.active());
    assertEquals(text("done"), completed.result());
  }

  @Test
  void allowsOneActiveIntentPerScope() {
    Intent holder = created(begin("k1", "s"));
    assertEquals(
        new Intents.BeginResult.Busy(holder),
        begin("k2", "s"),
        "[COORD-3/one-active] a scope has one active operation at a time");
    created(begin("k3", "another scope"));
    intents().complete("k1", Bytes.EMPTY, defaultDeadline());
    created(begin("k2", "s"));
  }

  @Test
  void listsActiveIntentsInStartOrder() throws Exception {
    created(begin("z", "1"));
    created(begin("a", "2"));
    created(begin("m", "3"));
    intents().complete("a", Bytes.EMPTY, defaultDeadline());
    assertEquals(
        List.of("z", "m"), intents().active(defaultDeadline()).stream().map(Intent::key).toList());
    if (isDurable()) {
      reopen();
      assertEquals(
          List.of("z", "m"),
          intents().active(defaultDeadline()).stream().map(Intent::key).toList());
    }
  }

  @Test
  void letsOneConcurrentBeginWin() throws Exception {
    int callers = 8;
    CyclicBarrier barrier = new CyclicBarrier(callers);
    ExecutorService pool = Executors.newFixedThreadPool(callers);
    int created = 0;
    int busy = 0;
    try {
      List<Future<Intents.BeginResult>> futures = new ArrayList<>();
      for (int c = 0; c < callers; c++) {
        String key = "k" + c;
        futures.add(
            pool.submit(
                () -> {
                  barrier.await(30, TimeUnit.SECONDS);
                  return begin(key, "one scope");
                }));
      }
      for (Future<Intents.BeginResult> future : futures) {
        Intents.BeginResult result = future.get(30, TimeUnit.SECONDS);
        created += result instanceof Intents.BeginResult.Created ? 1 : 0;
        busy += result instanceof Intents.BeginResult.Busy ? 1 : 0;
      }
    } finally {
      pool.shutdownNow();
    }
    assertEquals(1, created);
    assertEquals(callers - 1, busy);
    assertEquals(1, intents().active(defaultDeadline()).size());
  }
}
