package io.stillpoint.tck.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.tck.snapshot.ContractAssertions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Restart, abort and deadlines. */
public abstract class LifecycleContract extends ContractTest {
  @Test
  @Tag("DDB-12")
  void whatWasAcknowledgedIsThereAfterARestart() throws Exception {
    StoredTable table = createTable("Music");
    put(table.at(), key("p", "a"), "a");
    reopen();
    if (isDurable()) {
      assertEquals(List.of(table), storage().tables(defaultDeadline()));
      assertEquals("a", value(table.at(), key("p", "a")));
    } else {
      assertEquals(List.of(), storage().tables(defaultDeadline()), "durable=false means gone");
    }
  }

  @Test
  void anAbortedInstanceRefusesCallsAsTransient() {
    StoredTable table = createTable("Music");
    storage().abort();
    assertThrows(TransientException.class, () -> value(table.at(), key("p", "a")));
    assertInstanceOf(
        CommitOutcome.Transient.class,
        commit(
            table.at(),
            Change.put(table.id(), Spaces.ITEMS, key("p", "a"), Expectation.any(), text("x"))));
    assertThrows(TransientException.class, () -> storage().tables(defaultDeadline()));
  }

  /** Acknowledged or surely refused, and no call hangs; what is unknown may be either. */
  @Test
  @Tag("RT-4")
  void abortEndsEveryCallWithinASecond() throws Exception {
    StoredTable table = createTable("Music");
    int threads = 16;
    ExecutorService pool = Executors.newFixedThreadPool(threads);
    CountDownLatch busy = new CountDownLatch(threads);
    try {
      List<Future<CommitOutcome>> last = new ArrayList<>();
      for (int t = 0; t < threads; t++) {
        String partition = "w" + t;
        last.add(pool.submit(() -> writeUntilRefused(table, partition, busy)));
      }
      assertTrue(busy.await(10, TimeUnit.SECONDS), "every writer wrote once within 10 s");
      storage().abort();
      long aborted = System.nanoTime();
      for (Future<CommitOutcome> outcome : last) {
        CommitOutcome end = outcome.get(10, TimeUnit.SECONDS);
        assertTrue(
            end instanceof CommitOutcome.Transient || end instanceof CommitOutcome.Unknown,
            () -> "a call that abort ended is Transient or Unknown, not " + end);
      }
      long took = Duration.ofNanos(System.nanoTime() - aborted).toMillis();
      assertTrue(took < 1000, "calls returned " + took + " ms after abort; the bound is 1,000");
    } finally {
      pool.shutdownNow();
    }
  }

  private CommitOutcome writeUntilRefused(
      StoredTable table, String partition, CountDownLatch busy) {
    for (int i = 0; ; i++) {
      CommitOutcome outcome =
          commit(
              table.at(),
              Change.put(
                  table.id(), Spaces.ITEMS, key(partition, "" + i), Expectation.any(), text("x")));
      if (!(outcome instanceof CommitOutcome.Applied)) {
        return outcome;
      }
      if (i == 0) {
        busy.countDown();
      }
    }
  }

  /** Nobody waits on a thread of the kit's: whatever was begun has to be told by its stage. */
  @Test
  @Tag("RT-4")
  @Tag("DDB-12")
  void abortCompletesEveryCommitWithinASecond() {
    StoredTable table = createTable("Music");
    List<CompletableFuture<CommitOutcome>> begun = new ArrayList<>();
    // Large, so that they are begun faster than they are written and abort finds some that wait;
    // and begun until it has returned, so that it meets some under way however fast the backend is.
    Bytes value = text("x".repeat(16_000));
    CompletableFuture<Void> abort = null;
    while ((abort == null || !abort.isDone()) && begun.size() < 100_000) {
      begun.add(
          Commits.begin(
              storage(), one(table, key("p" + begun.size(), "a"), value), defaultDeadline()));
      if (begun.size() == 300) {
        abort = CompletableFuture.runAsync(storage()::abort);
      }
    }
    Deadline aSecond = Deadline.after(Duration.ofSeconds(1));
    for (CompletableFuture<CommitOutcome> commit : begun) {
      try {
        CommitOutcome outcome =
            commit.get(Math.max(0, aSecond.remainingNanos()), TimeUnit.NANOSECONDS);
        ContractAssertions.require(
            "RT-4/aborted-commit",
            "a commit that abort met is applied, transient or unknown",
            outcome instanceof CommitOutcome.Applied
                || outcome instanceof CommitOutcome.Transient
                || outcome instanceof CommitOutcome.Unknown,
            () -> outcome);
      } catch (TimeoutException e) {
        throw ContractAssertions.broken(
            "RT-4/commits-end",
            "every commit's stage completes within a second of abort",
            "one that did not",
            e);
      } catch (InterruptedException | ExecutionException e) {
        throw new AssertionError("a commit that abort met has an outcome", e);
      }
    }
  }

  /** However many are begun at once, and however short their time. */
  @Test
  @Tag("DDB-12")
  void everyCommitEndsSoonAfterItsDeadline() {
    StoredTable table = createTable("Music");
    boolean late = false;
    for (int bytes = 1; !late && bytes <= 16_384; bytes *= 128) {
      late = hasLateOutcomes(table, bytes);
    }
    if (isDurable()) {
      assertTrue(late, "no disk takes 48 MB within 5 ms");
    }
    Assumptions.assumeTrue(late, "not judged: no commit was late");
  }

  /**
   * Begins more than there is time for, and judges each when nothing of them can still be under
   * way.
   */
  private boolean hasLateOutcomes(StoredTable table, int bytes) {
    Bytes value = text("x".repeat(bytes));
    Deadline deadline = Deadline.after(Duration.ofMillis(5));
    List<CompletableFuture<CommitOutcome>> begun = new ArrayList<>();
    for (int i = 0; i < 3_000; i++) {
      begun.add(Commits.begin(storage(), one(table, key("p" + i, "" + bytes), value), deadline));
    }
    List<CommitOutcome> outcomes = new ArrayList<>();
    begun.forEach(commit -> outcomes.add(Commits.end(commit, deadline)));
    put(table.at(), key("last", "" + bytes), "in the order of commits");
    for (int i = 0; i < begun.size(); i++) {
      CommitOutcome outcome = outcomes.get(i);
      boolean there = value(table.at(), key("p" + i, "" + bytes)) != null;
      ContractAssertions.require(
          "DDB-12/deadline-outcome",
          "applied is there, transient never will be",
          outcome instanceof CommitOutcome.Applied
              ? there
              : outcome instanceof CommitOutcome.Transient
                  ? !there
                  : outcome instanceof CommitOutcome.Unknown,
          () -> outcome + ", and an entry " + (there ? "is" : "is not") + " there");
    }
    return outcomes.stream().anyMatch(outcome -> !(outcome instanceof CommitOutcome.Applied));
  }

  private static Batch one(StoredTable table, EntryKey key, Bytes value) {
    return new Batch(
        WriteId.fresh(),
        List.of(table.at()),
        List.of(Change.put(table.id(), Spaces.ITEMS, key, Expectation.any(), value)));
  }

  @Test
  void aCallPastItsDeadlineChangesNothing() {
    StoredTable table = createTable("Music");
    Deadline passed = new Deadline(System.nanoTime() - 1);
    CommitOutcome outcome = Commits.commit(storage(), one(table, key("p", "a"), text("x")), passed);
    assertInstanceOf(CommitOutcome.Transient.class, outcome);
    assertEquals(null, value(table.at(), key("p", "a")));
  }
}
