package io.stillpoint.launcher.framework;

import io.stillpoint.launcher.data.DataFolder;
import io.stillpoint.launcher.data.DiskSpaceCheck;
import io.stillpoint.launcher.error.LaunchException;
import io.stillpoint.plugins.jar.BundleFile;
import io.stillpoint.support.concurrent.Threads;
import io.stillpoint.support.lifecycle.TemporaryFiles;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.osgi.framework.BundleEvent;
import org.slf4j.LoggerFactory;

/**
 * Gives Felix an empty bundle cache at each start, because a stale cache would run outdated
 * bundles.
 */
final class FrameworkCache {
  private FrameworkCache() {}

  /**
   * Discards the previous cache, in the background unless disk space is short, and returns the path
   * of the new one.
   *
   * @throws LaunchException if the bundles do not fit on the disk
   */
  static Path prepare(DataFolder folder, List<BundleFile> bundles)
      throws IOException, LaunchException {
    long needed = 0;
    for (BundleFile bundle : bundles) {
      // Felix stores each bundle and also extracts its nested jars.
      needed += 2 * Files.size(bundle.jar());
    }
    Path cache = folder.cache().resolve("framework");
    Path discarded = folder.cache().resolve("framework.old");
    if (Files.exists(discarded)) {
      TemporaryFiles.deleteAll(discarded);
    }
    if (Files.exists(cache)) {
      if (cache.toFile().getUsableSpace() > 2 * needed
          && cache.toFile().renameTo(discarded.toFile())) {
        Threads.start("stillpoint-cache-cleanup", () -> delete(discarded));
      } else {
        TemporaryFiles.deleteAll(cache);
      }
    }
    DiskSpaceCheck.require(folder.cache(), needed);
    return cache;
  }

  /** Deletes the temporary folder of a bundle that has stopped, before it can start again. */
  static void deleteTemporaryFiles(BundleEvent event) {
    if (event.getType() == BundleEvent.STOPPED) {
      File folder = event.getBundle().getDataFile(TemporaryFiles.FOLDER);
      if (folder != null && folder.exists()) {
        delete(folder.toPath());
      }
    }
  }

  private static void delete(Path discarded) {
    try {
      TemporaryFiles.deleteAll(discarded);
    } catch (IOException | UncheckedIOException e) {
      LoggerFactory.getLogger(FrameworkCache.class)
          .warn("Cannot delete {}: {}", discarded, e.toString());
    }
  }
}
