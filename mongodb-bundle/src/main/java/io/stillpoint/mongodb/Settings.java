package io.stillpoint.mongodb;

import io.stillpoint.mongodb.database.Address;
import io.stillpoint.support.config.InstanceConfiguration;
import io.stillpoint.support.config.InstanceSettings;
import io.stillpoint.support.config.SecretReference;
import java.time.Duration;

/**
 * The validated settings of one instance.
 *
 * @param permits the maximum number of open snapshots
 * @param maxBatchMegabytes the maximum size of one atomic write in MiB, including its index entries
 * @param controlPlaneDelay the minimum duration of a table state transition
 * @param concurrency the maximum number of concurrent calls
 */
public record Settings(
    String instance,
    Address address,
    int permits,
    int maxBatchMegabytes,
    Duration controlPlaneDelay,
    int concurrency)
    implements InstanceSettings {
  static final int DEFAULT_PERMITS = 4;

  /**
   * A transaction must fit in MongoDB's cache. This size does so even with the smallest cache, 256
   * MiB.
   */
  static final int DEFAULT_BATCH_MEGABYTES = 16;

  /** Validates the settings. The exception's message names the key and the allowed values. */
  public Settings {
    InstanceSettings.validate(instance, controlPlaneDelay, concurrency);
    InstanceSettings.requireRange("permits", permits, 1, 32, "snapshots");
    InstanceSettings.requireRange("maxBatchMegabytes", maxBatchMegabytes, 16, 64, "MiB");
  }

  /**
   * Parses an instance's configuration file.
   *
   * @throws IllegalArgumentException if a value is invalid
   */
  public static Settings parse(InstanceConfiguration values) {
    Address address =
        new Address(
            values.text("uri", ""),
            values.text("database", ""),
            values.text("user", ""),
            SecretReference.parse("password", values.text("password", "")),
            values.text("authDatabase", "admin"),
            values.text("tlsRootCertificate", ""));
    return new Settings(
        values.instance(),
        address,
        values.number("permits", DEFAULT_PERMITS),
        values.number("maxBatchMegabytes", DEFAULT_BATCH_MEGABYTES),
        values.millis("controlPlaneDelay", DEFAULT_CONTROL_PLANE_DELAY),
        values.number("concurrency", DEFAULT_CONCURRENCY));
  }

  @Override
  public boolean purgesDeletedEntries() {
    return true;
  }

  @Override
  public String location() {
    return address.location();
  }
}
