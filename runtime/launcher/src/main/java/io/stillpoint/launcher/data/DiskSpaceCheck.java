package io.stillpoint.launcher.data;

import io.stillpoint.launcher.error.ExitStatus;
import io.stillpoint.launcher.error.LaunchException;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;

/** Detects a full disk at startup, before it causes a less obvious failure. */
public final class DiskSpaceCheck {
  private static final long MEGABYTE = 1L << 20;

  private DiskSpaceCheck() {}

  /**
   * Checks that the disk of an existing folder has the given free space.
   *
   * @throws LaunchException if it does not
   */
  public static void require(Path folder, long bytes) throws IOException, LaunchException {
    FileStore disk = Files.getFileStore(folder);
    // Some file systems report 0 for both sizes.
    if (disk.getTotalSpace() > 0 && disk.getUsableSpace() < bytes) {
      throw new LaunchException(
          ExitStatus.STORAGE,
          "the disk of "
              + folder
              + " is full: "
              + disk.getUsableSpace() / MEGABYTE
              + " MB are free, and startup needs "
              + Math.max(1, bytes / MEGABYTE)
              + ". Free space there, or choose another folder with --data");
    }
  }
}
