package io.stillpoint.postgres.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.format.entry.EntryChecksum;
import io.stillpoint.format.entry.ItemEntry;
import io.stillpoint.postgres.RunningInstance;
import io.stillpoint.postgres.Settings;
import io.stillpoint.postgres.TestAddresses;
import io.stillpoint.postgres.snapshot.StepListener;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the SQL function {@code items()}. */
@Tag("DROP-2")
class ItemsFunctionTest {
  private static final String WITH_NUL = "{\"a\":{\"S\":\"x\\u0000y\"}}";
  private static final String OTHER = "{\"a\":{\"N\":\"1\"}}";

  private static List<String> items(String database, String arguments) throws SQLException {
    try (Connection connection = TestServer.connect(database);
        Statement statement = connection.createStatement();
        ResultSet rows =
            statement.executeQuery("SELECT * FROM stillpoint.items(" + arguments + ")")) {
      List<String> items = new ArrayList<>();
      while (rows.next()) {
        items.add(rows.getString(1));
      }
      return items;
    }
  }

  private static StoredTable table(StorageEngine storage) {
    StoredTable table =
        storage.create(
            new NewTable(TableId.random(), "000000000000", "Music", Spaces.FIXED, Bytes.utf8("v1")),
            TestTable.defaultDeadline());
    storage.load(
        table.at(),
        Spaces.ITEMS,
        List.of(withChecksum(table, entry("2", OTHER)), entry("1", WITH_NUL)),
        TestTable.defaultDeadline());
    return table;
  }

  private static Entry entry(String partition, String json) {
    EntryKey key = TestTable.key(partition);
    return new Entry(key, WriteId.fresh(), ItemEntry.value(key, 3, Bytes.utf8(json)));
  }

  private static Entry withChecksum(StoredTable table, Entry entry) {
    ReadKey address = new ReadKey(table.id(), Spaces.ITEMS, entry.key());
    return new Entry(
        entry.key(), entry.writeId(), EntryChecksum.add(address, entry.writeId(), entry.value()));
  }

  @Test
  void returnsItemsAsJsonByTableName() throws Exception {
    String database = TestServer.createDatabase();
    try (RunningInstance running = RunningInstance.serving(TestAddresses.of(database))) {
      StoredTable table = table(running.instance.storage());
      assertEquals(List.of(WITH_NUL, OTHER), items(database, "'Music'"));
      assertEquals(List.of(WITH_NUL), items(database, "'Music', 1"));
      SQLException missing = assertThrows(SQLException.class, () -> items(database, "'Musik'"));
      assertTrue(missing.getMessage().contains("no table 'Musik'"), missing.getMessage());
      assertEquals(
          Optional.empty(),
          running.instance.storage().delete(table.id(), TestTable.defaultDeadline()),
          "[DROP-2/no-view] the function does not block a drop");
    } finally {
      TestServer.dropDatabase(database);
    }
  }

  @Test
  void acceptsTableIdInSeparateLayout() throws Exception {
    String catalog = TestServer.createDatabase();
    String data = TestServer.createDatabase();
    Settings settings =
        Settings.of("test", TestAddresses.of(data)).withCatalog(TestAddresses.of(catalog));
    try (RunningInstance running = RunningInstance.serving(settings, StepListener.NONE)) {
      StoredTable table = table(running.instance.storage());
      assertEquals(List.of(WITH_NUL, OTHER), items(data, "'" + table.id() + "'"));
    } finally {
      TestServer.dropDatabase(catalog);
      TestServer.dropDatabase(data);
    }
  }
}
