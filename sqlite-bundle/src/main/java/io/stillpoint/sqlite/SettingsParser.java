package io.stillpoint.sqlite;

import io.stillpoint.support.config.InstanceConfiguration;
import io.stillpoint.support.config.InstanceSettings;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/**
 * Parses a configuration file into {@link Settings}. {@link SqliteConfiguration} lists the keys.
 */
final class SettingsParser {
  private SettingsParser() {}

  /**
   * Parses and validates a configuration.
   *
   * @param dataFolder the base for a relative path; null if the server has no data folder
   * @throws IllegalArgumentException naming the invalid key and the allowed values
   */
  static Settings parse(InstanceConfiguration values, Path dataFolder) {
    String instance = values.text("instance", "");
    String path = values.text("path", "");
    boolean memory = values.flag("memory");
    if (path.isEmpty() != memory) {
      throw new IllegalArgumentException(
          "instance '"
              + instance
              + "': give either path=FILE or memory=true, not "
              + (memory ? "both" : "neither"));
    }
    return new Settings(
        instance,
        memory ? null : resolvePath(path, dataFolder),
        values.millis("controlPlaneDelay", InstanceSettings.DEFAULT_CONTROL_PLANE_DELAY),
        values.number("concurrency", InstanceSettings.DEFAULT_CONCURRENCY),
        values.number("readers", 8));
  }

  private static Path resolvePath(String path, Path dataFolder) {
    try {
      Path file = Path.of(path);
      if (!file.isAbsolute() && dataFolder == null) {
        throw new IllegalArgumentException(
            "path=" + path + ": use an absolute path, since this server has no data folder");
      }
      // Do not resolve against the working directory, which can differ between starts.
      return dataFolder == null ? file : dataFolder.resolve(file);
    } catch (InvalidPathException e) {
      throw new IllegalArgumentException("path=" + path + ": use a valid file path", e);
    }
  }
}
