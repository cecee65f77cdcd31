package io.stillpoint.support.config;

import static io.stillpoint.support.config.SettingTypes.integer;
import static io.stillpoint.support.config.SettingTypes.matching;
import static io.stillpoint.support.config.SettingTypes.millis;

import io.stillpoint.api.backend.InstanceConfiguration;
import java.time.Duration;

/** Declares the settings of every backend instance. A backend's schema includes {@link #SCHEMA}. */
public final class InstanceKeys {
  public static final SettingsSchema SCHEMA = new SettingsSchema();

  /** The type of an instance's name. */
  public static final SettingType<String> NAME =
      matching("[A-Za-z0-9_-]{1,64}", "1 to 64 letters, digits, '-' and '_'");

  public static final Setting<String> INSTANCE =
      SCHEMA
          .declare(InstanceConfiguration.NAME, NAME)
          .describedAs("The instance's name, unique in the server.");

  public static final Setting<Integer> CONCURRENCY = declareConcurrency(SCHEMA, 64);

  public static final Setting<Duration> CONTROL_PLANE_DELAY =
      SCHEMA
          .declare("controlPlaneDelay", millis(0, 3_600_000))
          .defaultsTo(250)
          .describedAs("The minimum time to create, update or delete a table.");

  private InstanceKeys() {}

  /**
   * Includes {@link #SCHEMA} in a backend's schema, with another default for the concurrency. A
   * backend whose concurrent calls share round trips needs a higher one.
   *
   * @return the setting to read in place of {@link #CONCURRENCY}
   */
  public static Setting<Integer> includeWithConcurrency(SettingsSchema schema, int byDefault) {
    schema.add(INSTANCE);
    Setting<Integer> concurrency = declareConcurrency(schema, byDefault);
    schema.add(CONTROL_PLANE_DELAY);
    return concurrency;
  }

  private static Setting<Integer> declareConcurrency(SettingsSchema schema, int byDefault) {
    return schema
        .declare("concurrency", integer(1, 1024))
        .defaultsTo(byDefault)
        .describedAs("The most concurrent calls. Further requests are queued.");
  }
}
