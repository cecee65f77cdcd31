package io.stillpoint.engine.snapshot;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the cleanup after an online copy that was interrupted by a crash. */
@Tag("LITE-5")
class PartialFilesTest {
  @Test
  void deletesPartialFolder(@TempDir Path folder) throws Exception {
    Path part = folder.resolve("copy." + UUID.randomUUID() + ".part");
    Files.createFile(Files.createDirectories(part.resolve("nested")).resolve("000001.sst"));
    Path other = Files.createDirectory(folder.resolve("copy.old"));
    Path journal = folder.resolve("journal");
    new PartialFiles(journal)
        .whileWriting(
            folder.resolve("copy"),
            () -> {
              // What the next start does if the server dies here.
              new PartialFiles(journal).cleanUp();
              return 0;
            });
    assertFalse(Files.exists(part));
    assertTrue(Files.exists(other));
  }
}
