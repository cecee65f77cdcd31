package io.stillpoint.sqlite.snapshot;

import static io.stillpoint.sqlite.snapshot.TestTables.ACCOUNT;
import static io.stillpoint.sqlite.snapshot.TestTables.drain;
import static io.stillpoint.sqlite.snapshot.TestTables.keys;
import static io.stillpoint.sqlite.snapshot.TestTables.sorted;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.snapshot.EntryCursor;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.sqlite.Settings;
import io.stillpoint.sqlite.SqliteFixture;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests locking, WAL growth and ordering for snapshots of a file database. */
@Timeout(120)
@Tag("ci")
class FileSnapshotTest {
  @TempDir Path folder;
  private final SnapshotProbe probe = new SnapshotProbe();

  private SqliteFixture start(int page) {
    return SqliteFixture.serving(Settings.file("t", file()), probe.withPageEntries(page));
  }

  private Path file() {
    return folder.resolve("t.db");
  }

  private static TableSnapshot open(SqliteFixture started) {
    return started
        .instance
        .snapshots()
        .openTableSnapshot(ACCOUNT, "a", Deadline.after(Duration.ofSeconds(30)));
  }

  /** Runs SQL on an independent connection, like another program. */
  private <T> T runExternally(Work<T> work) throws SQLException {
    try (var connection = DriverManager.getConnection("jdbc:sqlite:" + file());
        Statement statement = connection.createStatement()) {
      return work.run(statement);
    }
  }

  private interface Work<T> {
    T run(Statement statement) throws SQLException;
  }

  @Test
  @Tag("LITE-1")
  void snapshotNeverBlocksWriter() {
    try (SqliteFixture started = start(50)) {
      StoredTable table = TestTables.active(started, "a");
      TestTables.load(started, table, 200, 20);
      // These commits run inside the open, and would time out if it held a lock.
      probe.afterDefinition = () -> TestTables.put(started, table, 1000, 20);
      probe.beforeItems = () -> TestTables.put(started, table, 1001, 20);
      try (TableSnapshot snapshot = open(started)) {
        EntryCursor items = snapshot.items();
        items.next();
        TestTables.put(started, table, 1002, 20);
        assertEquals(199, drain(items).size());
      }
    }
  }

  @Test
  @Tag("LITE-2")
  void snapshotPinsWalAndBlocksOnlyExternalCheckpoint() throws Exception {
    try (SqliteFixture started = start(50)) {
      StoredTable table = TestTables.active(started, "a");
      TestTables.load(started, table, 200, 20);
      try (TableSnapshot snapshot = open(started)) {
        EntryCursor items = snapshot.items();
        items.next();
        long before = logBytes(started);
        for (int i = 0; i < 100; i++) {
          TestTables.put(started, table, i, 50_000);
        }
        assertTrue(logBytes(started) > before + 5_000_000, before + " to " + logBytes(started));
        long began = System.nanoTime();
        List<Integer> result =
            runExternally(statement -> {
              statement.execute("PRAGMA busy_timeout = 400");
              try (var rows = statement.executeQuery("PRAGMA wal_checkpoint(TRUNCATE)")) {
                rows.next();
                return List.of(rows.getInt(1), rows.getInt(2), rows.getInt(3));
              }
            });
        long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
        assertEquals(1, result.get(0), "busy");
        assertTrue(millis >= 400, "it waited out its timeout: " + millis + " ms");
        TestTables.put(started, table, 5, 20);
        assertEquals(199, drain(items).size());
      }
      int busy =
          runExternally(statement -> {
            statement.execute("PRAGMA busy_timeout = 5000");
            try (var rows = statement.executeQuery("PRAGMA wal_checkpoint(TRUNCATE)")) {
              rows.next();
              return rows.getInt(1);
            }
          });
      assertEquals(0, busy);
      assertEquals(0, logBytes(started));
    }
  }

  /** Truncating gigabytes within one commit would block writers for seconds. */
  @Test
  @Tag("LITE-2")
  @Tag("LITE-6")
  void truncatesWalInStepsAfterSnapshot() {
    long step = 64L << 20;
    try (SqliteFixture started = start(50)) {
      StoredTable table = TestTables.active(started, "a");
      TestTables.load(started, table, 200, 20);
      try (TableSnapshot snapshot = open(started)) {
        snapshot.items().next();
        for (int i = 0; i < 700; i++) {
          TestTables.put(started, table, i % 100, 300_000 + i);
        }
      }
      long length = logBytes(started);
      assertTrue(length > 3 * step, "the log is short: " + length);
      long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
      for (int i = 0; length > step; i++) {
        assertTrue(System.nanoTime() < end, "after 20 s the log has " + length + " bytes");
        // Vary the values: SQLite does not write unchanged pages.
        TestTables.put(started, table, i % 200, 50_000 + i);
        long next = logBytes(started);
        assertTrue(length - next <= step, "truncated in one step: " + (length - next));
        length = next;
      }
    }
  }

  private static long logBytes(SqliteFixture started) {
    return started.storage().diagnostics().gauges().stream()
        .filter(number -> number.name().equals("log_bytes"))
        .findFirst()
        .orElseThrow()
        .value();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "k BLOB NOT NULL",
        "k BLOB NOT NULL UNIQUE COLLATE NOCASE",
        "k BLOB NOT NULL, UNIQUE (k, w)"
      })
  @Tag("SNAP-5")
  void streamsUnorderedWithoutSuitableIndex(String key) throws Exception {
    try (SqliteFixture started = start(50)) {
      TestTables.load(started, TestTables.active(started, "a"), 50, 20);
    }
    String[] parts = key.split(",", 2);
    runExternally(statement -> {
      statement.execute("ALTER TABLE i1 RENAME TO old");
      statement.execute(
          "CREATE TABLE i1 ("
              + parts[0]
              + ", w BLOB NOT NULL, h BLOB NOT NULL, v BLOB NOT NULL"
              + (parts.length == 2 ? "," + parts[1] : "")
              + ")");
      statement.execute("INSERT INTO i1 SELECT * FROM old ORDER BY substr(hex(k), -2)");
      return statement.execute("DROP TABLE old");
    });
    try (SqliteFixture started = start(7);
        TableSnapshot snapshot = open(started)) {
      assertFalse(snapshot.keyOrdered());
      List<Entry> entries = drain(snapshot.items());
      assertEquals(50, TestTables.lengths(entries).size(), "no duplicate, none lost");
      assertFalse(sorted(keys(entries)).equals(keys(entries)), "the fixture must be out of order");
      assertTrue(probe.fetches.get() >= 6, probe.fetches.get() + " fetches at a page of 7");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 7, 49, 50, 51})
  @Tag("SNAP-5")
  void pagesHaveNoGapsOrOverlaps(int page) {
    try (SqliteFixture started = start(page)) {
      TestTables.load(started, TestTables.active(started, "a"), 50, 20);
      for (boolean anyOrder : new boolean[] {false, true}) {
        int before = probe.fetches.get();
        List<Entry> entries = new ArrayList<>();
        try (TableSnapshot snapshot = open(started)) {
          assertTrue(snapshot.keyOrdered());
          entries.addAll(drain(anyOrder ? snapshot.itemsInAnyOrder() : snapshot.items()));
        }
        assertEquals(50, TestTables.lengths(entries).size());
        assertEquals((50 + page - 1) / page, probe.fetches.get() - before, "fetches");
        assertEquals(anyOrder, !sorted(keys(entries)).equals(keys(entries)));
      }
    }
  }

  @Test
  @Tag("SNAP-7")
  void limitsPageByBytes() {
    try (SqliteFixture started = start(1000)) {
      StoredTable table = TestTables.active(started, "a");
      TestTables.load(started, table, 10, 400_000);
      try (TableSnapshot snapshot = open(started)) {
        assertEquals(10, drain(snapshot.items()).size());
      }
      assertEquals(4, probe.fetches.get(), "fetches of 10 items of 400 KB at a megabyte a page");
    }
  }
}
