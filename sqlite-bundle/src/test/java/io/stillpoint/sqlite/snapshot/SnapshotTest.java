package io.stillpoint.sqlite.snapshot;

import static io.stillpoint.sqlite.SqliteFixture.inSeconds;
import static io.stillpoint.sqlite.snapshot.TestTables.ACCOUNT;
import static io.stillpoint.sqlite.snapshot.TestTables.drain;
import static io.stillpoint.sqlite.snapshot.TestTables.keys;
import static io.stillpoint.sqlite.snapshot.TestTables.lengths;
import static io.stillpoint.sqlite.snapshot.TestTables.sorted;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.error.TableInUseException;
import io.stillpoint.api.error.TableNotFoundException;
import io.stillpoint.api.snapshot.EntryCursor;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.IndexStatus;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableSnapshots;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.sqlite.Settings;
import io.stillpoint.sqlite.SqliteFixture;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the contents of snapshots, for file and in-memory databases. */
@Timeout(120)
class SnapshotTest {
  @TempDir Path folder;
  private final SnapshotProbe probe = new SnapshotProbe();

  private SqliteFixture start(boolean memory, int page) {
    return SqliteFixture.serving(
        memory ? Settings.memory("t") : Settings.file("t", folder.resolve("t.db")),
        probe.withPageEntries(page));
  }

  private static TableSnapshot open(SqliteFixture started, String table) {
    return TableSnapshots.open(
        started.instance.snapshots(), ACCOUNT, table, Deadline.after(Duration.ofSeconds(30)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("SNAP-1")
  void isolatesItemsFromLaterWrites(boolean memory) {
    try (SqliteFixture started = start(memory, 50)) {
      StoredTable table = TestTables.active(started, "a");
      TestTables.load(started, table, 700, 20);
      for (boolean anyOrder : new boolean[] {false, true}) {
        Map<Bytes, Integer> before;
        try (TableSnapshot snapshot = open(started, "a")) {
          before = lengths(drain(snapshot.items()));
        }
        assertEquals(700, before.size());
        try (TableSnapshot snapshot = open(started, "a")) {
          EntryCursor cursor = anyOrder ? snapshot.itemsInAnyOrder() : snapshot.items();
          int fetchesBefore = probe.fetches.get();
          List<Entry> entries = new ArrayList<>();
          for (int i = 0; i < 51; i++) {
            entries.add(cursor.next());
          }
          assertEquals(2, probe.fetches.get() - fetchesBefore, "fetches of 51 items by 50");
          change(started, table, anyOrder ? 1000 : 0);
          int fetchesAfterWrites = probe.fetches.get();
          entries.addAll(drain(cursor));
          assertEquals(before, lengths(entries));
          assertTrue(
              probe.fetches.get() > fetchesAfterWrites, "the rest was read after the writes");
          if (!anyOrder) {
            assertTrue(snapshot.keyOrdered());
            assertEquals(sorted(keys(entries)), keys(entries));
          }
        }
        try (TableSnapshot snapshot = open(started, "a")) {
          assertNotEquals(before, lengths(drain(snapshot.items())));
        }
      }
    }
  }

  /** Deletes 100, adds 100, overwrites the others twice. */
  private static void change(SqliteFixture started, StoredTable table, int from) {
    List<Change> changes = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      changes.add(
          Change.delete(table.id(), Spaces.ITEMS, TestTables.key(i + from), Expectation.any()));
      changes.add(TestTables.put(table, i + 1000 + from, 20));
    }
    TestTables.commit(started, table, changes.toArray(Change[]::new));
    for (int round = 1; round <= 2; round++) {
      for (int i = 100; i < 700; i += 50) {
        changes.clear();
        for (int j = i; j < i + 50; j++) {
          changes.add(TestTables.put(table, j, 20 + round + from));
        }
        TestTables.commit(started, table, changes.toArray(Change[]::new));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("SNAP-4")
  void omitsDeletingAndMissingIndexes(boolean memory) {
    try (SqliteFixture started = start(memory, 50)) {
      TableDefinition definition =
          TestTables.definition(
              "a",
              TableStatus.UPDATING,
              List.of(
                  TestTables.index("active", 16, IndexStatus.ACTIVE),
                  TestTables.index("building", 17, IndexStatus.CREATING),
                  TestTables.index("going", 18, IndexStatus.DELETING),
                  TestTables.index("lost", 19, IndexStatus.ACTIVE)));
      Set<Integer> spaces = new TreeSet<>(definition.spaces());
      spaces.remove(19);
      TestTables.create(started, definition, spaces);
      try (TableSnapshot snapshot = open(started, "a")) {
        TableDefinition shown = TableSnapshots.definition(snapshot.table());
        assertEquals(
            List.of("active", "building"),
            shown.indexes().stream().map(IndexDefinition::name).toList());
        assertEquals(definition.withIndexes(shown.indexes(), definition.nextSpace()), shown);
        assertFalse(snapshot.marker().text().isEmpty());
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("SNAP-6")
  void rejectsMissingCreatingOrDeletingTable(boolean memory) {
    Settings settings =
        memory
            ? new Settings("t", null, Duration.ofMinutes(30), 64, 8, 4)
            : new Settings("t", folder.resolve("t.db"), Duration.ofMinutes(30), 64, 8, 4);
    try (SqliteFixture started = SqliteFixture.serving(settings)) {
      TableDefinition creating = TestTables.definition("new", TableStatus.CREATING, List.of());
      TestTables.create(started, creating, creating.spaces());
      StoredTable deleting = TestTables.active(started, "going");
      started.storage().delete(deleting.id(), inSeconds(10));
      assertThrows(TableNotFoundException.class, () -> open(started, "none"));
      assertThrows(TableInUseException.class, () -> open(started, "new"));
      assertThrows(TableInUseException.class, () -> open(started, "going"));
      assertEquals(
          4, started.storage().limits().freePermits(), "a rejected open must release its permit");
      StoredTable undecodable = started.table("text");
      InternalException refused =
          assertThrows(InternalException.class, () -> open(started, undecodable.name()));
      assertTrue(refused.getMessage().contains("table text"), refused.getMessage());
      assertEquals(4, started.storage().limits().freePermits());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void readsOtherSpacesConsistentlyBeforeItems(boolean memory) {
    try (SqliteFixture started = start(memory, 2)) {
      StoredTable table = TestTables.active(started, "a");
      int space = Spaces.FIXED.stream().mapToInt(Integer::intValue).max().orElseThrow();
      int below = space - 1;
      for (int i = 0; i < 5; i++) {
        TestTables.commit(started, table, put(table, space, i), put(table, below, i + 50));
      }
      try (TableSnapshot snapshot = open(started, "a")) {
        TestTables.commit(started, table, put(table, space, 9), put(table, Spaces.ITEMS, 9));
        List<Entry> entries = drain(snapshot.entries(space));
        assertEquals(5, lengths(entries).size());
        assertEquals(sorted(keys(entries)), keys(entries));
        assertThrows(TableNotFoundException.class, () -> snapshot.entries(99));
        EntryCursor open = snapshot.entries(below);
        open.next();
        assertThrows(IllegalStateException.class, snapshot::items);
        open.close();
        assertEquals(3, started.storage().limits().freePermits(), "one snapshot, one permit");
        assertEquals(List.of(), drain(snapshot.items()));
        assertThrows(IllegalStateException.class, snapshot::items);
        assertEquals(4, started.storage().limits().freePermits());
      }
    }
  }

  private static Change put(StoredTable table, int space, int number) {
    return Change.put(
        table.id(), space, TestTables.key(number), Expectation.any(), Bytes.utf8("v" + number));
  }
}
