package io.stillpoint.sqlite;

import io.stillpoint.support.config.InstanceConfiguration;
import io.stillpoint.support.config.InstanceSettings;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/**
 * Reads the settings of a file in {@code etc/}; defaults as {@link SqliteConfiguration} has them.
 */
final class ConfiguredSettings {
  private ConfiguredSettings() {}

  /**
   * The settings of a configuration.
   *
   * @param data the server's data folder, which a relative path starts at; null if it has none
   * @throws IllegalArgumentException naming the key, the value's problem and the allowed form
   */
  static Settings of(InstanceConfiguration values, Path data) {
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
        memory ? null : file(path, data),
        values.millis("controlPlaneDelay", InstanceSettings.DEFAULT_CONTROL_PLANE_DELAY),
        values.number("concurrency", InstanceSettings.DEFAULT_CONCURRENCY),
        values.number("readers", 8));
  }

  private static Path file(String path, Path data) {
    try {
      Path file = Path.of(path);
      if (!file.isAbsolute() && data == null) {
        throw new IllegalArgumentException(
            "path=" + path + ": use an absolute path, since this server has no data folder");
      }
      // Not from where the server was started: that is another folder each time.
      return data == null ? file : data.resolve(file);
    } catch (InvalidPathException e) {
      throw new IllegalArgumentException("path=" + path + ": use a file's path", e);
    }
  }
}
