package io.stillpoint.engine.backend.settings;

import static io.stillpoint.support.config.SettingTypes.millis;

import io.stillpoint.engine.admin.RolloutSettings;
import io.stillpoint.support.config.Setting;
import io.stillpoint.support.config.SettingValues;
import io.stillpoint.support.config.SettingsSchema;
import java.time.Duration;

/**
 * Declares the keys of {@link RolloutSettings}. That record is exported to other bundles, so it
 * must not expose the engine's private copy of the settings library.
 */
final class RolloutKeys {
  private static final long DAY = Duration.ofDays(1).toMillis();
  private static final long MINUTE = Duration.ofMinutes(1).toMillis();

  static final SettingsSchema SCHEMA = new SettingsSchema(SettingsSchema.EmptyValue.PARSED);

  private static final Setting<Duration> CANARY =
      SCHEMA
          .declare("rollout.canaryMillis", millis(0, DAY))
          .defaultsTo(60_000)
          .describedAs(
              "For how long the first server serves with a plugin's new version before the next"
                  + " server gets it.");

  private static final Setting<Duration> TURN =
      SCHEMA
          .declare("rollout.turnMillis", millis(10_000, DAY))
          .defaultsTo(180_000)
          .describedAs("How long one server may take to apply a change, without the canary time.");

  private static final Setting<Duration> SILENCE =
      SCHEMA
          .declare("rollout.silenceMillis", millis(15_000, DAY))
          .defaultsTo(60_000)
          .describedAs(
              "For how long a server may be out of touch with the metadata store while it applies"
                  + " a change.");

  private static final Setting<Duration> PROBATION =
      SCHEMA
          .declare("rollout.probationMillis", millis(0, DAY))
          .defaultsTo(600_000)
          .describedAs(
              "For how long each server watches a plugin's new version. It watches for at least"
                  + " the canary time.");

  private static final Setting<Duration> DRAIN =
      SCHEMA
          .declare("rollout.drainMillis", millis(100, MINUTE))
          .defaultsTo(5_000)
          .describedAs("How long a bundle's update waits for the requests in flight.");

  private static final Setting<Duration> START =
      SCHEMA
          .declare("rollout.startMillis", millis(100, 10 * MINUTE))
          .defaultsTo(10_000)
          .describedAs(
              "How long a bundle may take to start, and then its instances to connect. Their"
                  + " checks may take as long again.");

  private static final Setting<Duration> STOP =
      SCHEMA
          .declare("rollout.stopMillis", millis(100, 10 * MINUTE))
          .defaultsTo(10_000)
          .describedAs("How long a bundle may take to stop.");

  private RolloutKeys() {}

  static RolloutSettings parse(SettingValues values) {
    return new RolloutSettings(
        values.get(CANARY),
        values.get(TURN),
        values.get(SILENCE),
        values.get(PROBATION),
        values.get(DRAIN),
        values.get(START),
        values.get(STOP));
  }
}
