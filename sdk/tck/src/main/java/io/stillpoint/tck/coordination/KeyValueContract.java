package io.stillpoint.tck.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.error.StaleRevisionException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Verifies the compare-and-set semantics of the versioned key-value store. */
@Tag("COORD-1")
public abstract class KeyValueContract extends CoordinationContractTest {
  @Test
  void createsReadsUpdatesAndDeletesRow() {
    VersionedRow created = keyValues().create("c", "k", text("1"), defaultDeadline());
    assertEquals(Optional.of(created), keyValues().get("c", "k", defaultDeadline()));
    assertEquals(Optional.empty(), keyValues().get("other", "k", defaultDeadline()));
    VersionedRow updated =
        keyValues().update("c", "k", created.revision(), text("2"), defaultDeadline());
    assertTrue(updated.revision() > created.revision());
    assertEquals(Optional.of(updated), keyValues().get("c", "k", defaultDeadline()));
    keyValues().delete("c", "k", updated.revision(), defaultDeadline());
    assertEquals(Optional.empty(), keyValues().get("c", "k", defaultDeadline()));
  }

  @Test
  void rejectsChangeWithStaleRevision() {
    VersionedRow first = keyValues().create("c", "k", text("1"), defaultDeadline());
    VersionedRow second =
        keyValues().update("c", "k", first.revision(), text("2"), defaultDeadline());
    assertStale(
        second.revision(),
        () -> keyValues().update("c", "k", first.revision(), text("3"), defaultDeadline()));
    assertStale(
        second.revision(), () -> keyValues().delete("c", "k", first.revision(), defaultDeadline()));
    assertStale(
        second.revision(), () -> keyValues().create("c", "k", text("3"), defaultDeadline()));
    assertStale(0, () -> keyValues().update("c", "none", 1, text("3"), defaultDeadline()));
    assertEquals(Optional.of(second), keyValues().get("c", "k", defaultDeadline()));
  }

  @Test
  void neverReusesRowRevision() {
    VersionedRow first = keyValues().create("c", "k", text("1"), defaultDeadline());
    keyValues().delete("c", "k", first.revision(), defaultDeadline());
    VersionedRow again = keyValues().create("c", "k", text("1"), defaultDeadline());
    assertTrue(
        again.revision() > first.revision(),
        "[COORD-1/never-again] a recreated row gets a higher revision");
  }

  @Test
  void pagesRowsInKeyOrder() {
    for (String key : List.of("b", "a", "\uD83D\uDE00", "\uFFFD", "Z")) {
      keyValues().create("c", key, text(key), defaultDeadline());
    }
    keyValues().create("d", "a", text("elsewhere"), defaultDeadline());
    List<String> keys = new ArrayList<>();
    String after = "";
    while (true) {
      List<VersionedRow> page = keyValues().list("c", after, 2, defaultDeadline());
      page.forEach(row -> keys.add(row.key()));
      if (page.size() < 2) {
        break;
      }
      after = page.get(1).key();
    }
    assertEquals(List.of("Z", "a", "b", "\uFFFD", "\uD83D\uDE00"), keys);
  }

  @Test
  void letsOneWriterWinEachRound() throws Exception {
    int writers = 8;
    int rounds = 20;
    VersionedRow row = keyValues().create("c", "k", text("0"), defaultDeadline());
    AtomicInteger wins = new AtomicInteger();
    AtomicInteger losses = new AtomicInteger();
    ConcurrentLinkedQueue<Long> accepted = new ConcurrentLinkedQueue<>();
    CyclicBarrier barrier = new CyclicBarrier(writers);
    ExecutorService pool = Executors.newFixedThreadPool(writers);
    try {
      List<Future<?>> futures = new ArrayList<>();
      for (int w = 0; w < writers; w++) {
        futures.add(
            pool.submit(
                () -> {
                  for (int round = 0; round < rounds; round++) {
                    long read =
                        keyValues().get("c", "k", defaultDeadline()).orElseThrow().revision();
                    barrier.await(30, TimeUnit.SECONDS);
                    try {
                      accepted.add(
                          keyValues()
                              .update("c", "k", read, text("x"), defaultDeadline())
                              .revision());
                      wins.incrementAndGet();
                    } catch (StaleRevisionException e) {
                      losses.incrementAndGet();
                    }
                    barrier.await(30, TimeUnit.SECONDS);
                  }
                  return null;
                }));
      }
      for (Future<?> future : futures) {
        future.get(60, TimeUnit.SECONDS);
      }
    } finally {
      pool.shutdownNow();
    }
    assertEquals(rounds, wins.get());
    assertEquals(rounds * (writers - 1), losses.get());
    Set<Long> distinct = new HashSet<>(accepted);
    assertEquals(rounds, distinct.size(), "no revision is recorded twice");
    assertTrue(distinct.stream().allMatch(revision -> revision > row.revision()));
  }

  private static void assertStale(long current, Runnable call) {
    StaleRevisionException thrown = assertThrows(StaleRevisionException.class, call::run);
    assertEquals(current, thrown.currentRevision());
  }
}
