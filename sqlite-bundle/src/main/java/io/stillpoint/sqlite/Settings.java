package io.stillpoint.sqlite;

import io.stillpoint.support.config.InstanceSettings;
import java.nio.file.Path;
import java.time.Duration;

/**
 * One instance's settings, checked.
 *
 * @param instance its name
 * @param path the database file, or null for an in-memory database
 * @param controlPlaneDelay how long a table's transition takes at least
 * @param concurrency how many calls may run at once
 * @param readers connections that read; an in-memory database has one connection for all, and
 *     counts its slots by this number all the same
 */
public record Settings(
    String instance, Path path, Duration controlPlaneDelay, int concurrency, int readers)
    implements InstanceSettings {
  /**
   * @throws IllegalArgumentException naming the key, the value's problem and the allowed form
   */
  public Settings {
    InstanceSettings.validate(instance, controlPlaneDelay, concurrency);

    InstanceSettings.requireRange("readers", readers, 1, 64, "connections");
  }

  /** A file database with the defaults. */
  public static Settings file(String instance, Path path) {
    return new Settings(instance, path, DEFAULT_CONTROL_PLANE_DELAY, DEFAULT_CONCURRENCY, 8);
  }

  /** An in-memory database with the defaults. */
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

  /** Long holders at once, and so snapshots: half as many as there are readers (SNAP-8). */
  @Override
  public int permits() {
    return Math.max(1, readers / 2);
  }

  @Override
  public String location() {
    return inMemory() ? "memory" : path.toString();
  }
}
