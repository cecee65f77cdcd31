package io.stillpoint.postgres.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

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

/** Writers and changes of the definition that meet, each in the order that is the dangerous one. */
@Tag("DDB-5")
class FenceTest {
  private static final String ALTER_WAITS =
      "[DDB-5/alter-waits] a change of the definition waits for who has seen the old one";

  private final TestTable test = new TestTable();
  private final EntryKey key = TestTable.key("a");

  @AfterEach
  void close() {
    test.close();
  }

  private CompletableFuture<StoredTable> alter() {
    return CompletableFuture.supplyAsync(
        () ->
            test.storage()
                .alter(
                    test.table.id(),
                    test.table.revision(),
                    Bytes.utf8("v2"),
                    test.table.spaces(),
                    TestTable.soon()));
  }

  private static <T> T end(CompletableFuture<T> call) throws Exception {
    return call.get(20, TimeUnit.SECONDS);
  }

  /** The put has looked at the fence and waits for a row: the definition waits for the put. */
  @Test
  void alterWaitsForAWriterThatHasSeenTheOldRevision() throws Exception {
    // Plans on the server, as a connection that is in use has them.
    assertInstanceOf(CommitOutcome.Applied.class, test.commit(test.put(TestTable.key("b"))));
    Connection other = test.holding(key);
    try {
      CompletableFuture<CommitOutcome> put =
          CompletableFuture.supplyAsync(() -> test.commit(test.put(key)));
      test.awaitWaiting("transactionid", 1, put, "the put waits for the other's row");
      CompletableFuture<StoredTable> altered = alter();
      test.awaitWaiting("relation", 1, altered, ALTER_WAITS);
      assertFalse(altered.isDone(), ALTER_WAITS);
      other.commit();
      assertInstanceOf(CommitOutcome.Applied.class, end(put));
      assertNotNull(test.read(end(altered), key));
    } finally {
      other.close();
    }
  }

  /** The same for a batch that writes to no relation but an index's. */
  @Test
  void alterWaitsForABatchThatWritesToAnIndexAlone() throws Exception {
    Connection other = test.begin();
    try {
      other
          .createStatement()
          .execute("LOCK TABLE " + Relation.of(test.table.id(), Spaces.FIRST_INDEX).name());
      CompletableFuture<CommitOutcome> put =
          CompletableFuture.supplyAsync(
              () ->
                  test.commit(
                      Change.put(
                          test.table.id(),
                          Spaces.FIRST_INDEX,
                          key,
                          Expectation.any(),
                          Bytes.utf8("entry"))));
      test.awaitWaiting("relation", 1, put, "the put waits for the relation");
      CompletableFuture<StoredTable> altered = alter();
      test.awaitWaiting("relation", 2, altered, ALTER_WAITS);
      assertFalse(altered.isDone(), ALTER_WAITS);
      other.commit();
      assertInstanceOf(CommitOutcome.Applied.class, end(put));
      assertEquals(2, end(altered).revision());
    } finally {
      other.close();
    }
  }

  /** The put comes while the definition is being changed, and sees the new one. */
  @Test
  void aWriterThatWaitedForTheChangeIsStale() throws Exception {
    assertInstanceOf(CommitOutcome.Applied.class, test.commit(test.put(TestTable.key("b"))));
    Connection other = test.begin();
    try {
      // What alter does, in pieces.
      other
          .createStatement()
          .execute(
              "LOCK TABLE " + Relation.items(test.table.id()) + " IN SHARE ROW EXCLUSIVE MODE");
      CompletableFuture<CommitOutcome> put =
          CompletableFuture.supplyAsync(() -> test.commit(test.put(key)));
      test.awaitWaiting("relation", 1, put, "the put waits for the relation");
      other.createStatement().execute("UPDATE fence SET revision = 2");
      other.createStatement().execute("UPDATE tables SET revision = 2");
      other.commit();
      assertEquals(
          new CommitOutcome.Stale(test.table.id(), 2, TableState.LIVE),
          end(put),
          "[DDB-5/fence] a writer that waited for a change of the definition sees it");
    } finally {
      other.close();
    }
    StoredTable now = test.storage().describe(test.table.id(), TestTable.soon()).orElseThrow();
    assertNull(test.read(now, key));
  }

  /** Its snapshot was older than its wait. */
  @Test
  void soItIsWhereTheDatabaseIsSerializable() throws Exception {
    test.set("default_transaction_isolation = 'serializable'");
    // Finds the old sessions gone: a put would not know what came of it.
    test.storage().tables(TestTable.soon());
    aWriterThatWaitedForTheChangeIsStale();
  }

  /** A create that was sent long ago must not bring a deleted table back. */
  @Test
  void aCreateThatComesAfterTheDeleteIsRefused() {
    StoredTable table = test.table;
    test.storage().delete(table.id(), TestTable.soon());
    assertThrows(
        TableInUseException.class,
        () ->
            test.storage()
                .create(
                    new NewTable(
                        table.id(),
                        table.account(),
                        table.name(),
                        table.spaces(),
                        table.document()),
                    TestTable.soon()),
        "[DDB-1/tombstone] an id is never used again");
  }
}
