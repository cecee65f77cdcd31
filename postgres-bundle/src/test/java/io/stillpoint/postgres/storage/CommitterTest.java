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

/** Puts that come at the same time: one commit for them, and an outcome for each. */
@Tag("DDB-11")
@Tag("DDB-12")
class CommitterTest {
  private final TestTable test = new TestTable();

  @AfterEach
  void close() {
    test.close();
  }

  private CompletableFuture<CommitOutcome> begin(String key) {
    return begin(key, TestTable.soon());
  }

  private CompletableFuture<CommitOutcome> begin(String key, Deadline deadline) {
    return test.storage()
        .commit(
            new Batch(
                WriteId.fresh(), List.of(test.table.at()), List.of(test.put(TestTable.key(key)))),
            deadline)
        .toCompletableFuture();
  }

  private static CommitOutcome end(CompletableFuture<CommitOutcome> commit) throws Exception {
    return commit.get(20, TimeUnit.SECONDS);
  }

  /** Lets puts wait for a row each, so that those begun afterwards gather. */
  private List<CompletableFuture<CommitOutcome>> fill(Connection other) throws SQLException {
    List<CompletableFuture<CommitOutcome>> puts = new ArrayList<>();
    for (int i = 0; i < Committer.MAX_IN_FLIGHT; i++) {
      TestTable.hold(other, test.table, TestTable.key("first " + i));
    }
    for (int i = 0; i < Committer.MAX_IN_FLIGHT; i++) {
      puts.add(begin("first " + i));
      test.awaitWaiting("transactionid", i + 1, puts.get(i), "a put waits for the other's row");
    }
    return puts;
  }

  private static long one(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(sql)) {
      row.next();
      return row.getLong(1);
    }
  }

  @Test
  void putsThatComeAtTheSameTimeAreOneTransaction() throws Exception {
    try (Connection other = test.begin()) {
      List<CompletableFuture<CommitOutcome>> puts = fill(other);
      for (String key : List.of("a", "c", "b", "a", "d")) {
        puts.add(begin(key));
      }
      other.rollback();
      for (CompletableFuture<CommitOutcome> put : puts) {
        assertInstanceOf(CommitOutcome.Applied.class, end(put));
      }
      String items = " FROM " + Relation.items(test.table.id());
      assertEquals(Committer.MAX_IN_FLIGHT + 4, one(other, "SELECT count(*)" + items));
      assertEquals(
          1,
          one(other, "SELECT count(DISTINCT xmin::text)" + items + " WHERE p >= 'b' AND p < 'e'"),
          "what gathers is committed at once");
    }
  }

  @Test
  void aPutWhoseKeyIsJudgedKeepsNoOtherWaiting() throws Exception {
    ReadKey judged = new ReadKey(test.table.id(), Spaces.ITEMS, TestTable.key("judged"));
    CompletableFuture<CommitOutcome> waits;
    try (Connection other = test.begin();
        KeyLock held =
            test.storage()
                .lock(List.of(test.table.at()), List.of(judged), TestTable.soon())
                .orElseThrow()) {
      assertEquals(1, held.entries().size());
      List<CompletableFuture<CommitOutcome>> first = fill(other);
      waits = begin("judged");
      CompletableFuture<CommitOutcome> goes = begin("free");
      other.rollback();
      assertInstanceOf(CommitOutcome.Applied.class, end(first.get(0)));
      assertInstanceOf(CommitOutcome.Applied.class, end(goes));
      test.awaitWaiting(
          "advisory", 1, waits, "[DDB-11/judged] a key that was judged is not changed");
      assertFalse(waits.isDone());
    }
    assertInstanceOf(CommitOutcome.Applied.class, end(waits));
  }

  private StoredTable second() {
    return test.storage()
        .create(
            new NewTable(TableId.random(), "0", "Second", Spaces.FIXED, Bytes.utf8("v1")),
            TestTable.soon());
  }

  /** Has another session take all stripes of the table. */
  private void takeAll(Connection large) throws SQLException {
    assertEquals(
        1,
        one(
            large,
            "SELECT count(pg_advisory_xact_lock("
                + LockStripes.tableLock(test.table.id())
                + ")::text)"));
  }

  private void assertReads(StoredTable second) throws Exception {
    CompletableFuture<Entry> read =
        CompletableFuture.supplyAsync(() -> test.read(second, TestTable.key("k")));
    assertDoesNotThrow(
        () -> read.get(5, TimeUnit.SECONDS),
        "[DDB-11/tables] a read does not wait for another table's large batch");
  }

  /** By itself each would wait on a connection of its own, and there are ten. */
  @Test
  void putsThatWaitForALargeBatchLeaveOtherTablesTheirConnections() throws Exception {
    StoredTable second = second();
    List<CompletableFuture<CommitOutcome>> puts = new ArrayList<>();
    try (Connection large = test.begin()) {
      takeAll(large);
      for (int i = 0; i < 20; i++) {
        puts.add(begin("k" + i));
      }
      test.awaitWaiting(
          "advisory", Committer.MAX_IN_FLIGHT, puts.get(0), "puts wait for a large batch");
      assertReads(second);
    }
    for (CompletableFuture<CommitOutcome> put : puts) {
      assertInstanceOf(CommitOutcome.Applied.class, end(put));
    }
  }

  /** Their statement is cancelled for its sake. */
  @Test
  void soDoThoseThatWaitedWithOneThatHadLessTime() throws Exception {
    StoredTable second = second();
    List<CompletableFuture<CommitOutcome>> hasty = new ArrayList<>();
    List<CompletableFuture<CommitOutcome>> puts = new ArrayList<>();
    try (Connection large = test.begin()) {
      takeAll(large);
      // While these have the places, the others gather.
      Deadline first = Deadline.after(Duration.ofSeconds(1));
      for (int i = 0; i < Committer.MAX_IN_FLIGHT; i++) {
        hasty.add(begin("first " + i, first));
      }
      for (int i = 0; i < 20; i++) {
        puts.add(begin("k" + i));
      }
      hasty.add(begin("k", Deadline.after(Duration.ofSeconds(2))));
      for (CompletableFuture<CommitOutcome> put : hasty) {
        assertInstanceOf(CommitOutcome.Transient.class, end(put));
      }
      test.awaitWaiting("advisory", 1, puts.get(0), "the others go on waiting");
      assertReads(second);
    }
    for (CompletableFuture<CommitOutcome> put : puts) {
      assertInstanceOf(CommitOutcome.Applied.class, end(put), "who has time left is not given up");
    }
  }

  /** A statement that commits may have done so although its session ended. */
  @Test
  void theEndOfASessionLeavesEachOfItsPutsUnknown() throws Exception {
    try (Connection other = test.begin();
        Connection killer = test.begin()) {
      List<CompletableFuture<CommitOutcome>> first = fill(other);
      CompletableFuture<CommitOutcome> a = begin("a");
      CompletableFuture<CommitOutcome> b = begin("b");
      TestTable.hold(killer, test.table, TestTable.key("b"));
      other.rollback();
      assertInstanceOf(CommitOutcome.Applied.class, end(first.get(0)));
      test.awaitWaiting("transactionid", 1, b, "the group waits for a row");
      assertEquals(
          1,
          one(
              killer,
              "SELECT count(pg_terminate_backend(pid)) FROM pg_locks"
                  + " WHERE locktype = 'transactionid' AND NOT granted"));
      for (CompletableFuture<CommitOutcome> put : List.of(a, b)) {
        assertInstanceOf(
            CommitOutcome.Unknown.class,
            end(put),
            "[DDB-12/unknown] nobody knows whether it was committed");
      }
    }
  }
}
