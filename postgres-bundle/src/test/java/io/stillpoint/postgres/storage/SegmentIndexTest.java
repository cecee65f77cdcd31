package io.stillpoint.postgres.storage;

import static io.stillpoint.postgres.storage.TestTable.defaultDeadline;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryHeader;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.postgres.catalog.Relation;
import io.stillpoint.support.concurrent.Stages;
import io.stillpoint.support.concurrent.Wait;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests when the segment index is built, and that a build holds up neither scans nor changes. */
@Tag("DDB-3")
@Tag("ci")
class SegmentIndexTest {
  private static final KeyRange.Segment SEGMENT = new KeyRange.Segment(3, 8);
  private final TestTable fixture = new TestTable();
  private final List<Entry> entries =
      IntStream.range(100, 400).mapToObj(i -> entry(TestTable.key("k" + i))).toList();
  private StoredTable table = fixture.table;
  private int space = Spaces.ITEMS;

  private static Entry entry(EntryKey key) {
    ByteBuffer value = ByteBuffer.allocate(EntryHeader.LENGTH);
    EntryHeader.of(1, key.partition()).write(value);
    return new Entry(key, WriteId.fresh(), Bytes.wrap(value.array()));
  }

  @BeforeEach
  void load() {
    fixture.storage().load(table.at(), Spaces.ITEMS, entries, defaultDeadline());
  }

  @AfterEach
  void close() {
    fixture.close();
  }

  private void assertScans(KeyRange.Segment segment, Deadline deadline) {
    RangeRequest request =
        new RangeRequest(
            table.at(),
            space,
            new KeyRange.OfSpace(null, segment),
            1000,
            1 << 20,
            Fetch.VALUES,
            true);
    assertEquals(
        entries.stream().filter(entry -> segment.contains(entry.key())).toList(),
        Stages.await(fixture.storage().range(request, deadline)).entries());
  }

  private boolean isIndexed() throws SQLException {
    return hasRow(
        "SELECT FROM pg_index WHERE indisvalid AND indexrelid = to_regclass('"
            + Relation.items(table.id())
            + "_segments')");
  }

  private boolean hasRow(String query) throws SQLException {
    try (Connection other = fixture.begin();
        Statement statement = other.createStatement();
        ResultSet rows = statement.executeQuery(query)) {
      return rows.next();
    }
  }

  private void scanUntilIndexed() throws SQLException {
    Deadline deadline = defaultDeadline();
    while (!isIndexed()) {
      assertScans(SEGMENT, deadline);
    }
  }

  @Test
  void buildsIndexOnlyForManySegmentsAndAgainAfterDrop() throws SQLException {
    assertScans(new KeyRange.Segment(1, 4), defaultDeadline());
    assertFalse(isIndexed());
    scanUntilIndexed();
    try (Connection other = fixture.begin();
        Statement statement = other.createStatement()) {
      statement.execute("DROP INDEX " + Relation.items(table.id()) + "_segments");
      other.commit();
    }
    scanUntilIndexed();
  }

  @Test
  void scansAltersAndDeletesWhileBuildWaitsForOldSnapshot() throws SQLException {
    try (Connection old = fixture.begin();
        Statement statement = old.createStatement()) {
      statement.execute("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; SELECT 1");
      assertScans(SEGMENT, Deadline.after(Duration.ofSeconds(3)));
      fixture.awaitWaiting("virtualxid", 1, new CompletableFuture<>(), "the build waits");
      table =
          fixture
              .storage()
              .alter(
                  table.id(),
                  table.revision(),
                  Bytes.utf8("v2"),
                  table.spaces(),
                  defaultDeadline());
      assertFalse(isIndexed());
      assertScans(SEGMENT, defaultDeadline());
      assertTrue(fixture.storage().delete(table.at(), defaultDeadline()).isEmpty());
    }
  }

  @Test
  void dropsDeletedIndexWhileItsBuildWaitsForOldSnapshot() throws SQLException {
    space = Spaces.FIRST_INDEX;
    fixture.storage().load(table.at(), space, entries, defaultDeadline());
    try (Connection old = fixture.begin();
        Statement statement = old.createStatement()) {
      statement.execute("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; SELECT 1");
      assertScans(SEGMENT, Deadline.after(Duration.ofSeconds(3)));
      fixture.awaitWaiting("virtualxid", 1, new CompletableFuture<>(), "the build waits");
      fixture
          .storage()
          .alter(table.id(), table.revision(), Bytes.EMPTY, Spaces.FIXED, defaultDeadline());
      Deadline deadline = defaultDeadline();
      while (hasRow("SELECT FROM reclaim")) {
        assertFalse(deadline.hasPassed(), "[DDB-3/build-yields] the build blocks the drop");
        Wait.pause(Duration.ofMillis(20));
      }
    }
  }

  @Test
  void ignoresTimeoutsOfTheDatabase() throws SQLException {
    fixture.set("lock_timeout = 1");
    try (Connection old = fixture.begin();
        Statement statement = old.createStatement()) {
      statement.execute("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; SELECT 1");
      assertScans(SEGMENT, Deadline.after(Duration.ofSeconds(3)));
      fixture.awaitWaiting("virtualxid", 1, new CompletableFuture<>(), "the build waits");
    }
    scanUntilIndexed();
  }
}
