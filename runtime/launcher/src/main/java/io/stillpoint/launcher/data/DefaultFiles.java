package io.stillpoint.launcher.data;

import io.stillpoint.launcher.error.ExitStatus;
import io.stillpoint.launcher.error.LaunchException;
import io.stillpoint.server.config.ConfigurationFile;
import io.stillpoint.server.config.ServerKeys;
import io.stillpoint.support.concurrent.Failures;
import io.stillpoint.support.config.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Writes the default configuration on the first start, and reads the server-wide settings. */
public final class DefaultFiles {
  static final String SERVER_FILE = ServerKeys.FILE;

  /** The configuration of the default SQLite instance. */
  static final String INSTANCE_FILE = "io.stillpoint.sqlite-local.cfg";

  /** The database of that instance, relative to the data folder. */
  static final String DATABASE = "data/local.db";

  private static final String DEFAULT_HOME = ServerKeys.HOME.defaultValue();

  private static final String SERVER_TEXT =
      """
      # Server-wide settings. Changes take effect without a restart.

      # The backend instance that holds the metadata store. The server cannot start without it.
      # Choose it before you create the first table or access key; later, use home:move.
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

  /**
   * Completes the operator's files: adds the server settings if absent, and the default home
   * instance if the settings use it and no file defines it.
   */
  static void writeMissing(Path etc, boolean inMemory) throws IOException, LaunchException {
    boolean writable = Files.isWritable(etc);
    if (writable) {
      writeIfAbsent(etc.resolve(SERVER_FILE), SERVER_TEXT);
    }
    Map<String, String> settings = read(etc.resolve(SERVER_FILE));
    boolean used =
        ServerKeys.home(settings).equals(DEFAULT_HOME)
            || settings.keySet().stream()
                .anyMatch(
                    key -> ServerKeys.placesTables(key) && DEFAULT_HOME.equals(settings.get(key)));
    if (used && definitions(etc, DEFAULT_HOME).isEmpty()) {
      if (!writable) {
        throw new LaunchException(
            ExitStatus.STORAGE,
            "%s is read-only and does not define the instance '%s'. Add %s with the lines instance=%2$s and path=data/local.db, or set home= in %s to another instance."
                .formatted(etc, DEFAULT_HOME, INSTANCE_FILE, SERVER_FILE));
      }
      writeIfAbsent(etc.resolve(INSTANCE_FILE), inMemory ? MEMORY_TEXT : FILE_TEXT);
    }
  }

  /**
   * Returns the PIDs of the files that define an instance.
   *
   * @throws LaunchException if there is none, and a file that might define it is unreadable
   */
  private static List<String> definitions(Path etc, String instance) throws LaunchException {
    List<String> pids = new ArrayList<>();
    IOException unreadable = null;
    try {
      for (Path path : ConfigurationFile.list(etc)) {
        try {
          ConfigurationFile file = new ConfigurationFile(path.getFileName().toString(), read(path));
          if (file.instance().equals(instance)) {
            pids.add(file.pid(Set.of()));
          }
        } catch (IOException e) {
          unreadable = e;
        }
      }
    } catch (IOException e) {
      unreadable = e;
    }
    if (pids.isEmpty() && unreadable != null) {
      throw new LaunchException(ExitStatus.STORAGE, Failures.message(unreadable));
    }
    return pids;
  }

  private static void writeIfAbsent(Path file, String text) throws IOException {
    if (Files.exists(file)) {
      return;
    }
    Files.createFile(file, Platform.privateFile());
    Files.writeString(file, text);
  }

  /**
   * Returns the server-wide settings.
   *
   * @throws LaunchException if a file other than an instance's is unreadable, because its component
   *     must not run on the defaults
   */
  public static Map<String, String> settings(Path etc) throws LaunchException {
    try {
      for (Path file : ConfigurationFile.list(etc)) {
        if (!ConfigurationFile.mayHaveLabel(file)) {
          read(file);
        }
      }
      return read(etc.resolve(SERVER_FILE));
    } catch (IOException e) {
      throw new LaunchException(ExitStatus.STORAGE, Failures.message(e));
    }
  }

  private static Map<String, String> read(Path file) throws IOException {
    try {
      return ConfigurationFile.read(file, System::getProperty).values();
    } catch (NoSuchFileException e) {
      return Map.of();
    } catch (IOException e) {
      throw new IOException(file + " cannot be read: " + e.getMessage(), e);
    }
  }
}
