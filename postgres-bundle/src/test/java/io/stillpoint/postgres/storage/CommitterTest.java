package io.stillpoint.postgres.storage;

import static io.stillpoint.postgres.storage.TestTable.key;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyLock;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.RangeRequest;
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
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that concurrent batches share one commit and still get individual outcomes. */
@Tag("DDB-11")
@Tag("DDB-12")
@Tag("ci")
class CommitterTest {
  private static final Bytes VALUE = Bytes.utf8("value");

  /** More batches than the pool has connections. */
  private static final int MANY = 20;

  private final TestTable fixture = new TestTable();
  private final TableId table = fixture.table.id();
  private final List<CompletableFuture<CommitOutcome>> succeeding = new ArrayList<>();

  @AfterEach
  void close() {
    fixture.close();
  }

  private Change put(String key, Expectation expectation) {
    return Change.put(table, Spaces.ITEMS, key(key), expectation, VALUE);
  }

  private Change put(int space, String key) {
    return Change.put(table, space, key(key), Expectation.any(), VALUE);
  }

  private Entry read(String key) {
    return fixture.read(fixture.table, key(key));
  }

  private CompletableFuture<CommitOutcome> start(Change... changes) {
    return start(TestTable.defaultDeadline(), changes);
  }

  private CompletableFuture<CommitOutcome> start(Deadline deadline, Change... changes) {
    Batch batch = new Batch(WriteId.fresh(), List.of(fixture.table.at()), List.of(changes));
    return fixture.storage().commit(batch, deadline).toCompletableFuture();
  }

  private CompletableFuture<CommitOutcome> startIndexedInsert(String key) {
    return start(put(key, Expectation.absent()), put(Spaces.FIRST_INDEX, key));
  }

  private static CommitOutcome await(CompletableFuture<CommitOutcome> commit) throws Exception {
    return commit.get(20, TimeUnit.SECONDS);
  }

  private static void assertApplied(CompletableFuture<CommitOutcome> commit, String message) {
    assertInstanceOf(
        CommitOutcome.Applied.class,
        assertDoesNotThrow(() -> commit.get(10, TimeUnit.SECONDS), message),
        message);
  }

  private void assertAllApplied(String message) {
    succeeding.forEach(commit -> assertApplied(commit, message));
  }

  private static long queryLong(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(sql)) {
      row.next();
      return row.getLong(1);
    }
  }

  /** Takes the table-wide lock in another session, as a large batch would. */
  private void lockWholeTable(Connection large) throws SQLException {
    queryLong(
        large, "SELECT count(pg_advisory_xact_lock(" + LockStripes.tableLock(table) + ")::text)");
  }

  /** Blocks the maximum number of groups on the table-wide lock, so that later batches queue up. */
  private void saturate(Connection large) throws SQLException {
    lockWholeTable(large);
    for (int i = 0; i < Committer.MAX_IN_FLIGHT; i++) {
      var blocked = start(put(Spaces.TOKENS, "filler"));
      fixture.awaitWaiting("advisory", i + 1, blocked, "a group waits for a large batch");
    }
  }

  /** Starts batches so that they form one group. */
  private <T> T inOneGroup(Supplier<T> starter) throws SQLException {
    try (Connection large = fixture.begin()) {
      saturate(large);
      return starter.get();
    }
  }

  private void assertOneTransactionWroteAllItems() throws SQLException {
    try (Connection other = fixture.begin()) {
      assertEquals(
          1, queryLong(other, "SELECT count(DISTINCT xmin::text) FROM " + Relation.items(table)));
    }
  }

  @Test
  @Tag("NET-3")
  void returnsEntriesThatAreTooLargeForGroup() throws Exception {
    Bytes large = Bytes.wrap(new byte[3_000_000]);
    for (String key : List.of("a", "b")) {
      fixture.commit(Change.put(table, Spaces.ITEMS, key(key), Expectation.any(), large));
    }
    Entry old = read("a");
    var outcomes =
        inOneGroup(() -> {
          succeeding.add(startIndexedInsert("small"));
          return List.of(start(put(Spaces.ITEMS, "a").wantingOld()), startIndexedInsert("b"));
        });

    assertAllApplied("a small batch commits beside large ones");
    assertEquals(new CommitOutcome.Applied(Map.of(0, old)), await(outcomes.get(0)));
    assertEquals(
        new CommitOutcome.Mismatch(Map.of(0, new CommitOutcome.Current(read("b")))),
        await(outcomes.get(1)));
  }

  @Test
  void commitsSingleWritesOfAllKindsTogether() throws Exception {
    fixture.commit(put(Spaces.ITEMS, "a"), put(Spaces.ITEMS, "b"));
    Expectation unchanged = Expectation.unchanged(read("a"));
    var mismatch =
        inOneGroup(() -> {
          succeeding.add(start(put("a", unchanged)));
          succeeding.add(start(Change.delete(table, Spaces.ITEMS, key("b"), unchanged)));
          succeeding.add(start(put("c", Expectation.absent())));
          succeeding.add(start(put("d", Expectation.any())));
          return start(put("e", unchanged));
        });
    assertAllApplied("a mismatch does not affect its group");
    assertInstanceOf(CommitOutcome.Mismatch.class, await(mismatch));
    assertNull(read("b"));
    assertNull(read("e"));
    assertOneTransactionWroteAllItems();
  }

  @Test
  void evaluatesBatchesOfOneGroupInOrder() throws Exception {
    var second =
        inOneGroup(() -> {
          succeeding.add(startIndexedInsert("a"));
          var conflicting = start(put(Spaces.ITEMS, "b"), put("a", Expectation.absent()));
          succeeding.add(startIndexedInsert("c"));
          return conflicting;
        });
    assertAllApplied("a mismatch does not affect its group");
    assertEquals(
        new CommitOutcome.Mismatch(Map.of(1, new CommitOutcome.Current(read("a")))),
        await(second),
        "[DDB-11/group-order] a batch sees the earlier batches of its group");
    assertNull(read("b"));
    assertOneTransactionWroteAllItems();
  }

  @Test
  void errorAndRowLockAffectOnlyTheirOwnBatches() throws Exception {
    var invalid =
        inOneGroup(() -> {
          succeeding.add(startIndexedInsert("a"));
          return start(put(Spaces.FIRST_INDEX + 1, "no such index"));
        });
    assertAllApplied("[DDB-11/group-error] an error does not affect its group");
    assertInstanceOf(
        InternalException.class,
        assertThrows(ExecutionException.class, () -> await(invalid)).getCause());

    try (Connection other = fixture.blockKey(key("b"))) {
      var blocked =
          inOneGroup(() -> {
            succeeding.add(startIndexedInsert("c"));
            return startIndexedInsert("b");
          });
      assertAllApplied("[DDB-11/group-row] a locked row does not block its group");
      assertFalse(blocked.isDone());
      other.rollback();
      assertApplied(blocked, "the batch is applied after its wait");
    }
  }

  /** A group that times out on a row would write its other batches one by one. */
  @Test
  @Tag("slow")
  @Tag("RT-13")
  void lockedRowDelaysOnlyItsFirstGroup() throws Exception {
    try (Connection other = fixture.blockKey(key("locked"))) {
      var first = start(Deadline.after(Duration.ofSeconds(2)), put(Spaces.ITEMS, "locked"));
      assertFalse(await(first) instanceof CommitOutcome.Applied);
      var blocked =
          inOneGroup(() -> {
            succeeding.add(startIndexedInsert("a"));
            var second = startIndexedInsert("locked");
            succeeding.add(startIndexedInsert("b"));
            return second;
          });
      assertAllApplied("other rows remain writable");
      assertOneTransactionWroteAllItems();
      other.rollback();
      assertApplied(blocked, "the batch is applied after its wait");
    }
  }

  @Test
  @Tag("RT-13")
  void blockedRangeReadsSpareThePool() throws Exception {
    var wholeSpace = new KeyRange.OfSpace(null, null);
    var scan =
        new RangeRequest(
            fixture.table.at(), Spaces.ITEMS, wholeSpace, 10_000, 1 << 20, Fetch.VALUES, true);
    try (Connection other = fixture.begin();
        Statement statement = other.createStatement()) {
      StoredTable neighbor =
          fixture
              .storage()
              .create(
                  new NewTable(TableId.random(), "0", "Other", Spaces.FIXED, VALUE),
                  TestTable.defaultDeadline());
      statement.execute("LOCK TABLE " + Relation.items(table));
      var scans =
          IntStream.range(0, MANY)
              .mapToObj(i ->
                  fixture
                      .storage()
                      .range(scan, Deadline.after(Duration.ofMinutes(1)))
                      .toCompletableFuture())
              .toList();
      fixture.awaitWaiting("relation", 7, scans.get(0), "scans hold their connections");
      assertNull(fixture.read(neighbor, key("a")));
    }
  }

  @Test
  void lockedKeyBlocksNeitherOtherKeysNorThePool() throws Exception {
    List<ReadKey> keys = List.of(new ReadKey(table, Spaces.ITEMS, key("a")));
    try (KeyLock held =
        fixture
            .storage()
            .lock(List.of(fixture.table.at()), keys, TestTable.defaultDeadline())
            .orElseThrow()) {
      assertNull(held.entries().get(0));
      for (int i = 0; i < MANY; i++) {
        succeeding.add(start(put(Spaces.ITEMS, "a"), put(Spaces.FIRST_INDEX, "a")));
      }
      fixture.awaitWaiting("advisory", 2, succeeding.get(0), "batches wait for a locked key");
      for (int i = 0; i < MANY; i++) {
        assertApplied(
            start(put(Spaces.ITEMS, "b")), "[DDB-11/group-key] other keys remain writable");
      }
      assertNull(read("a"));
    }
    assertAllApplied("the batches are applied after their wait");
  }

  /** The batch with the shortest deadline cancels the attempt of its whole group. */
  @Test
  void batchesBehindLargeBatchKeepTheirDeadlinesAndSpareThePool() throws Exception {
    try (Connection large = fixture.begin()) {
      saturate(large);
      for (int i = 0; i < MANY; i++) {
        succeeding.add(startIndexedInsert("k" + i));
      }
      var expiring = start(Deadline.after(Duration.ofSeconds(1)), put(Spaces.ITEMS, "late"));
      // Make room for the queued group.
      signalWaiters(large, "pg_cancel_backend");
      assertInstanceOf(CommitOutcome.Transient.class, await(expiring));
      assertNull(read("k0"), "reads still get a connection");
    }
    assertAllApplied("[DDB-12/group-deadline] a batch with time remaining is retried");
    assertNull(read("late"));
  }

  @Test
  void batchOnTwoTablesWaitsForLargeBatch() throws Exception {
    StoredTable second =
        fixture
            .storage()
            .create(
                new NewTable(TableId.random(), "0", "Second", Spaces.FIXED, VALUE),
                TestTable.defaultDeadline());
    Batch batch =
        new Batch(
            WriteId.fresh(),
            List.of(second.at(), fixture.table.at()),
            List.of(
                put(Spaces.ITEMS, "a"),
                Change.put(second.id(), Spaces.ITEMS, key("a"), Expectation.absent(), VALUE)));
    try (Connection large = fixture.begin()) {
      lockWholeTable(large);
      succeeding.add(
          fixture.storage().commit(batch, TestTable.defaultDeadline()).toCompletableFuture());
      fixture.awaitWaiting("advisory", 1, succeeding.get(0), "[DDB-11/evaluated] the batch waits");
    }
    assertAllApplied("the batch is applied after its wait");
  }

  @Test
  void largeBatchOnManyTablesSparesThePool() throws Exception {
    try (Connection large = fixture.begin()) {
      List<StoredTable> locked = new ArrayList<>();
      for (int i = 0; i < MANY; i++) {
        NewTable created = new NewTable(TableId.random(), "0", "T" + i, Spaces.FIXED, VALUE);
        locked.add(fixture.storage().create(created, TestTable.defaultDeadline()));
        queryLong(
            large,
            "SELECT count(pg_advisory_xact_lock("
                + LockStripes.tableLock(created.id())
                + ")::text)");
      }
      // These cannot join a mixed group, so they take all permits to wait for a table.
      locked.forEach(each -> succeeding.add(startPuts(each, "b", "c")));
      assertApplied(
          startIndexedInsert("first"), "[DDB-11/table-waiters] another table gets a connection");
      locked.forEach(each -> succeeding.add(startPuts(each, "a")));
      // Several writes, so that the blocked groups have time to take their connections.
      for (int i = 0; i < MANY; i++) {
        assertApplied(
            startIndexedInsert("k" + i),
            "[DDB-11/table-waiters] another table still gets a connection");
      }
      assertFalse(
          succeeding.stream().anyMatch(CompletableFuture::isDone),
          "[DDB-11/evaluated] the batches wait");
    }
    assertAllApplied("the batches are applied after their wait");
  }

  private CompletableFuture<CommitOutcome> startPuts(StoredTable target, String... keys) {
    List<Change> puts =
        Stream.of(keys)
            .map(key -> Change.put(target.id(), Spaces.ITEMS, key(key), Expectation.any(), VALUE))
            .toList();
    Batch batch = new Batch(WriteId.fresh(), List.of(target.at()), puts);
    return fixture.storage().commit(batch, TestTable.defaultDeadline()).toCompletableFuture();
  }

  private static void signalWaiters(Connection holder, String function) throws SQLException {
    queryLong(
        holder,
        "SELECT count("
            + function
            + "(pid)) FROM pg_locks WHERE NOT granted AND pg_backend_pid() = ANY (pg_blocking_pids(pid))");
  }

  /** An auto-commit statement may have committed before its session was terminated. */
  @Test
  void reportsUnknownAfterConnectionLossInStatement() throws Exception {
    try (Connection large = fixture.begin()) {
      lockWholeTable(large);
      var put = start(put(Spaces.ITEMS, "a"));
      fixture.awaitWaiting("advisory", 1, put, "the put waits for a large batch");
      signalWaiters(large, "pg_terminate_backend");
      assertInstanceOf(
          CommitOutcome.Unknown.class,
          await(put),
          "[DDB-12/unknown] the outcome of the commit is unknown");
    }
  }

  @Test
  void sequencerPassDoesNotWaitForWriters() throws Exception {
    List<Change> records =
        IntStream.range(0, 500).mapToObj(i -> put(Spaces.PENDING, "r" + i)).toList();
    Batch written = new Batch(WriteId.fresh(), List.of(fixture.table.at()), records);
    await(fixture.storage().commit(written, TestTable.defaultDeadline()).toCompletableFuture());
    Change[] pass =
        records.stream()
            .map(record ->
                Change.delete(
                        table,
                        Spaces.PENDING,
                        record.key(),
                        Expectation.writtenBy(written.writeId()))
                    .ownedBy(key("head")))
            .toArray(Change[]::new);
    try (Connection writer = fixture.begin()) {
      queryLong(
          writer,
          "SELECT count(pg_advisory_xact_lock_shared(" + LockStripes.tableLock(table) + ")::text)");
      assertApplied(start(pass), "[DDB-11/outbox] a pass does not lock the whole table");
    }
    assertEquals(
        pass.length,
        assertInstanceOf(CommitOutcome.Mismatch.class, await(start(pass))).failed().size());
  }
}
