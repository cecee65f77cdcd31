package io.stillpoint.sqlite;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.stillpoint.api.storage.StoredTable;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
}
