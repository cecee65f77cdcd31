package io.stillpoint.sqlite;

import io.stillpoint.support.config.InstanceSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * The validated settings of a SQLite instance.
 *
 * @param instance the instance name
 * @param path the database file, or null for an in-memory database
 * @param controlPlaneDelay the minimum duration of a table state transition
 * @param concurrency the maximum number of concurrent calls
 * @param readers the number of read connections. An in-memory database has a single connection, and
 *     uses this value only to compute its permits.
 */
public record Settings(
    String instance, Path path, Duration controlPlaneDelay, int concurrency, int readers)
    implements InstanceSettings {
  /**
   * Validates the settings.
   *
   * @throws IllegalArgumentException naming the invalid key and the allowed values
   */
  public Settings {
    InstanceSettings.validate(instance, controlPlaneDelay, concurrency);

    InstanceSettings.requireRange("readers", readers, 1, 64, "connections");
  }

  /** Returns the default settings for a file database. */
  public static Settings file(String instance, Path path) {
    return new Settings(instance, path, DEFAULT_CONTROL_PLANE_DELAY, DEFAULT_CONCURRENCY, 8);
  }

  /** Returns the default settings for an in-memory database. */
  public static Settings memory(String instance) {
    return new Settings(instance, null, DEFAULT_CONTROL_PLANE_DELAY, DEFAULT_CONCURRENCY, 8);
  }

  @Override
  public boolean durable() {
    return !inMemory();
  }

  public boolean inMemory() {
    return path == null;
  }

  /** Returns the limit on concurrent snapshots and online copies: half the readers (SNAP-8). */
  @Override
  public int permits() {
    return Math.max(1, readers / 2);
  }

  @Override
  public boolean purgesDeletedEntries() {
    return true;
  }

  @Override
  public Map<String, ?> serviceProperties() {
    Map<String, Object> properties = new HashMap<>(InstanceSettings.super.serviceProperties());
    if (!inMemory()) {
      properties.put(PATH_PROPERTY, path.toAbsolutePath().toString());
    }
    return properties;
  }

  @Override
  public String location() {
    return inMemory() ? "memory" : path.toString();
  }
}
