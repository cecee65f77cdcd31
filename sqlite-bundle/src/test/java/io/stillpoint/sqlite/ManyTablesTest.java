package io.stillpoint.sqlite;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.sqlite.database.Connection;
import io.stillpoint.sqlite.database.Database;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/**
 * SQLite's readers parse the whole schema after each change, which takes longer than the next
 * change.
 */
@Tag("OPS-18")
@Tag("ci")
class ManyTablesTest {
  @TempDir Path folder;

  @Test
  void readsWhileTablesAreBeingCreated() throws Exception {
    try (SqliteFixture sqlite = SqliteFixture.serving(Settings.file("t", folder.resolve("t.db")))) {
      StoredTable first = sqlite.table("first");
      FutureTask<Void> creations =
          new FutureTask<>(
              () -> IntStream.range(0, 1_500).forEach(i -> sqlite.table("t" + i)), null);
      new Thread(creations).start();
      for (int i = 0; !creations.isDone(); i++) {
        assertNull(sqlite.read(first, SqliteFixture.key("k" + i)));
        assertEquals(
            Optional.empty(),
            sqlite.instance.coordination().keyValues().get("c", "k", SqliteFixture.inSeconds(10)));
      }
      creations.get();
    }
  }

  /** A slow reader falls behind the changes of a small schema too. */
  @Test
  void readsOnAnotherConnectionIfReaderCannotCatchUp() throws Exception {
    Database database = Database.open("t", folder.resolve("t.db"), 1, reason -> {});
    AtomicReference<Connection> slow = new AtomicReference<>();
    try {
      long result =
          database.read(
              connection -> {
                slow.compareAndSet(null, connection);
                if (connection == slow.get()) {
                  throw new SQLiteException("changed", SQLiteErrorCode.SQLITE_SCHEMA);
                }
                return connection.queryLong("SELECT 7");
              },
              SqliteFixture.inSeconds(10));
      assertEquals(7, result);
    } finally {
      database.shutDown("the test ended");
      database.close(saving -> {});
    }
  }
}
