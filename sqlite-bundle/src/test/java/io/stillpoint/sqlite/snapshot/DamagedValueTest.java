package io.stillpoint.sqlite.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.snapshot.EntryCursor;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.DamagedEntryException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.sqlite.OpenTest;
import io.stillpoint.sqlite.Settings;
import io.stillpoint.sqlite.SqliteFixture;
import io.stillpoint.support.concurrent.Stages;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a corrupt value causes an error that names the table and is never returned as an item.
 */
@Tag("OPS-9")
class DamagedValueTest {
  private static final EntryKey KEY = SqliteFixture.key("secret");

  @TempDir Path folder;

  @Test
  void rejectsCorruptValueOnEveryReadPath() throws Exception {
    Settings settings = Settings.file("t", folder.resolve("t.db"));
    StoredTable table;
    try (SqliteFixture started = SqliteFixture.serving(settings)) {
      table = TestTables.active(started, "a");
      Entry entry = new Entry(KEY, WriteId.fresh(), SqliteFixture.value(KEY, 300));
      started.storage().load(table.at(), 0, List.of(entry), SqliteFixture.inSeconds(10));
      assertEquals(entry, started.read(table, KEY));
    }
    // Change one byte after the header.
    OpenTest.run(
        settings.path(),
        "UPDATE i1 SET v = CAST(substr(v, 1, 100) || x'07' || substr(v, 102) AS BLOB)");
    try (SqliteFixture started = SqliteFixture.serving(settings)) {
      DamagedEntryException refused =
          assertThrows(DamagedEntryException.class, () -> started.read(table, KEY));
      assertEquals(new ReadKey(table.id(), 0, KEY), refused.address());
      assertFalse(refused.getMessage().contains("secret"), refused.getMessage());
      assertThrows(InternalException.class, () -> page(started, table));
      try (TableSnapshot snapshot =
              started
                  .instance
                  .snapshots()
                  .openTableSnapshot(
                      TestTables.ACCOUNT, "a", Deadline.after(Duration.ofSeconds(30)));
          EntryCursor items = snapshot.items()) {
        assertThrows(DamagedEntryException.class, items::next);
      }
    }
    // Losing the checksum as well must not hide the damage.
    OpenTest.run(settings.path(), "UPDATE i1 SET h = substr(h, 1, 9)");
    try (SqliteFixture started = SqliteFixture.serving(settings)) {
      assertThrows(InternalException.class, () -> started.read(table, KEY));
    }
  }

  private static Page page(SqliteFixture started, StoredTable table) {
    return Stages.await(
        started
            .storage()
            .range(
                new RangeRequest(
                    table.at(),
                    0,
                    new KeyRange.OfSpace(null, null),
                    10,
                    10_000,
                    Fetch.VALUES,
                    true),
                SqliteFixture.inSeconds(10)));
  }
}
