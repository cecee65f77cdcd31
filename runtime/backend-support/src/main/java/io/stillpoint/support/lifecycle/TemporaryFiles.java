package io.stillpoint.support.lifecycle;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.support.config.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.FrameworkUtil;

/** Creates and deletes temporary folders. Thread-safe. */
public final class TemporaryFiles {
  /** The name of the folder in a bundle's data area, for the launcher, which lacks the API. */
  public static final String FOLDER = BackendProperties.TEMPORARY_FOLDER;

  private TemporaryFiles() {}

  /**
   * Creates an empty folder that the server deletes when the owner's bundle has stopped. Its name
   * is new each time, because the JVM loads a native library from one path only once. Outside a
   * bundle, as in a unit test, it is in the system's temporary folder and is not deleted.
   *
   * @param owner any class of the bundle
   */
  public static Path createFolder(Class<?> owner) throws IOException {
    Path parent =
        bundleFolder(owner).orElseGet(() -> Path.of(System.getProperty("java.io.tmpdir")));
    return Files.createTempDirectory(Files.createDirectories(parent), "stillpoint-");
  }

  private static Optional<Path> bundleFolder(Class<?> owner) {
    try {
      Bundle bundle = FrameworkUtil.getBundle(owner);
      return bundle == null ? Optional.empty() : Optional.of(bundle.getDataFile(FOLDER).toPath());
    } catch (NoClassDefFoundError withoutOsgi) {
      return Optional.empty();
    }
  }

  /**
   * Deletes an existing file, or a folder with its content, without following symbolic links. On
   * Windows, files in use remain.
   */
  public static void deleteAll(Path root) throws IOException {
    try (Stream<Path> paths = Files.walk(root)) {
      for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
        Platform.deleteUnlessInUse(path);
      }
    }
  }
}
