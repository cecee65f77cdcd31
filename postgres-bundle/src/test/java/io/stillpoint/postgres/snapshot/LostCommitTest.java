package io.stillpoint.postgres.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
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
import io.stillpoint.postgres.Wire;
import io.stillpoint.postgres.Wire.Fault;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a batch comes to whose session is cut at any of its round trips. */
@Tag("DDB-12")
class LostCommitTest {
  private final Wire wire = new Wire();
  private final Cities cities = new Cities(StepListener.NONE, TestLayout.SHARED, wire.port());
  private final StoredTable table = cities.create("Cities");

  @AfterEach
  void close() {
    cities.close();
    wire.close();
  }

  /** Two deletes, which leave nothing that could prove them. */
  private CommitOutcome delete() {
    List<Change> changes =
        IntStream.range(0, 2)
            .mapToObj(i -> new EntryKey(Bytes.utf8(String.format("%08d", i)), Bytes.EMPTY))
            .map(key -> Change.delete(table.id(), Spaces.ITEMS, key, Expectation.any()))
            .toList();
    return cities
        .storage()
        .commit(new Batch(WriteId.fresh(), List.of(table.at()), changes), Cities.soon())
        .toCompletableFuture()
        .join();
  }

  private long items() {
    return cities.storage().measure(table.at(), Spaces.ITEMS, Cities.soon()).entries();
  }

  /** Runs the deletes with a fault; null when they have no such round trip. */
  private CommitOutcome deleteWith(Fault fault, int roundTrip) {
    cities.load(table, 0, 2, 10);
    String items = Cities.relation(table, Spaces.ITEMS).substring("stillpoint.".length());
    wire.arm(Bytes.utf8("LOCK TABLE " + items).array(), 1, roundTrip, fault);
    CommitOutcome outcome = delete();
    return wire.disarm() ? outcome : null;
  }

  @Test
  void aCommitThatTheServerNeverHadIsKnownNotToBeApplied() {
    boolean transients = false;
    CommitOutcome outcome = deleteWith(Fault.CUT_BEFORE, 1);
    for (int roundTrip = 2; outcome != null; roundTrip++) {
      if (outcome instanceof CommitOutcome.Transient) {
        transients = true;
        assertEquals(2, items(), "[DDB-12/not-applied] what is called not applied is not");
      } else {
        assertInstanceOf(
            CommitOutcome.Applied.class,
            outcome,
            "[DDB-12/aborted] PostgreSQL knows that the transaction was undone");
        assertEquals(0, items());
      }
      outcome = deleteWith(Fault.CUT_BEFORE, roundTrip);
    }
    assertTrue(transients, "one of the cuts was at the COMMIT");
  }

  @Test
  void aCommitWhoseAnswerWasLostIsNotCalledUndone() {
    boolean unknowns = false;
    CommitOutcome outcome = deleteWith(Fault.CUT_AFTER, 1);
    for (int roundTrip = 2; outcome != null; roundTrip++) {
      assertFalse(
          outcome instanceof CommitOutcome.Transient,
          "[DDB-12/committed] what was committed is not called undone");
      unknowns |= outcome instanceof CommitOutcome.Unknown;
      assertEquals(0, items());
      outcome = deleteWith(Fault.CUT_AFTER, roundTrip);
    }
    assertTrue(unknowns, "one of the cuts was at the COMMIT");
  }
}
