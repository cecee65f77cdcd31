package io.stillpoint.launcher.data;

import io.stillpoint.launcher.error.ExitStatus;
import io.stillpoint.launcher.error.LaunchException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Properties;
import java.util.stream.Stream;

/**
 * Writes the default configuration on the first start, and reads the home instance name from it.
 */
public final class DefaultFiles {
  static final String SERVER_FILE = "stillpoint.cfg";

  /**
   * Factory configuration of the default SQLite instance. File Install 3.7.4 separates the factory
   * PID from the label at the first hyphen; it does not recognize Config Admin's {@code ~}
   * separator.
   */
  static final String INSTANCE_FILE = "io.stillpoint.sqlite-local.cfg";

  private static final String DEFAULT_HOME = "local";

  private static final String SERVER_TEXT =
      """
      # Server-wide settings. Changes take effect without a restart.

      # The backend instance that holds the metadata store. The server cannot start without it.
      home=local

      # Placement of new tables: the most specific place.<name pattern>=<instance> wins, then default,
      # then home. Each <bundle>-<label>.cfg file in this folder defines one instance.
      #place.audit-*=archive
      #default=local
      """;

  private static final String FILE_TEXT =
      """
      # A SQLite backend instance. Other settings refer to it by the name below; the label after the
      # hyphen in the file name has no meaning.
      instance=local

      # The database file. ${stillpoint.data} is the data folder. Only one instance may use a file.
      path=${stillpoint.data}/data/local.db
      """;

  private static final String MEMORY_TEXT =
      """
      # An in-memory SQLite backend instance. Its tables are lost when the server stops.
      instance=local
      memory=true
      """;

  private DefaultFiles() {}

  /** Writes the defaults only if {@code etc/} is empty, so that a deleted file is not recreated. */
  static void writeIfEmpty(Path etc, boolean inMemory) throws IOException {
    try (Stream<Path> files = Files.list(etc)) {
      if (files.findAny().isPresent()) {
        return;
      }
    }
    write(etc.resolve(INSTANCE_FILE), inMemory ? MEMORY_TEXT : FILE_TEXT);
    write(etc.resolve(SERVER_FILE), SERVER_TEXT);
  }

  private static void write(Path file, String text) throws IOException {
    Files.createFile(
        file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    Files.writeString(file, text);
  }

  /**
   * Returns the {@code home} setting, which defaults to {@value #DEFAULT_HOME}.
   *
   * @throws LaunchException if {@code stillpoint.cfg} is unreadable
   */
  public static String home(Path etc) throws LaunchException {
    Path file = etc.resolve(SERVER_FILE);
    Properties properties = new Properties();
    // Read as ISO 8859-1 to match Felix File Install.
    try (InputStream bytes = Files.newInputStream(file)) {
      properties.load(bytes);
    } catch (NoSuchFileException e) {
      return DEFAULT_HOME;
    } catch (IOException | IllegalArgumentException e) {
      throw new LaunchException(ExitStatus.STORAGE, file + " cannot be read: " + e.getMessage());
    }
    return properties.getProperty("home", DEFAULT_HOME).strip();
  }
}
