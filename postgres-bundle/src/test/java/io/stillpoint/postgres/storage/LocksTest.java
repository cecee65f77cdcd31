package io.stillpoint.postgres.storage;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.postgres.catalog.Relation;
import java.sql.Connection;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a batch judged stays as it was until the batch is committed, also where there is no row. */
@Tag("DDB-11")
class LocksTest {
  private static final String JUDGED =
      "[DDB-11/judged] a key that was judged is not changed before the commit";

  private final TestTable test = new TestTable();
  private final EntryKey judged = TestTable.key("judged");
  private final EntryKey written = TestTable.key("written");

  @AfterEach
  void close() {
    test.close();
  }

  private Change check(Expectation expectation) {
    return Change.check(test.table.id(), Spaces.ITEMS, judged, expectation);
  }

  private Change delete() {
    return Change.delete(test.table.id(), Spaces.ITEMS, judged, Expectation.any());
  }

  /** Begins a batch that has judged its keys and waits for a row of another session's. */
  private CompletableFuture<CommitOutcome> judging(Change judgement) throws Exception {
    CompletableFuture<CommitOutcome> batch =
        CompletableFuture.supplyAsync(() -> test.commit(judgement, test.put(written)));
    test.awaitWaiting("transactionid", 1, batch, "the batch waits for the other's row");
    return batch;
  }

  private void requireWait(Change judgement, Change... intruder) throws Exception {
    try (Connection other = test.holding(written)) {
      CompletableFuture<CommitOutcome> batch = judging(judgement);
      CompletableFuture<CommitOutcome> put =
          CompletableFuture.supplyAsync(() -> test.commit(intruder));
      test.awaitWaiting("advisory", 1, put, JUDGED);
      assertFalse(put.isDone(), JUDGED);
      other.rollback();
      assertInstanceOf(CommitOutcome.Applied.class, batch.get(20, TimeUnit.SECONDS));
      assertInstanceOf(CommitOutcome.Applied.class, put.get(20, TimeUnit.SECONDS));
    }
    assertNotNull(test.read(test.table, judged));
  }

  @Test
  void aPutWaitsForWhoFoundItsKeyAbsent() throws Exception {
    requireWait(check(Expectation.absent()), test.put(judged));
  }

  @Test
  void aPutInABatchWaitsForWhoFoundItsKeyAbsent() throws Exception {
    requireWait(check(Expectation.absent()), test.put(judged), test.put(TestTable.key("another")));
  }

  @Test
  void aPutWaitsForWhoDeletedNothing() throws Exception {
    requireWait(delete(), test.put(judged));
  }

  @Test
  void aPutWaitsForWhoWantedTheOldEntryAndFoundNone() throws Exception {
    requireWait(check(Expectation.any()).wantingOld(), test.put(judged));
  }

  @Test
  void aPutWaitsForWhoReliesOnTheEntry() throws Exception {
    test.commit(test.put(judged));
    requireWait(check(Expectation.unchanged(test.read(test.table, judged))), test.put(judged));
  }

  /** Also where the database has transactions of one snapshot by default. */
  @Test
  @Tag("DDB-4")
  void whoWaitedForAKeySeesWhatItsHolderLeft() throws Exception {
    test.set("default_transaction_isolation = 'repeatable read'");
    Change put =
        Change.put(
            test.table.id(),
            Spaces.ITEMS,
            judged,
            Expectation.absent(),
            io.stillpoint.api.bytes.Bytes.EMPTY);
    try (Connection other = test.holding(written)) {
      CompletableFuture<CommitOutcome> first = judging(put);
      CompletableFuture<CommitOutcome> second =
          CompletableFuture.supplyAsync(
              () -> test.commit(check(Expectation.absent()), test.put(TestTable.key("another"))));
      test.awaitWaiting("advisory", 1, second, JUDGED);
      other.rollback();
      assertInstanceOf(CommitOutcome.Applied.class, first.get(20, TimeUnit.SECONDS));
      assertInstanceOf(
          CommitOutcome.Mismatch.class,
          second.get(20, TimeUnit.SECONDS),
          "[DDB-4/isolation] a key that was put while a batch waited for it is not absent");
    }
  }

  /** Autovacuum would let go after a second, and one by hand not at all. */
  @Test
  void aLargeBatchWaitsForNoVacuum() throws Exception {
    List<Change> changes = new ArrayList<>();
    for (int i = 0; i <= LockStripes.MAX_KEYS; i++) {
      changes.add(test.put(TestTable.key("k" + i)));
    }
    try (Connection vacuum = test.begin();
        Statement statement = vacuum.createStatement()) {
      statement.execute(
          "LOCK TABLE " + Relation.items(test.table.id()) + " IN SHARE UPDATE EXCLUSIVE MODE");
      assertInstanceOf(
          CommitOutcome.Applied.class,
          test.commit(changes.toArray(Change[]::new)),
          "[DDB-11/vacuum] a large batch is applied while the table is vacuumed");
    }
  }

  /** A batch of many keys locks the table instead. */
  @Test
  void aPutWaitsForALargeBatch() throws Exception {
    List<Change> changes = new ArrayList<>();
    changes.add(check(Expectation.absent()));
    changes.add(test.put(written));
    for (int i = 0; i < LockStripes.MAX_KEYS; i++) {
      changes.add(test.put(TestTable.key("k" + i)));
    }
    try (Connection other = test.begin()) {
      // It will wait for the index relation's lock, after it has judged.
      other
          .createStatement()
          .execute("LOCK TABLE " + Relation.of(test.table.id(), Spaces.FIRST_INDEX).name());
      changes.add(
          Change.put(
              test.table.id(),
              Spaces.FIRST_INDEX,
              written,
              Expectation.any(),
              io.stillpoint.api.bytes.Bytes.EMPTY));
      CompletableFuture<CommitOutcome> batch =
          CompletableFuture.supplyAsync(() -> test.commit(changes.toArray(Change[]::new)));
      test.awaitWaiting("relation", 1, batch, "the batch waits for the index's relation");
      CompletableFuture<CommitOutcome> put =
          CompletableFuture.supplyAsync(() -> test.commit(test.put(judged)));
      test.awaitWaiting("advisory", 1, put, JUDGED);
      CompletableFuture<CommitOutcome> small =
          CompletableFuture.supplyAsync(
              () -> test.commit(test.put(judged), test.put(TestTable.key("another"))));
      test.awaitWaiting("advisory", 2, small, JUDGED);
      Change looking =
          Change.put(
              test.table.id(),
              Spaces.ITEMS,
              TestTable.key("looking"),
              Expectation.absent(),
              io.stillpoint.api.bytes.Bytes.EMPTY);
      CompletableFuture<CommitOutcome> single =
          CompletableFuture.supplyAsync(() -> test.commit(looking));
      test.awaitWaiting("advisory", 3, single, JUDGED);
      other.commit();
      assertInstanceOf(CommitOutcome.Applied.class, batch.get(20, TimeUnit.SECONDS));
      assertInstanceOf(CommitOutcome.Applied.class, put.get(20, TimeUnit.SECONDS));
      assertInstanceOf(CommitOutcome.Applied.class, small.get(20, TimeUnit.SECONDS));
      assertInstanceOf(CommitOutcome.Applied.class, single.get(20, TimeUnit.SECONDS));
    }
  }
}
