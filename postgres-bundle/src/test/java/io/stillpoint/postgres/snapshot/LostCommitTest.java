package io.stillpoint.postgres.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.postgres.FaultProxy;
import io.stillpoint.postgres.FaultProxy.Fault;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the reported outcome of a batch whose connection is lost at each of its round trips. */
@Tag("DDB-12")
class LostCommitTest {
  private final FaultProxy proxy = new FaultProxy();
  private final TableFixture fixture =
      new TableFixture(StepListener.NONE, TestLayout.SHARED, proxy.port());
  private final StoredTable table = fixture.create("Cities");

  @AfterEach
  void close() {
    fixture.close();
    proxy.close();
  }

  /** Commits two deletes, which leave no write ID to prove that they were applied. */
  private CommitOutcome delete() {
    List<Change> changes =
        IntStream.range(0, 2)
            .mapToObj(i -> new EntryKey(Bytes.utf8(String.format("%08d", i)), Bytes.EMPTY))
            .map(key -> Change.delete(table.id(), Spaces.ITEMS, key, Expectation.any()))
            .toList();
    return fixture
        .storage()
        .commit(
            new Batch(WriteId.fresh(), List.of(table.at()), changes),
            TableFixture.defaultDeadline())
        .toCompletableFuture()
        .join();
  }

  private long items() {
    return fixture
        .storage()
        .measure(table.at(), Spaces.ITEMS, TableFixture.defaultDeadline())
        .entries();
  }

  /** Runs the deletes with a fault. Returns null if they finish before that round trip. */
  private CommitOutcome deleteWith(Fault fault, int roundTrip) {
    fixture.load(table, 0, 2, 10);
    proxy.arm(StatementFaultsTest.bytes(table.id()), 1, roundTrip, fault);
    CommitOutcome outcome = delete();
    return proxy.disarm() ? outcome : null;
  }

  @Test
  void commitsInTwoRoundTrips() {
    // The driver behaves differently once it has prepared the statements.
    for (int i = 0; i < 4; i++) {
      assertNull(deleteWith(Fault.CUT_BEFORE, 3), "there is no third round trip");
    }
  }

  @Test
  void reportsNotAppliedWhenCommitNeverArrives() {
    boolean sawTransient = false;
    CommitOutcome outcome = deleteWith(Fault.CUT_BEFORE, 1);
    for (int roundTrip = 2; outcome != null; roundTrip++) {
      if (outcome instanceof CommitOutcome.Transient) {
        sawTransient = true;
        assertEquals(
            2, items(), "[DDB-12/not-applied] a batch reported as not applied has no effect");
      } else {
        assertInstanceOf(
            CommitOutcome.Applied.class,
            outcome,
            "[DDB-12/aborted] the outcome is not unknown if PostgreSQL reports a rollback");
        assertEquals(0, items());
      }
      outcome = deleteWith(Fault.CUT_BEFORE, roundTrip);
    }
    assertTrue(sawTransient, "one of the faults hit the COMMIT");
  }

  @Test
  void neverReportsNotAppliedWhenResponseIsLost() {
    boolean sawUnknown = false;
    CommitOutcome outcome = deleteWith(Fault.CUT_AFTER, 1);
    for (int roundTrip = 2; outcome != null; roundTrip++) {
      assertFalse(
          outcome instanceof CommitOutcome.Transient,
          "[DDB-12/committed] a committed batch is never reported as not applied");
      sawUnknown |= outcome instanceof CommitOutcome.Unknown;
      assertEquals(0, items());
      outcome = deleteWith(Fault.CUT_AFTER, roundTrip);
    }
    assertTrue(sawUnknown, "one of the faults hit the COMMIT");
  }
}
