package io.stillpoint.cassandra.tck;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.datastax.oss.driver.api.core.NoNodeAvailableException;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.cassandra.cql.Request;
import io.stillpoint.cassandra.tck.FaultyNetwork.Held;
import io.stillpoint.tck.harness.Commits;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Holds back and loses the requests of direct writes. */
@Tag("DDB-5")
@Tag("DDB-12")
abstract class DirectWriteCases extends TwoServerCases {
  private static final int ROUNDS = 5 * Integer.getInteger("stillpoint.rounds", 1);
  private static final EntryKey A = key("p", "a");
  private static final EntryKey B = key("p", "b");

  private Change putting(EntryKey key, String value) {
    return putting(key, Expectation.any(), value);
  }

  private Expectation unchanged(EntryKey key) {
    return Expectation.unchanged(read(table.at(), Spaces.ITEMS, key));
  }

  private void applyOnWriter(Change change) {
    assertInstanceOf(CommitOutcome.Applied.class, write(TIMEOUT, change).join());
  }

  /** Holds a write in a partition that already has a receipt of the writer, as most do. */
  private Paused writeAgainUntil(String step, Change change) {
    applyOnWriter(putting(key("p", "earlier"), "earlier"));
    return writeUntil(step, change);
  }

  private void alterOnPeer() {
    table =
        storage()
            .alter(table.id(), table.revision(), text("v2"), table.spaces(), defaultDeadline());
  }

  @Test
  void takesOneTransactionAndNoLock() {
    applyOnWriter(putting(A, Expectation.absent(), "created"));
    applyOnWriter(putting(A, "replaced"));
    applyOnWriter(putting(A, unchanged(A), "updated"));
    assertEquals("updated", value(table.at(), A));
    applyOnWriter(Change.delete(table.id(), Spaces.ITEMS, A, unchanged(A)));
    assertNull(value(table.at(), A));
    assertEquals(List.of(4, 0), List.of(network.count("direct"), network.count("lock")));
  }

  @Test
  void expectsExactlyTheGivenWriteId() {
    for (WriteId stored : List.of(new WriteId(0, 0), new WriteId(7, 255), new WriteId(-1, -1))) {
      Commits.commit(
          storage(),
          new Batch(stored, List.of(table.at()), List.of(putting(A, "old"))),
          defaultDeadline());
      for (Expectation wrong :
          List.of(
              Expectation.absent(),
              Expectation.writtenBy(new WriteId(stored.high(), stored.low() - 1)),
              Expectation.writtenBy(new WriteId(stored.high(), stored.low() + 1)))) {
        assertInstanceOf(
            CommitOutcome.Mismatch.class,
            commit(table.at(), putting(A, wrong, "new")),
            wrong.toString());
      }
      applyOnWriter(putting(A, Expectation.writtenBy(stored), "new"));
    }
    assertEquals(0, network.count("lock"));
  }

  @Test
  void neverOverwritesLockedRow() {
    put(table.at(), A, "old");
    Expectation old = unchanged(A);
    Paused batch = writeUntil("decide", putting(A, old, "batch"), putting(B, "batch"));
    batch.held().deliver();
    assertInstanceOf(
        CommitOutcome.Mismatch.class,
        commit(table.at(), putting(A, old, "direct")),
        "[DDB-11/direct-lock]");
    batch.held().fail();
    assertInstanceOf(CommitOutcome.Applied.class, batch.outcome().join());
  }

  @ParameterizedTest
  @ValueSource(strings = {"decide", "direct"})
  void fenceRejectsPausedWrite(String step) {
    Paused paused = writeAgainUntil(step, putting(A, "new"));
    // If the alter is slow, the writer must not time out and commit in a new epoch first.
    CompletableFuture<Held> raise = network.hold("raise");
    alterOnPeer();
    var unused = raise.thenAcceptAsync(Held::resume);
    paused.held().resume();
    assertInstanceOf(CommitOutcome.Stale.class, paused.outcome().join(), "[DDB-5/direct-fence]");
    assertNull(value(table.at(), A));
  }

  @Test
  void acknowledgesWriteThatPrecededFenceAfterLostReply() {
    Paused paused = writeAgainUntil("direct", putting(A, "new"));
    boolean applied = paused.held().deliver().wasApplied();
    alterOnPeer();
    paused.held().fail();
    assertEquals(applied, paused.outcome().join() instanceof CommitOutcome.Applied);
    assertEquals(applied ? "new" : null, value(table.at(), A));
  }

  @Test
  @Tag("DROP-3")
  void rejectsWriteThatArrivesAfterItsTableWasDropped() {
    put(table.at(), A, "old");
    Paused paused = writeAgainUntil("direct", putting(A, "new"));
    storage().delete(table.at(), defaultDeadline());
    await("the table is gone", () -> storage().describe(table.id(), defaultDeadline()).isEmpty());
    paused.held().resume();
    assertInstanceOf(CommitOutcome.Stale.class, paused.outcome().join());
  }

  @Test
  void doesNotRepeatOverwrittenWriteAfterLostReply() {
    Paused paused = writeAgainUntil("direct", putting(A, "new"));
    boolean applied = paused.held().deliver().wasApplied();
    apply(table.at(), Change.delete(table.id(), Spaces.ITEMS, A, Expectation.any()));
    paused.held().fail();
    assertInstanceOf(CommitOutcome.Applied.class, paused.outcome().join());
    // On a very slow machine, recovery revokes the write first.
    assertEquals(applied ? null : "new", value(table.at(), A), "[DDB-12/receipt]");
  }

  @Test
  void ignoresWriteThatArrivesAfterItsRetry() {
    Paused paused = writeAgainUntil("direct", putting(A, "new"));
    paused.held().fail();
    assertInstanceOf(CommitOutcome.Applied.class, paused.outcome().join());
    assertEquals("new", value(table.at(), A));
    put(table.at(), A, "later");
    paused.held().deliver();
    assertEquals("later", value(table.at(), A), "[DDB-12/direct-late]");
  }

  /** Leaves a write in flight whose writer could not revoke it. */
  private Held abandon(Change change) {
    Paused paused = writeAgainUntil("direct", change);
    CompletableFuture<Held> revoke = network.hold("revoke");
    paused.held().fail();
    revoke.join().reply().completeExceptionally(new NoNodeAvailableException());
    // If the held request was recovery's, the writer has gone on to commit with locks.
    assertFalse(paused.outcome().join() instanceof CommitOutcome.Transient);
    return paused.held();
  }

  @Test
  void fenceRejectsAbandonedWrite() {
    Held abandoned = abandon(putting(A, "new"));
    // This write stores the writer's list again.
    applyOnWriter(putting(B, "other"));
    alterOnPeer();
    assertFalse(abandoned.deliver().wasApplied(), "[DDB-5/direct-abandoned]");
  }

  @Test
  void abandonedWriteSparesReceiptOfNextWrite() {
    Held abandoned = abandon(putting(A, "new"));
    Paused next = writeAgainUntil("direct", putting(B, Expectation.absent(), "new"));
    next.held().deliver();
    abandoned.deliver();
    next.held().fail();
    assertInstanceOf(CommitOutcome.Applied.class, next.outcome().join(), "[DDB-12/receipt-key]");
  }

  @Test
  void peerRevokesWriteOfUnresponsiveServer() {
    Held held = writeAgainUntil("direct", putting(A, "new")).held();
    network.disconnect();
    Request request = held.request();
    Bytes attempt = (Bytes) request.parts().get(0).values().get(1);
    await(
        "[DDB-5/direct-recovery] the write is revoked",
        () ->
            cassandra()
                .query(
                    "SELECT revoked[?] FROM KS." + request.table() + " PER PARTITION LIMIT 1",
                    ByteBuffer.wrap(attempt.array()))
                .stream()
                .anyMatch(row -> row.getBoolean(0)));
    assertFalse(held.deliver().wasApplied());
    assertNull(value(table.at(), A));
  }

  @Test
  void losesNoIncrementBesideLockingServer() {
    put(table.at(), A, "0");
    for (int round = 1; round <= ROUNDS; round++) {
      Change increment = putting(A, unchanged(A), Integer.toString(round));
      CompletableFuture<CommitOutcome> direct = write(TIMEOUT, increment);
      List<CommitOutcome> outcomes =
          List.of(commit(table.at(), increment, putting(B, "locked")), direct.join());
      assertEquals(
          1,
          outcomes.stream().filter(CommitOutcome.Applied.class::isInstance).count(),
          outcomes.toString());
    }
    assertEquals(Integer.toString(ROUNDS), value(table.at(), A));
  }
}
