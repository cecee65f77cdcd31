package io.stillpoint.sqlite.storage;

import static io.stillpoint.sqlite.SqliteFixture.inSeconds;
import static io.stillpoint.sqlite.SqliteFixture.key;
import static io.stillpoint.sqlite.SqliteFixture.value;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.SpaceSize;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.sqlite.Settings;
import io.stillpoint.sqlite.SqliteFixture;
import io.stillpoint.support.concurrent.Stages;
import io.stillpoint.support.concurrent.Wait;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the storage behavior that the TCK does not. */
class StorageTest {
  private static final int ITEMS = 0;

  private static final int INDEX = 16;

  @TempDir Path folder;

  private SqliteFixture start(boolean memory) {
    return SqliteFixture.serving(
        memory ? Settings.memory("t") : Settings.file("t", folder.resolve("t.db")));
  }

  private static CommitOutcome commit(StorageEngine storage, StoredTable table, Change... changes) {
    return SqliteFixture.commit(
        storage, new Batch(WriteId.fresh(), List.of(table.at()), List.of(changes)), inSeconds(10));
  }

  private static Entry read(StorageEngine storage, StoredTable table, int space, EntryKey key) {
    return Stages.await(
            storage.read(
                List.of(table.at()),
                List.of(new ReadKey(table.id(), space, key)),
                true,
                inSeconds(10)))
        .get(0);
  }

  @Test
  @Tag("DROP-10")
  void keepsTableForWholeDelayIfDeletedDuringAnotherTablesDelay() {
    Duration delay = Duration.ofSeconds(1);
    Settings settings = new Settings("t", null, delay, 1, 8, 4);
    try (SqliteFixture started = SqliteFixture.serving(settings)) {
      StorageEngine storage = started.storage();
      TableId first = started.table("first").id();
      TableId second = started.table("second").id();
      assertTrue(storage.delete(first, inSeconds(10)).isPresent());
      Wait.pause(delay.dividedBy(2));

      Deadline due = Deadline.after(delay);
      assertTrue(storage.delete(second, inSeconds(10)).isPresent());
      assertTrue(
          Wait.until(
              inSeconds(20), Duration.ofMillis(5), () -> storage.tables(inSeconds(10)).isEmpty()),
          "both tables are removed");
      assertTrue(due.hasPassed(), "the second table was removed before its delay had passed");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void rejectsStaleRevision(boolean memory) {
    try (SqliteFixture started = start(memory)) {
      StorageEngine storage = started.storage();
      StoredTable before = started.table("a");
      EntryKey key = key("k");
      Change put = Change.put(before.id(), ITEMS, key, Expectation.any(), value(key, 5));
      commit(storage, before, put);
      StoredTable after =
          storage.alter(
              before.id(), before.revision(), Bytes.utf8("{2}"), Set.of(INDEX), inSeconds(10));
      assertTrue(after.revision() > before.revision());
      assertEquals(after, storage.describe(before.id(), inSeconds(10)).orElseThrow());

      CommitOutcome.Stale stale =
          assertInstanceOf(CommitOutcome.Stale.class, commit(storage, before, put));
      assertEquals(after.revision(), stale.revision());
      StaleRevisionException refused =
          assertThrows(StaleRevisionException.class, () -> read(storage, before, ITEMS, key));
      assertEquals(after.revision(), refused.currentRevision());
      assertThrows(
          StaleRevisionException.class,
          () ->
              storage.load(
                  before.at(),
                  ITEMS,
                  List.of(new Entry(key, WriteId.fresh(), Bytes.EMPTY)),
                  inSeconds(10)));
      assertThrows(
          StaleRevisionException.class,
          () ->
              storage.alter(
                  before.id(), before.revision(), Bytes.utf8("{3}"), Set.of(), inSeconds(10)));

      commit(
          storage, after, Change.put(after.id(), INDEX, key, Expectation.absent(), value(key, 1)));
      StoredTable dropped =
          storage.alter(after.id(), after.revision(), Bytes.utf8("{3}"), Set.of(), inSeconds(10));
      assertFalse(dropped.spaces().contains(INDEX));
      assertNotNull(read(storage, dropped, ITEMS, key));
    }
  }

  /** Uses enough entries to trigger sampling. Half have 100 bytes and half 300. */
  @Test
  void estimatesSizeOfLargeSpace() {
    int count = 30_000;
    try (SqliteFixture started = start(true)) {
      StorageEngine storage = started.storage();
      StoredTable table = started.table("a");
      List<Entry> entries = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        EntryKey key = key("k" + i);
        entries.add(new Entry(key, WriteId.fresh(), value(key, i < count / 2 ? 100 : 300)));
      }
      storage.load(table.at(), ITEMS, entries, inSeconds(30));
      SpaceSize size = storage.measure(table.at(), ITEMS, inSeconds(10));
      assertEquals(count, size.entries());
      assertEquals(200.0 * count, (double) size.bytes(), 5.0 * count);
    }
  }

  @Test
  @Tag("DDB-12")
  void commitDoesNotBlockCaller() throws Exception {
    try (SqliteFixture started = start(false);
        var other = DriverManager.getConnection("jdbc:sqlite:" + folder.resolve("t.db"));
        var statement = other.createStatement()) {
      StoredTable table = started.table("a");
      EntryKey one = key("one");
      Change put = Change.put(table.id(), ITEMS, one, Expectation.any(), value(one, 10));
      statement.execute("BEGIN IMMEDIATE");
      CompletableFuture<CommitOutcome> end =
          started
              .storage()
              .commit(new Batch(WriteId.fresh(), List.of(table.at()), List.of(put)), inSeconds(10))
              .toCompletableFuture();
      assertFalse(end.isDone(), "the other connection holds the write lock");
      statement.execute("ROLLBACK");
      assertInstanceOf(CommitOutcome.Applied.class, end.get(10, TimeUnit.SECONDS));
    }
  }
}
