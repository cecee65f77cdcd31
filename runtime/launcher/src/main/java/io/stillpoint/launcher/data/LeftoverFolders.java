package io.stillpoint.launcher.data;

import io.stillpoint.support.config.Platform;
import io.stillpoint.support.lifecycle.TemporaryFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Deletes what servers have left of their temporary folders on Windows. A process there cannot
 * delete a library that it has loaded, such as SQLite's, so {@code stop} or the next server does.
 */
public final class LeftoverFolders {
  private LeftoverFolders() {}

  /** Marks a folder as temporary. Unless a server holds its lock, it can be deleted from now on. */
  static void mark(Path root) throws IOException {
    Files.write(root.resolve(Platform.TEMPORARY_MARKER), new byte[0]);
  }

  /** Deletes a temporary folder, and marks whatever Windows keeps of it. */
  static void delete(Path root) throws IOException {
    TemporaryFiles.deleteAll(root);
    if (Files.exists(root)) {
      mark(root);
    }
  }

  /** Deletes the abandoned folders next to a server's own. */
  static void deleteBeside(Path root) throws IOException {
    try (var folders = Files.newDirectoryStream(root.resolve(".."), "stillpoint-*")) {
      folders.forEach(LeftoverFolders::deleteIfAbandoned);
    }
  }

  /** Deletes a folder if it is marked, belongs to this user, and has no server. */
  public static void deleteIfAbandoned(Path root) {
    try {
      if (Files.exists(root.resolve(Platform.TEMPORARY_MARKER))
          && Platform.isPrivate(root)
          && FolderLock.holder(root.resolve("run")).isEmpty()) {
        delete(root);
      }
    } catch (IOException | UncheckedIOException e) {
      // Another process may be deleting it too. Otherwise, the next server tries again.
    }
  }
}
