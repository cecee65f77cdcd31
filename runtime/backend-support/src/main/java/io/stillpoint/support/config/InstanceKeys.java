package io.stillpoint.support.config;

import static io.stillpoint.support.config.SettingTypes.integer;
import static io.stillpoint.support.config.SettingTypes.matching;
import static io.stillpoint.support.config.SettingTypes.millis;

import java.time.Duration;

/** Declares the settings of every backend instance. A backend's schema includes {@link #SCHEMA}. */
public final class InstanceKeys {
  public static final SettingsSchema SCHEMA = new SettingsSchema();

  /** The type of an instance's name. */
  public static final SettingType<String> NAME =
      matching("[A-Za-z0-9_-]{1,64}", "1 to 64 letters, digits, '-' and '_'");

  public static final Setting<String> INSTANCE =
      SCHEMA.declare("instance", NAME).describedAs("The instance's name, unique in the server.");

  public static final Setting<Integer> CONCURRENCY = declareConcurrency(SCHEMA, 64);

  public static final Setting<Duration> CONTROL_PLANE_DELAY =
      SCHEMA
          .declare("controlPlaneDelay", millis(0, 3_600_000))
          .defaultsTo(250)
          .describedAs("The minimum time to create, update or delete a table.");

  /** Replaces {@link #SCHEMA} for a backend whose concurrent calls share network round trips. */
  public static final SettingsSchema BATCHING_SCHEMA = new SettingsSchema();

  /** Replaces {@link #CONCURRENCY} in {@link #BATCHING_SCHEMA}. */
  public static final Setting<Integer> BATCHING_CONCURRENCY;

  static {
    BATCHING_SCHEMA.add(INSTANCE);
    BATCHING_CONCURRENCY = declareConcurrency(BATCHING_SCHEMA, 256);
    BATCHING_SCHEMA.add(CONTROL_PLANE_DELAY);
  }

  private InstanceKeys() {}

  private static Setting<Integer> declareConcurrency(SettingsSchema schema, int byDefault) {
    return schema
        .declare("concurrency", integer(1, 1024))
        .defaultsTo(byDefault)
        .describedAs("The most concurrent calls. Further requests are queued.");
  }
}
