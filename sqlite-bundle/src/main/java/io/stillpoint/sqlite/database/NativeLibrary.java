package io.stillpoint.sqlite.database;

import io.stillpoint.support.lifecycle.TemporaryFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.sqlite.SQLiteJDBCLoader;
import org.sqlite.util.LibraryLoaderUtil;

/** Loads the native SQLite library that the driver bundles for each platform. */
final class NativeLibrary {
  /** The system property naming the folder that the driver searches first. */
  private static final String FOLDER_PROPERTY = "org.sqlite.lib.path";

  private static boolean loaded;

  private NativeLibrary() {}

  /**
   * Loads the library if necessary. Loading is explicit because the driver's implicit loading fails
   * with a linkage error from the second attempt on.
   *
   * @throws DatabaseException if loading fails; a retry may succeed
   */
  static synchronized void load() throws DatabaseException {
    if (loaded) {
      return;
    }
    String folder = System.getProperty(FOLDER_PROPERTY, "a temporary folder");
    try {
      if (System.getProperty(FOLDER_PROPERTY) == null) {
        Path temporary = TemporaryFiles.createFolder(NativeLibrary.class);
        folder = temporary.toString();
        loadUnpacked(temporary);
      } else {
        SQLiteJDBCLoader.initialize();
      }
      loaded = true;
    } catch (Exception | UnsatisfiedLinkError e) {
      throw new DatabaseException(
          "SQLite's native library for "
              + System.getProperty("os.name")
              + " on "
              + System.getProperty("os.arch")
              + " cannot be loaded from "
              + folder
              + ". Check that the disk is not full or mounted noexec, and that the driver "
              + "supports this platform.",
          false,
          e);
    }
  }

  /**
   * Extracts the library and points the driver at it. The driver's own extraction verifies the copy
   * byte by byte, which would be the slowest part of a backend update, while requests wait. Each
   * class loader needs its own file, which can be deleted once loaded.
   */
  private static void loadUnpacked(Path folder) throws Exception {
    String name = LibraryLoaderUtil.getNativeLibName();
    Path file = folder.resolve(name);
    try {
      unpack(LibraryLoaderUtil.getNativeLibResourcePath() + "/" + name, file);
      System.setProperty(FOLDER_PROPERTY, folder.toString());
      SQLiteJDBCLoader.initialize();
    } finally {
      System.clearProperty(FOLDER_PROPERTY);
      TemporaryFiles.deleteAll(folder);
    }
  }

  private static void unpack(String resource, Path file) throws IOException {
    try (InputStream in = SQLiteJDBCLoader.class.getResourceAsStream(resource)) {
      if (in == null) {
        throw new IOException("the driver has no " + resource);
      }
      Files.copy(in, file);
    }
  }
}
