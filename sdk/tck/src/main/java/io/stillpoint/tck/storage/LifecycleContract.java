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
import io.stillpoint.tck.harness.Commits;
import io.stillpoint.tck.harness.ContractAssertions;
import io.stillpoint.tck.harness.ContractTest;
import io.stillpoint.tck.harness.Contracts;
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

/** Verifies restart, abort and deadline behavior. */
public abstract class LifecycleContract extends ContractTest {
  @Test
  @Tag("DDB-12")
  void keepsAcknowledgedWritesAcrossRestart() throws Exception {
    StoredTable table = createTable("Music");
    put(table.at(), key("p", "a"), "a");
    reopen();
    if (isDurable()) {
      assertEquals(List.of(table), storage().tables(defaultDeadline()));
      assertEquals("a", value(table.at(), key("p", "a")));
    } else {
      assertEquals(
          List.of(), storage().tables(defaultDeadline()), "a non-durable instance restarts empty");
    }
  }

  @Test
  void rejectsCallsAfterAbort() {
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

  @Test
  @Tag("RT-4")
  void unblocksCallsWithinOneSecondOfAbort() throws Exception {
    StoredTable table = createTable("Music");
    int threads = 16;
    ExecutorService pool = Executors.newFixedThreadPool(threads);
    CountDownLatch busy = new CountDownLatch(threads);
    try {
      List<Future<CommitOutcome>> last = new ArrayList<>();
      for (int t = 0; t < threads; t++) {
        String partition = "w" + t;
        last.add(pool.submit(() -> writeUntilRejected(table, partition, busy)));
      }
      assertTrue(busy.await(10, TimeUnit.SECONDS), "every writer wrote once within 10 s");
      storage().abort();
      long aborted = System.nanoTime();
      for (Future<CommitOutcome> outcome : last) {
        CommitOutcome end = outcome.get(10, TimeUnit.SECONDS);
        assertTrue(
            end instanceof CommitOutcome.Transient || end instanceof CommitOutcome.Unknown,
            () -> "an aborted commit is Transient or Unknown, not " + end);
      }
      long elapsed = Duration.ofNanos(System.nanoTime() - aborted).toMillis();
      assertTrue(
          elapsed < Contracts.timeLimit(Duration.ofSeconds(1)).toMillis(),
          "calls returned " + elapsed + " ms after abort; the limit is 1,000");
    } finally {
      pool.shutdownNow();
    }
  }

  private CommitOutcome writeUntilRejected(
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

  /** Covers asynchronous commits, which have no blocked caller to interrupt. */
  @Test
  @Tag("RT-4")
  @Tag("DDB-12")
  void completesCommitsWithinOneSecondOfAbort() {
    StoredTable table = createTable("Music");
    List<CompletableFuture<CommitOutcome>> commits = new ArrayList<>();
    // Large values make commits queue up. Submitting until abort returns ensures that some are in
    // flight, however fast the backend is.
    Bytes value = text("x".repeat(16_000));
    CompletableFuture<Void> abort = null;
    while ((abort == null || !abort.isDone()) && commits.size() < 100_000) {
      commits.add(
          Commits.begin(
              storage(),
              singlePut(table, key("p" + commits.size(), "a"), value),
              defaultDeadline()));
      if (commits.size() == backendUnderTest().repetitions(300)) {
        abort = CompletableFuture.runAsync(storage()::abort);
      }
    }
    Deadline oneSecond = Deadline.after(Contracts.timeLimit(Duration.ofSeconds(1)));
    for (CompletableFuture<CommitOutcome> commit : commits) {
      try {
        CommitOutcome outcome =
            commit.get(Math.max(0, oneSecond.remainingNanos()), TimeUnit.NANOSECONDS);
        ContractAssertions.require(
            "RT-4/aborted-commit",
            "a commit in flight during abort is Applied, Transient or Unknown",
            outcome instanceof CommitOutcome.Applied
                || outcome instanceof CommitOutcome.Transient
                || outcome instanceof CommitOutcome.Unknown,
            () -> outcome);
      } catch (TimeoutException e) {
        throw ContractAssertions.violation(
            "RT-4/commits-end",
            "every commit's stage completes within a second of abort",
            "a stage did not complete",
            e);
      } catch (InterruptedException | ExecutionException e) {
        throw new AssertionError(
            "a commit in flight during abort must complete with an outcome", e);
      }
    }
  }

  @Test
  @Tag("DDB-12")
  void completesCommitsSoonAfterDeadline() {
    StoredTable table = createTable("Music");
    boolean late = false;
    for (int bytes = 1; !late && bytes <= 16_384; bytes *= 128) {
      late = hasLateOutcomes(table, bytes);
    }
    if (isDurable()) {
      assertTrue(late, "writing 48 MB durably should miss a 5 ms deadline");
    }
    Assumptions.assumeTrue(late, "not observable: no commit missed its deadline");
  }

  /**
   * Submits more commits than fit in the deadline and checks each outcome against the stored data.
   * Returns whether any commit missed the deadline.
   */
  private boolean hasLateOutcomes(StoredTable table, int bytes) {
    Bytes value = text("x".repeat(bytes));
    Deadline deadline = Deadline.after(Duration.ofMillis(5));
    List<CompletableFuture<CommitOutcome>> commits = new ArrayList<>();
    for (int i = 0; i < backendUnderTest().repetitions(3_000); i++) {
      commits.add(
          Commits.begin(storage(), singlePut(table, key("p" + i, "" + bytes), value), deadline));
    }
    List<CommitOutcome> outcomes = new ArrayList<>();
    commits.forEach(commit -> outcomes.add(Commits.await(commit, deadline)));
    put(table.at(), key("last", "" + bytes), "ordered after all earlier commits");
    for (int i = 0; i < commits.size(); i++) {
      CommitOutcome outcome = outcomes.get(i);
      boolean stored = value(table.at(), key("p" + i, "" + bytes)) != null;
      ContractAssertions.require(
          "DDB-12/deadline-outcome",
          "an Applied batch is stored and a Transient batch is not",
          (outcome instanceof CommitOutcome.Applied && stored)
              || (outcome instanceof CommitOutcome.Transient && !stored)
              || outcome instanceof CommitOutcome.Unknown,
          () -> outcome + ", and an entry " + (stored ? "is" : "is not") + " stored");
    }
    return outcomes.stream().anyMatch(outcome -> !(outcome instanceof CommitOutcome.Applied));
  }

  private static Batch singlePut(StoredTable table, EntryKey key, Bytes value) {
    return new Batch(
        WriteId.fresh(),
        List.of(table.at()),
        List.of(Change.put(table.id(), Spaces.ITEMS, key, Expectation.any(), value)));
  }

  @Test
  void rejectsCommitWithExpiredDeadline() {
    StoredTable table = createTable("Music");
    Deadline expired = new Deadline(System.nanoTime() - 1);
    CommitOutcome outcome =
        Commits.commit(storage(), singlePut(table, key("p", "a"), text("x")), expired);
    assertInstanceOf(CommitOutcome.Transient.class, outcome);
    assertEquals(null, value(table.at(), key("p", "a")));
  }
}
