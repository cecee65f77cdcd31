package io.stillpoint.sqlite.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileOwnershipTest {
  @TempDir Path folder;

  /** Each hard link gets its own lock file, so two servers could corrupt the database. */
  @Test
  void rejectsFileWhileItHasHardLinks() throws Exception {
    Path database = Files.createFile(folder.resolve("a.db"));
    Path other = Files.createLink(folder.resolve("b.db"), database);
    DatabaseException refused =
        assertThrows(DatabaseException.class, () -> FileOwnership.acquire(database));
    assertEquals(
        database
            + " has 2 hard links; servers using different links would corrupt it. Remove the "
            + "other links, or copy the file: cp '"
            + database
            + "' COPY.",
        refused.getMessage());
    assertFalse(Files.exists(folder.resolve("a.db.lock")));
    Files.delete(other);
    FileOwnership.acquire(database).close();
    FileOwnership.acquire(database).close();
  }
}
