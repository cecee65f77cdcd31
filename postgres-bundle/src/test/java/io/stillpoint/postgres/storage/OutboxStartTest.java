package io.stillpoint.postgres.storage;

import static io.stillpoint.postgres.storage.OutboxAdvancer.ROWS_PER_ADVANCE;
import static io.stillpoint.postgres.storage.TestTable.defaultDeadline;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.postgres.catalog.Relation;
import io.stillpoint.support.concurrent.Stages;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that reads of the outbox skip its deleted rows, but never a live one. */
@Tag("NET-2")
@Tag("ci")
class OutboxStartTest {
  private static final KeyRange ALL = new KeyRange.OfSpace(null, null);
  private static final Bytes VALUE = Bytes.wrap(new byte[1_500]);

  private final TestTable fixture = new TestTable();
  private final OutboxStart start = new OutboxStart(fixture.table.id());
  private final Relation outbox = Relation.of(fixture.table.id(), Spaces.PENDING);

  @AfterEach
  void close() {
    fixture.close();
  }

  @Test
  void skipsRowsThatAnOldSnapshotRetains() throws SQLException {
    try (Connection snapshot = fixture.begin()) {
      execute(snapshot, "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; SELECT 1");
      commit(IntStream.range(0, ROWS_PER_ADVANCE).mapToObj(this::put).toArray(Change[]::new));
      assertTrue(blocksPerRead() > 100);
      commit(IntStream.range(0, ROWS_PER_ADVANCE).mapToObj(this::delete).toArray(Change[]::new));
      Deadline deadline = defaultDeadline();
      while (blocksPerRead() > 30) {
        assertFalse(deadline.hasPassed(), "a read still steps over the deleted rows");
      }
    }
  }

  @Test
  void findsRowsThatCommitBelowStart() throws SQLException {
    advanceTo(9);
    commit(put(7), put(5));
    commit(put(3));
    assertEquals(List.of(key(3), key(5), key(7)), keys(), "[NET-2/late]");
  }

  @Test
  void findsRowThatIsLoadedBelowStart() throws SQLException {
    advanceTo(9);
    List<Entry> entries = List.of(new Entry(key(5), WriteId.fresh(), VALUE));
    fixture.storage().load(fixture.table.at(), Spaces.PENDING, entries, defaultDeadline());
    assertEquals(List.of(key(5)), keys());
  }

  @Test
  void staysBelowLiveRow() throws SQLException {
    advanceTo(7);
    commit(put(5));
    advanceTo(9);
    assertEquals(List.of(key(5)), keys(), "[NET-2/late]");
  }

  @Test
  void staysWhileWriterCommits() throws SQLException {
    try (Connection gate = fixture.begin()) {
      execute(
          gate,
          """
          CREATE FUNCTION pause() RETURNS trigger LANGUAGE plpgsql SET lock_timeout = 0
            AS 'BEGIN PERFORM pg_advisory_xact_lock(1); RETURN NULL; END';
          CREATE CONSTRAINT TRIGGER pause AFTER INSERT ON %s INITIALLY DEFERRED
            FOR EACH ROW WHEN (NEW.w <> '') EXECUTE FUNCTION pause()\
          """
              .formatted(outbox.name()));
      gate.commit();
      execute(gate, "SELECT pg_advisory_xact_lock(1)");
      CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> commit(put(5)));
      fixture.awaitWaiting("advisory", 1, writer, "the writer pauses in its commit");
      assertThrows(SQLException.class, () -> advanceTo(9), "[NET-2/late]");
      gate.commit();
      writer.join();
      assertEquals(List.of(key(5)), keys());
    }
  }

  private void advanceTo(int consumed) throws SQLException {
    try (Connection connection = fixture.begin()) {
      execute(connection, start.advanceSql(outbox.key(key(consumed)), 100));
      connection.commit();
    }
  }

  private int blocksPerRead() {
    KeyBounds bounds = KeyBounds.of(outbox, ALL);
    String sql =
        "EXPLAIN (ANALYZE, BUFFERS, FORMAT YAML) SELECT w FROM " + outbox.name() + bounds.where();
    try (Connection connection = fixture.begin();
        PreparedStatement explain = connection.prepareStatement(sql)) {
      execute(connection, "SET enable_seqscan = off; SET enable_bitmapscan = off");
      bounds.bind(explain, 1);
      try (ResultSet plan = explain.executeQuery()) {
        plan.next();
        return Pattern.compile("Shared (?:Hit|Read) Blocks: (\\d+)")
            .matcher(plan.getString(1))
            .results()
            .limit(2)
            .mapToInt(blocks -> Integer.parseInt(blocks.group(1)))
            .sum();
      }
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  private static void execute(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private List<EntryKey> keys() {
    RangeRequest request =
        new RangeRequest(fixture.table.at(), Spaces.PENDING, ALL, 10, 1 << 20, Fetch.KEYS, true);
    return Stages.await(fixture.storage().range(request, defaultDeadline())).entries().stream()
        .map(Entry::key)
        .toList();
  }

  private void commit(Change... changes) {
    assertInstanceOf(CommitOutcome.Applied.class, fixture.commit(changes));
  }

  private Change put(int number) {
    return Change.put(fixture.table.id(), Spaces.PENDING, key(number), Expectation.any(), VALUE);
  }

  private Change delete(int number) {
    return Change.delete(fixture.table.id(), Spaces.PENDING, key(number), Expectation.any());
  }

  private static EntryKey key(int number) {
    return new EntryKey(Bytes.utf8("outbox"), Bytes.utf8(Integer.toString(10_000 + number)));
  }
}
