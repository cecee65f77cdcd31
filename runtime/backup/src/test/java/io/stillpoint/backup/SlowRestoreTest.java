package io.stillpoint.backup;

import static io.stillpoint.backup.BackupServer.TABLE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.engine.testing.SlowBackend;
import io.stillpoint.engine.testing.TestBackend;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests restores into a backend that takes only small batches. */
@Tag("BKP-4")
@Tag("ci")
class SlowRestoreTest {
  /** More than a batch size is held after a failure, so that the load also fails in mid-file. */
  private static final int ITEMS = 50;

  @Test
  void loadsOneItemAtATimeAndResumesWithinFile(@TempDir Path folder) {
    SlowBackend slow = new SlowBackend();
    try (TestBackend backend = slow.wrap(TestBackend.inFile(folder.resolve("local.db")));
        BackupServer server = new BackupServer(folder, backend)) {
      server.createTable(TABLE, ITEMS, 1);
      String backup = server.backUp();
      slow.capacity = 1;
      String restore = server.backups.restore(backup, "Copy", null);
      assertEquals(ITEMS, server.expect(restore, "COMPLETED").progress().done());
      slow.capacity = Integer.MAX_VALUE;
      assertEquals(server.contents(TABLE), server.contents("Copy"));
      assertEquals(ITEMS, slow.loadedItems.get(), "no item is loaded twice");
    }
  }
}
