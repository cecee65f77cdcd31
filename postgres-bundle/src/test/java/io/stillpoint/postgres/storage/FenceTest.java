package io.stillpoint.postgres.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.TableInUseException;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.postgres.catalog.Relation;
import java.sql.Connection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the critical interleavings of writes and definition changes. */
@Tag("DDB-5")
class FenceTest {
  private static final String ALTER_WAITS =
      "[DDB-5/alter-waits] a definition change waits for writers that saw the old revision";

  private final TestTable fixture = new TestTable();
  private final EntryKey key = TestTable.key("a");

  @AfterEach
  void close() {
    fixture.close();
  }

  private CompletableFuture<StoredTable> alter() {
    return CompletableFuture.supplyAsync(() ->
        fixture
            .storage()
            .alter(
                fixture.table.id(),
                fixture.table.revision(),
                Bytes.utf8("v2"),
                fixture.table.spaces(),
                TestTable.defaultDeadline()));
  }

  private static <T> T await(CompletableFuture<T> call) throws Exception {
    return call.get(20, TimeUnit.SECONDS);
  }

  /**
   * The put has passed the fence and is blocked on a row, so the definition change must wait for
   * it.
   */
  @Test
  void alterWaitsForWriterThatSawOldRevision() throws Exception {
    // Warm up the cached plan, as on a busy connection.
    assertInstanceOf(CommitOutcome.Applied.class, fixture.commit(fixture.put(TestTable.key("b"))));
    Connection other = fixture.blockKey(key);
    try {
      CompletableFuture<CommitOutcome> put =
          CompletableFuture.supplyAsync(() -> fixture.commit(fixture.put(key)));
      fixture.awaitWaitingAlone(put);
      CompletableFuture<StoredTable> altered = alter();
      fixture.awaitWaiting("relation", 1, altered, ALTER_WAITS);
      assertFalse(altered.isDone(), ALTER_WAITS);
      other.commit();
      assertInstanceOf(CommitOutcome.Applied.class, await(put));
      assertNotNull(fixture.read(await(altered), key));
    } finally {
      other.close();
    }
  }

  /** The batch must lock the items relation even though it does not write to it. */
  @Test
  void alterWaitsForIndexOnlyBatch() throws Exception {
    Connection other = fixture.begin();
    try {
      other
          .createStatement()
          .execute("LOCK TABLE " + Relation.of(fixture.table.id(), Spaces.FIRST_INDEX).name());
      CompletableFuture<CommitOutcome> put =
          CompletableFuture.supplyAsync(() ->
              fixture.commit(
                  Change.put(
                      fixture.table.id(),
                      Spaces.FIRST_INDEX,
                      key,
                      Expectation.any(),
                      Bytes.utf8("entry"))));
      fixture.awaitWaitingAlone(put);
      CompletableFuture<StoredTable> altered = alter();
      fixture.awaitWaiting("relation", 2, altered, ALTER_WAITS);
      assertFalse(altered.isDone(), ALTER_WAITS);
      other.commit();
      assertInstanceOf(CommitOutcome.Applied.class, await(put));
      assertTrue(await(altered).revision() > fixture.table.revision());
    } finally {
      other.close();
    }
  }

  /** The put arrives during a definition change and must see the new revision. */
  @Test
  void rejectsWriterThatWaitedForAlter() throws Exception {
    assertInstanceOf(CommitOutcome.Applied.class, fixture.commit(fixture.put(TestTable.key("b"))));
    Connection other = fixture.begin();
    try {
      // Perform the steps of alter by hand.
      other
          .createStatement()
          .execute(
              "LOCK TABLE " + Relation.items(fixture.table.id()) + " IN SHARE ROW EXCLUSIVE MODE");
      CompletableFuture<CommitOutcome> put =
          CompletableFuture.supplyAsync(() -> fixture.commit(fixture.put(key)));
      fixture.awaitWaiting("relation", 1, put, "the put waits for the relation");
      other.createStatement().execute("UPDATE fence SET revision = 2");
      other.createStatement().execute("UPDATE tables SET revision = 2");
      other.commit();
      assertEquals(
          new CommitOutcome.Stale(fixture.table.id(), 2, TableState.LIVE),
          await(put),
          "[DDB-5/fence] a writer that waited for a definition change sees the new revision");
    } finally {
      other.close();
    }
    StoredTable now =
        fixture.storage().describe(fixture.table.id(), TestTable.defaultDeadline()).orElseThrow();
    assertNull(fixture.read(now, key));
  }

  /** Under SERIALIZABLE, the writer's snapshot would predate its lock wait. */
  @Test
  void rejectsStaleWriterDespiteSerializableDefault() throws Exception {
    fixture.set("default_transaction_isolation = 'serializable'");
    // Flush the terminated connections with a read. A put on one would have an unknown outcome.
    fixture.storage().tables(TestTable.defaultDeadline());
    rejectsWriterThatWaitedForAlter();
  }

  /** A delayed create must not resurrect a deleted table. */
  @Test
  void rejectsDelayedCreateAfterDelete() {
    StoredTable table = fixture.table;
    fixture.storage().delete(table.id(), TestTable.defaultDeadline());
    assertThrows(
        TableInUseException.class,
        () ->
            fixture
                .storage()
                .create(
                    new NewTable(
                        table.id(),
                        table.account(),
                        table.name(),
                        table.spaces(),
                        table.document()),
                    TestTable.defaultDeadline()),
        "[DDB-1/deleted-id] the ID of a deleted table is not reused");
  }
}
