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

/**
 * Tests that a key a batch has evaluated cannot change until the batch commits, even if the key has
 * no row.
 */
@Tag("DDB-11")
@Tag("ci")
class LocksTest {
  private static final String KEY_STAYS_LOCKED =
      "[DDB-11/evaluated] an evaluated key does not change before the commit";

  private final TestTable fixture = new TestTable();
  private final EntryKey checked = TestTable.key("judged");
  private final EntryKey written = TestTable.key("written");

  @AfterEach
  void close() {
    fixture.close();
  }

  private Change check(Expectation expectation) {
    return Change.check(fixture.table.id(), Spaces.ITEMS, checked, expectation);
  }

  private Change delete() {
    return Change.delete(fixture.table.id(), Spaces.ITEMS, checked, Expectation.any());
  }

  /** Starts a batch that evaluates a change and then blocks on another session's row lock. */
  private CompletableFuture<CommitOutcome> startBlockedBatch(Change evaluated) throws Exception {
    CompletableFuture<CommitOutcome> batch =
        CompletableFuture.supplyAsync(() -> fixture.commit(evaluated, fixture.put(written)));
    fixture.awaitWaitingAlone(batch);
    return batch;
  }

  private void assertBlocks(Change evaluated, Change... competitor) throws Exception {
    try (Connection other = fixture.blockKey(written)) {
      CompletableFuture<CommitOutcome> batch = startBlockedBatch(evaluated);
      CompletableFuture<CommitOutcome> put =
          CompletableFuture.supplyAsync(() -> fixture.commit(competitor));
      fixture.awaitWaiting("advisory", 1, put, KEY_STAYS_LOCKED);
      assertFalse(put.isDone(), KEY_STAYS_LOCKED);
      other.rollback();
      assertInstanceOf(CommitOutcome.Applied.class, batch.get(20, TimeUnit.SECONDS));
      assertInstanceOf(CommitOutcome.Applied.class, put.get(20, TimeUnit.SECONDS));
    }
    assertNotNull(fixture.read(fixture.table, checked));
  }

  @Test
  void putWaitsForAbsenceCheck() throws Exception {
    assertBlocks(check(Expectation.absent()), fixture.put(checked));
  }

  @Test
  void batchWaitsForAbsenceCheck() throws Exception {
    assertBlocks(
        check(Expectation.absent()), fixture.put(checked), fixture.put(TestTable.key("another")));
  }

  @Test
  void putWaitsForDeleteOfAbsentKey() throws Exception {
    assertBlocks(delete(), fixture.put(checked));
  }

  @Test
  void putWaitsForOldEntryReadOfAbsentKey() throws Exception {
    assertBlocks(check(Expectation.any()).wantingOld(), fixture.put(checked));
  }

  @Test
  void putWaitsForUnchangedCheck() throws Exception {
    fixture.commit(fixture.put(checked));
    assertBlocks(
        check(Expectation.unchanged(fixture.read(fixture.table, checked))), fixture.put(checked));
  }

  /** Must hold even if the database defaults to REPEATABLE READ. */
  @Test
  @Tag("DDB-4")
  void seesPreviousHoldersWriteAfterLockWait() throws Exception {
    fixture.set("default_transaction_isolation = 'repeatable read'");
    Change put =
        Change.put(
            fixture.table.id(),
            Spaces.ITEMS,
            checked,
            Expectation.absent(),
            io.stillpoint.api.bytes.Bytes.EMPTY);
    try (Connection other = fixture.blockKey(written)) {
      CompletableFuture<CommitOutcome> first = startBlockedBatch(put);
      CompletableFuture<CommitOutcome> second =
          CompletableFuture.supplyAsync(() ->
              fixture.commit(check(Expectation.absent()), fixture.put(TestTable.key("another"))));
      fixture.awaitWaiting("advisory", 1, second, KEY_STAYS_LOCKED);
      other.rollback();
      assertInstanceOf(CommitOutcome.Applied.class, first.get(20, TimeUnit.SECONDS));
      assertInstanceOf(
          CommitOutcome.Mismatch.class,
          second.get(20, TimeUnit.SECONDS),
          "[DDB-4/isolation] a batch sees an entry that was written during its lock wait");
    }
  }

  /** PostgreSQL would cancel an autovacuum after a second, but never a manual VACUUM. */
  @Test
  void largeBatchDoesNotWaitForVacuum() throws Exception {
    List<Change> changes = new ArrayList<>();
    for (int i = 0; i <= 2 * LockStripes.MAX_STRIPES; i++) {
      changes.add(fixture.put(TestTable.key("k" + i)));
    }
    try (Connection vacuum = fixture.begin();
        Statement statement = vacuum.createStatement()) {
      statement.execute(
          "LOCK TABLE " + Relation.items(fixture.table.id()) + " IN SHARE UPDATE EXCLUSIVE MODE");
      assertInstanceOf(
          CommitOutcome.Applied.class,
          fixture.commit(changes.toArray(Change[]::new)),
          "[DDB-11/vacuum] a large batch is applied while the table is vacuumed");
    }
  }

  /** A large batch takes the table-wide lock instead of stripes. */
  @Test
  void putWaitsForLargeBatch() throws Exception {
    List<Change> changes = new ArrayList<>();
    changes.add(check(Expectation.absent()));
    changes.add(fixture.put(written));
    for (int i = 0; i < 2 * LockStripes.MAX_STRIPES; i++) {
      changes.add(fixture.put(TestTable.key("k" + i)));
    }
    try (Connection other = fixture.begin()) {
      // Block the batch on the index relation, after it has evaluated its expectations.
      other
          .createStatement()
          .execute("LOCK TABLE " + Relation.of(fixture.table.id(), Spaces.FIRST_INDEX).name());
      changes.add(
          Change.put(
              fixture.table.id(),
              Spaces.FIRST_INDEX,
              written,
              Expectation.any(),
              io.stillpoint.api.bytes.Bytes.EMPTY));
      CompletableFuture<CommitOutcome> batch =
          CompletableFuture.supplyAsync(() -> fixture.commit(changes.toArray(Change[]::new)));
      fixture.awaitWaiting("relation", 1, batch, "the batch waits for the index's relation");
      CompletableFuture<CommitOutcome> put =
          CompletableFuture.supplyAsync(() -> fixture.commit(fixture.put(checked)));
      fixture.awaitWaiting("advisory", 1, put, KEY_STAYS_LOCKED);
      CompletableFuture<CommitOutcome> small =
          CompletableFuture.supplyAsync(
              () -> fixture.commit(fixture.put(checked), fixture.put(TestTable.key("another"))));
      fixture.awaitWaiting("advisory", 2, small, KEY_STAYS_LOCKED);

      other.commit();
      assertInstanceOf(CommitOutcome.Applied.class, batch.get(20, TimeUnit.SECONDS));
      assertInstanceOf(CommitOutcome.Applied.class, put.get(20, TimeUnit.SECONDS));
      assertInstanceOf(CommitOutcome.Applied.class, small.get(20, TimeUnit.SECONDS));
    }
  }
}
