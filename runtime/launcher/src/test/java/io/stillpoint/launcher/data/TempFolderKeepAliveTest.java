package io.stillpoint.launcher.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchService;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that files look recently used to a cleaner, without triggering a configuration reload. */
@Tag("OPS-2")
class TempFolderKeepAliveTest {
  private static final Duration PERIOD = Duration.ofMillis(50);

  @Test
  void updatesCtimeButNotMtime(@TempDir Path root) throws Exception {
    Path etc = Files.createDirectory(root.resolve("etc"));
    Path file = Files.writeString(etc.resolve("a.cfg"), "memory=true");
    FileTime old = FileTime.fromMillis(1_000_000);
    Files.setLastModifiedTime(file, old);
    FileTime before = ctime(file);
    try (WatchService watch = root.getFileSystem().newWatchService()) {
      etc.register(watch, StandardWatchEventKinds.ENTRY_MODIFY);
      TempFolderKeepAlive keeper = TempFolderKeepAlive.start(root, PERIOD);
      assertNotNull(watch.poll(30, TimeUnit.SECONDS), "the file was not touched within 30 s");
      keeper.close();
    }
    assertTrue(ctime(file).compareTo(before) > 0, before + " is still the latest");
    assertEquals(old, Files.getLastModifiedTime(file));
  }

  private static FileTime ctime(Path file) throws Exception {
    return (FileTime) Files.getAttribute(file, "unix:ctime");
  }
}
