package io.stillpoint.postgres.storage;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.KeyLock;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.postgres.catalog.Relation;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that concurrent puts share one commit and still get individual outcomes. */
@Tag("DDB-11")
@Tag("DDB-12")
class CommitterTest {
  private final TestTable fixture = new TestTable();

  @AfterEach
  void close() {
    fixture.close();
  }

  private CompletableFuture<CommitOutcome> startPut(String key) {
    return startPut(key, TestTable.defaultDeadline());
  }

  private CompletableFuture<CommitOutcome> startPut(String key, Deadline deadline) {
    return fixture
        .storage()
        .commit(
            new Batch(
                WriteId.fresh(),
                List.of(fixture.table.at()),
                List.of(fixture.put(TestTable.key(key)))),
            deadline)
        .toCompletableFuture();
  }

  private static CommitOutcome await(CompletableFuture<CommitOutcome> commit) throws Exception {
    return commit.get(20, TimeUnit.SECONDS);
  }

  /**
   * Blocks the maximum number of in-flight statements on row locks, so that later puts queue up.
   */
  private List<CompletableFuture<CommitOutcome>> saturate(Connection other) throws SQLException {
    List<CompletableFuture<CommitOutcome>> puts = new ArrayList<>();
    for (int i = 0; i < Committer.MAX_IN_FLIGHT; i++) {
      TestTable.insertUncommitted(other, fixture.table, TestTable.key("first " + i));
    }
    for (int i = 0; i < Committer.MAX_IN_FLIGHT; i++) {
      puts.add(startPut("first " + i));
      fixture.awaitWaiting(
          "transactionid", i + 1, puts.get(i), "the put waits for the other session's row lock");
    }
    return puts;
  }

  private static long queryLong(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(sql)) {
      row.next();
      return row.getLong(1);
    }
  }

  @Test
  void groupsConcurrentPutsIntoOneTransaction() throws Exception {
    try (Connection other = fixture.begin()) {
      List<CompletableFuture<CommitOutcome>> puts = saturate(other);
      for (String key : List.of("a", "c", "b", "a", "d")) {
        puts.add(startPut(key));
      }
      other.rollback();
      for (CompletableFuture<CommitOutcome> put : puts) {
        assertInstanceOf(CommitOutcome.Applied.class, await(put));
      }
      String items = " FROM " + Relation.items(fixture.table.id());
      assertEquals(Committer.MAX_IN_FLIGHT + 4, queryLong(other, "SELECT count(*)" + items));
      assertEquals(
          1,
          queryLong(
              other, "SELECT count(DISTINCT xmin::text)" + items + " WHERE p >= 'b' AND p < 'e'"),
          "queued puts commit in one transaction");
    }
  }

  @Test
  void lockedKeyDoesNotDelayOtherPuts() throws Exception {
    ReadKey lockedKey = new ReadKey(fixture.table.id(), Spaces.ITEMS, TestTable.key("judged"));
    CompletableFuture<CommitOutcome> blocked;
    try (Connection other = fixture.begin();
        KeyLock held =
            fixture
                .storage()
                .lock(List.of(fixture.table.at()), List.of(lockedKey), TestTable.defaultDeadline())
                .orElseThrow()) {
      assertEquals(1, held.entries().size());
      List<CompletableFuture<CommitOutcome>> first = saturate(other);
      blocked = startPut("judged");
      CompletableFuture<CommitOutcome> unblocked = startPut("free");
      other.rollback();
      assertInstanceOf(CommitOutcome.Applied.class, await(first.get(0)));
      assertInstanceOf(CommitOutcome.Applied.class, await(unblocked));
      fixture.awaitWaiting(
          "advisory", 1, blocked, "[DDB-11/evaluated] a put waits for a locked key");
      assertFalse(blocked.isDone());
    }
    assertInstanceOf(CommitOutcome.Applied.class, await(blocked));
  }

  private StoredTable createSecondTable() {
    return fixture
        .storage()
        .create(
            new NewTable(TableId.random(), "0", "Second", Spaces.FIXED, Bytes.utf8("v1")),
            TestTable.defaultDeadline());
  }

  /** Takes the table-wide lock in another session, as a large batch would. */
  private void lockWholeTable(Connection large) throws SQLException {
    assertEquals(
        1,
        queryLong(
            large,
            "SELECT count(pg_advisory_xact_lock("
                + LockStripes.tableLock(fixture.table.id())
                + ")::text)"));
  }

  private void assertReads(StoredTable second) throws Exception {
    CompletableFuture<Entry> read =
        CompletableFuture.supplyAsync(() -> fixture.read(second, TestTable.key("k")));
    assertDoesNotThrow(
        () -> read.get(5, TimeUnit.SECONDS),
        "[DDB-11/tables] a read does not wait for another table's large batch");
  }

  /** If each put waited on its own connection, they would exhaust the pool of ten. */
  @Test
  void putsBehindLargeBatchDoNotExhaustPool() throws Exception {
    StoredTable second = createSecondTable();
    List<CompletableFuture<CommitOutcome>> puts = new ArrayList<>();
    try (Connection large = fixture.begin()) {
      lockWholeTable(large);
      for (int i = 0; i < 20; i++) {
        puts.add(startPut("k" + i));
      }
      fixture.awaitWaiting(
          "advisory", Committer.MAX_IN_FLIGHT, puts.get(0), "puts wait for a large batch");
      assertReads(second);
    }
    for (CompletableFuture<CommitOutcome> put : puts) {
      assertInstanceOf(CommitOutcome.Applied.class, await(put));
    }
  }

  /** The put with the shortest deadline cancels the statement of the whole group. */
  @Test
  void retriesCanceledGroupWithoutExhaustingPool() throws Exception {
    StoredTable second = createSecondTable();
    List<CompletableFuture<CommitOutcome>> expiring = new ArrayList<>();
    List<CompletableFuture<CommitOutcome>> puts = new ArrayList<>();
    try (Connection large = fixture.begin()) {
      lockWholeTable(large);
      // These puts reach the in-flight limit, so the later ones queue up.
      Deadline first = Deadline.after(Duration.ofSeconds(1));
      for (int i = 0; i < Committer.MAX_IN_FLIGHT; i++) {
        expiring.add(startPut("first " + i, first));
      }
      for (int i = 0; i < 20; i++) {
        puts.add(startPut("k" + i));
      }
      expiring.add(startPut("k", Deadline.after(Duration.ofSeconds(2))));
      for (CompletableFuture<CommitOutcome> put : expiring) {
        assertInstanceOf(CommitOutcome.Transient.class, await(put));
      }
      fixture.awaitWaiting("advisory", 1, puts.get(0), "the remaining puts keep waiting");
      assertReads(second);
    }
    for (CompletableFuture<CommitOutcome> put : puts) {
      assertInstanceOf(
          CommitOutcome.Applied.class, await(put), "a put with time remaining is retried");
    }
  }

  /** An auto-commit statement may have committed before its session was terminated. */
  @Test
  void reportsUnknownForEachPutAfterConnectionLoss() throws Exception {
    try (Connection other = fixture.begin();
        Connection killer = fixture.begin()) {
      List<CompletableFuture<CommitOutcome>> first = saturate(other);
      CompletableFuture<CommitOutcome> a = startPut("a");
      CompletableFuture<CommitOutcome> b = startPut("b");
      TestTable.insertUncommitted(killer, fixture.table, TestTable.key("b"));
      other.rollback();
      assertInstanceOf(CommitOutcome.Applied.class, await(first.get(0)));
      fixture.awaitWaiting("transactionid", 1, b, "the group waits for a row");
      assertEquals(
          1,
          queryLong(
              killer,
              "SELECT count(pg_terminate_backend(pid)) FROM pg_locks"
                  + " WHERE locktype = 'transactionid' AND NOT granted"));
      for (CompletableFuture<CommitOutcome> put : List.of(a, b)) {
        assertInstanceOf(
            CommitOutcome.Unknown.class,
            await(put),
            "[DDB-12/unknown] the outcome of the commit is unknown");
      }
    }
  }
}
