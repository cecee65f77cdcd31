package io.stillpoint.launcher.data;

import io.stillpoint.launcher.error.ExitStatus;
import io.stillpoint.launcher.error.LaunchException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.Properties;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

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

  /** File Install's syntax for an environment variable, with an optional default. */
  private static final Pattern VARIABLE = Pattern.compile("\\$\\{env:(\\w+)(?::-([^}]*))?}");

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

  /**
   * Completes the operator's files: adds the server settings if absent, and the instance {@value
   * #DEFAULT_HOME} if the settings use it and no file defines it.
   */
  static void writeMissing(Path etc, boolean inMemory) throws IOException {
    writeIfAbsent(etc.resolve(SERVER_FILE), SERVER_TEXT);
    Properties settings = read(etc.resolve(SERVER_FILE));
    settings.putIfAbsent("home", DEFAULT_HOME);
    boolean used =
        settings.stringPropertyNames().stream()
            .anyMatch(
                key ->
                    key.matches("home|default|place\\..*")
                        && settings.getProperty(key).equals(DEFAULT_HOME));
    if (used && !definesDefaultInstance(etc)) {
      writeIfAbsent(etc.resolve(INSTANCE_FILE), inMemory ? MEMORY_TEXT : FILE_TEXT);
    }
  }

  private static boolean definesDefaultInstance(Path etc) throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(etc, "*-*.{cfg,config}")) {
      for (Path file : files) {
        // Values in a .config file are quoted.
        if (read(file).getProperty("instance", "").replace("\"", "").equals(DEFAULT_HOME)) {
          return true;
        }
      }
    }
    return false;
  }

  private static void writeIfAbsent(Path file, String text) throws IOException {
    if (Files.exists(file)) {
      return;
    }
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
    try {
      return read(etc.resolve(SERVER_FILE)).getProperty("home", DEFAULT_HOME);
    } catch (IOException e) {
      throw new LaunchException(ExitStatus.STORAGE, e.getMessage());
    }
  }

  /** Reads a file as Felix File Install does: in ISO 8859-1, substituting environment variables. */
  private static Properties read(Path file) throws IOException {
    Properties properties = new Properties();
    try (InputStream bytes = Files.newInputStream(file)) {
      properties.load(bytes);
    } catch (NoSuchFileException e) {
      return properties;
    } catch (IOException | IllegalArgumentException e) {
      throw new IOException(file + " cannot be read: " + e.getMessage(), e);
    }
    properties.replaceAll(
        (key, value) ->
            VARIABLE.matcher(value.toString()).replaceAll(DefaultFiles::valueOf).strip());
    return properties;
  }

  private static String valueOf(MatchResult variable) {
    String value = System.getenv().getOrDefault(variable.group(1), "");
    return Matcher.quoteReplacement(
        value.isEmpty() ? Objects.toString(variable.group(2), "") : value);
  }
}
