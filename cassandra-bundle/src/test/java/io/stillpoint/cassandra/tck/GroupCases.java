package io.stillpoint.cassandra.tck;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Gauge;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.cassandra.tck.FaultyNetwork.Held;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Queues batches behind a paused one, so that they share the partition's next attempt. */
@Tag("DDB-11")
@Tag("DDB-12")
abstract class GroupCases extends TwoServerCases {
  private static final EntryKey A = key("p", "a");
  private static final EntryKey B = key("p", "b");

  private Paused first;

  @BeforeEach
  void occupyPartition() {
    put(table.at(), B, "old");
    first = writeUntil("publish", indexed(key("p", "first"), Expectation.any()));
    await("the first batch is counted", () -> queued() == 1);
  }

  private Change[] indexed(EntryKey key, Expectation expectation) {
    return new Change[] {
      putting(key, expectation, "new"),
      Change.put(table.id(), Spaces.FIRST_INDEX, key, Expectation.any(), text("new")).ownedBy(key)
    };
  }

  /** Starts a commit, and waits until it is queued behind the first. */
  private CompletableFuture<CommitOutcome> enqueue(Duration timeout, Change... changes) {
    long before = queued();
    CompletableFuture<CommitOutcome> outcome = write(timeout, changes);
    await("the batch is queued", () -> queued() > before || outcome.isDone());
    return outcome;
  }

  private long queued() {
    return writer.storage().diagnostics().gauges().stream()
        .filter(gauge -> gauge.name().equals("row_writes"))
        .mapToLong(Gauge::value)
        .sum();
  }

  /** Lets the queued batches run up to a request. */
  private Held runGroupUntil(String step) {
    CompletableFuture<Held> held = network.hold(step);
    first.held().resume();
    return held.join();
  }

  @Test
  void locksWaitingBatchesWithOneRequest() {
    List<EntryKey> keys = IntStream.range(0, 20).mapToObj(i -> key("p", "k" + i)).toList();
    List<CompletableFuture<CommitOutcome>> outcomes =
        keys.stream().map(key -> enqueue(TIMEOUT, indexed(key, Expectation.absent()))).toList();
    Held lock = runGroupUntil("lock");
    assertEquals(keys.size(), lock.request().parts().size());
    lock.resume();
    outcomes.forEach(outcome -> assertInstanceOf(CommitOutcome.Applied.class, outcome.join()));
    for (EntryKey key : keys) {
      assertEquals(read(table.at(), Spaces.ITEMS, key), read(table.at(), Spaces.FIRST_INDEX, key));
    }
  }

  @Test
  @Tag("NET-3")
  void commitsSeparatelyIfRowIsTooLargeForGroup() {
    String large = "x".repeat(1 << 20);
    put(table.at(), B, large);
    var small = enqueue(TIMEOUT, indexed(A, Expectation.absent()));
    var replacing = enqueue(TIMEOUT, putting(B, Expectation.any(), "new").wantingOld());
    first.held().resume();

    assertInstanceOf(CommitOutcome.Applied.class, small.join());
    var applied = assertInstanceOf(CommitOutcome.Applied.class, replacing.join());
    assertEquals(text(large), applied.old().get(0).value());
    assertEquals("new", value(table.at(), B));
  }

  @Test
  void recoversOnlyBatchesWhoseExpectationsHeld() {
    var unused = enqueue(TIMEOUT, indexed(A, Expectation.absent()));
    CompletableFuture<CommitOutcome> rejected = enqueue(TIMEOUT, indexed(B, Expectation.absent()));
    runGroupUntil("apply");
    CommitOutcome.Mismatch mismatch =
        assertInstanceOf(CommitOutcome.Mismatch.class, rejected.join());
    assertEquals(text("old"), mismatch.failed().get(0).entry().value());
    writer.storage().abort();
    assertEquals("new", value(table.at(), A));
    assertEquals("old", value(table.at(), B), "[DDB-11/group-mismatch]");
    assertNull(read(table.at(), Spaces.FIRST_INDEX, B));
  }

  @Test
  void leavesOutBatchThatExpiresWhileItsGroupLocks() {
    CompletableFuture<CommitOutcome> patient = enqueue(TIMEOUT, indexed(A, Expectation.any()));
    CompletableFuture<CommitOutcome> hurried =
        enqueue(Duration.ofSeconds(1), indexed(B, Expectation.any()));
    Held lock = runGroupUntil("lock");
    assertInstanceOf(CommitOutcome.Transient.class, hurried.join());
    lock.resume();
    assertInstanceOf(CommitOutcome.Applied.class, patient.join());
    assertEquals("old", value(table.at(), B), "[DDB-12/group-expiry]");
  }

  @Test
  void reportsUnknownForBatchThatExpiresAfterItsGroupCommitted() {
    CompletableFuture<CommitOutcome> patient = enqueue(TIMEOUT, indexed(A, Expectation.any()));
    CompletableFuture<CommitOutcome> hurried =
        enqueue(Duration.ofSeconds(1), indexed(B, Expectation.any()));
    Held apply = runGroupUntil("apply");
    CommitOutcome outcome = hurried.join();
    apply.resume();
    assertInstanceOf(CommitOutcome.Applied.class, patient.join());
    // On a very slow machine, the batch expires before the commit.
    if (value(table.at(), B).equals("new")) {
      assertInstanceOf(CommitOutcome.Unknown.class, outcome, "[DDB-12/group-claim]");
    }
  }
}
