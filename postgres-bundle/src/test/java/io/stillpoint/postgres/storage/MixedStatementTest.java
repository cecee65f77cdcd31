package io.stillpoint.postgres.storage;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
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
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that batches of different tables share a commit, and keep their own outcomes. */
@Tag("DDB-11")
@Tag("ci")
class MixedStatementTest {
  private static final Bytes VALUE = Bytes.utf8("value");
  private static final EntryKey KEY = TestTable.key("a");

  private final TestTable fixture = new TestTable();

  @AfterEach
  void close() {
    fixture.close();
  }

  private StoredTable newTable() {
    TableId id = TableId.random();
    return fixture
        .storage()
        .create(new NewTable(id, "0", "T" + id, Spaces.FIXED, VALUE), TestTable.defaultDeadline());
  }

  private CompletableFuture<CommitOutcome> start(StoredTable table, Change change) {
    return fixture
        .storage()
        .commit(
            new Batch(WriteId.fresh(), List.of(table.at()), List.of(change)),
            Deadline.after(Duration.ofMinutes(1)))
        .toCompletableFuture();
  }

  private CompletableFuture<CommitOutcome> put(StoredTable table, Expectation expectation) {
    return start(table, Change.put(table.id(), Spaces.ITEMS, KEY, expectation, VALUE));
  }

  private static void lockWholeTable(Connection other, StoredTable table) throws SQLException {
    try (Statement statement = other.createStatement()) {
      statement.execute("SELECT pg_advisory_xact_lock(" + LockStripes.tableLock(table.id()) + ")");
    }
  }

  /**
   * Keeps enough tables busy for all others to use mixed groups, until the connection is closed.
   */
  private Connection forceMixing() throws SQLException {
    Connection other = fixture.begin();
    for (int i = 0; i < Committer.UNMIXED_TABLES; i++) {
      StoredTable busy = newTable();
      lockWholeTable(other, busy);
      fixture.awaitWaiting("advisory", i + 1, put(busy, Expectation.any()), "a table is busy");
    }
    return other;
  }

  @Test
  void sharesCommits() throws SQLException {
    List<StoredTable> tables = Stream.generate(this::newTable).limit(40).toList();
    try (Connection other = forceMixing();
        Statement statement = other.createStatement()) {
      tables.stream()
          .map(table -> put(table, Expectation.any()))
          .toList()
          .forEach(commit -> assertInstanceOf(CommitOutcome.Applied.class, commit.join()));
      String transactions =
          tables.stream()
              .map(table -> "SELECT xmin::text FROM " + Relation.items(table.id()))
              .collect(Collectors.joining(" UNION "));
      try (ResultSet count =
          statement.executeQuery("SELECT count(*) FROM (" + transactions + ") t")) {
        count.next();
        assertTrue(count.getInt(1) < tables.size(), "[DDB-11/mixed]");
      }
    }
  }

  @Test
  void evaluatesExpectationsAndFence() throws SQLException {
    StoredTable table = newTable();
    try (Connection other = forceMixing()) {
      assertInstanceOf(CommitOutcome.Applied.class, put(table, Expectation.absent()).join());
      assertInstanceOf(CommitOutcome.Mismatch.class, put(table, Expectation.absent()).join());
      Expectation first = Expectation.unchanged(fixture.read(table, KEY));
      assertInstanceOf(CommitOutcome.Applied.class, put(table, first).join());
      assertInstanceOf(CommitOutcome.Mismatch.class, put(table, first).join());
      assertNotNull(fixture.read(table, KEY));
      assertInstanceOf(
          CommitOutcome.Mismatch.class,
          start(table, Change.delete(table.id(), Spaces.ITEMS, KEY, first)).join());
      Expectation second = Expectation.unchanged(fixture.read(table, KEY));
      assertInstanceOf(
          CommitOutcome.Applied.class,
          start(table, Change.delete(table.id(), Spaces.ITEMS, KEY, second)).join());
      assertNull(fixture.read(table, KEY));

      fixture
          .storage()
          .alter(table.id(), table.revision(), VALUE, Spaces.FIXED, TestTable.defaultDeadline());
      assertInstanceOf(
          CommitOutcome.Stale.class, put(table, Expectation.any()).join(), "[DDB-11/mixed-fence]");
      fixture.storage().delete(table.id(), TestTable.defaultDeadline());
      assertInstanceOf(CommitOutcome.Stale.class, put(table, Expectation.any()).join());
      other.rollback();
    }
  }

  @Test
  void respectsLocksOfTablesAndKeys() throws SQLException {
    StoredTable whole = newTable();
    StoredTable keyed = newTable();
    List<ReadKey> keys = List.of(new ReadKey(keyed.id(), Spaces.ITEMS, KEY));
    try (Connection other = forceMixing();
        KeyLock held =
            fixture
                .storage()
                .lock(List.of(keyed.at()), keys, TestTable.defaultDeadline())
                .orElseThrow()) {
      assertNull(held.entries().get(0));
      fixture.awaitWaiting(
          "advisory",
          Committer.UNMIXED_TABLES + 1,
          put(keyed, Expectation.any()),
          "[DDB-11/mixed-lock]");
      lockWholeTable(other, whole);
      fixture.awaitWaiting(
          "advisory",
          Committer.UNMIXED_TABLES + 2,
          put(whole, Expectation.any()),
          "[DDB-11/mixed-lock]");
    }
  }
}
