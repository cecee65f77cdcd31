package io.stillpoint.backup.config;

import static io.stillpoint.support.config.SettingTypes.integer;
import static io.stillpoint.support.config.SettingTypes.matching;
import static io.stillpoint.support.config.SettingTypes.nonEmptyListOf;
import static io.stillpoint.support.config.SettingTypes.oneOf;

import io.stillpoint.engine.backend.settings.Placement;
import io.stillpoint.support.config.Setting;
import io.stillpoint.support.config.SettingValues;
import io.stillpoint.support.config.SettingsSchema;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Calls for one backup or verification of each matching table, in any account, per period.
 *
 * @param at the UTC time of day to which periods are aligned
 * @param keep the number of complete backups to retain per table
 */
public record Schedule(
    String name, Task task, List<Placement> tables, Duration every, LocalTime at, int keep) {
  /** What a schedule does to each table, as its key {@code job} says. */
  public enum Task {
    BACKUP,
    VERIFY,
    VERIFY_ARCHIVE;

    private static Task parse(String word) {
      return valueOf(word.toUpperCase(Locale.ROOT).replace('-', '_'));
    }
  }

  private static final String NAME = "[\\w-]{1,64}";

  static final SettingsSchema SCHEMA = new SettingsSchema();

  private static final Setting<String> EVERY =
      SCHEMA
          .declareFamily(
              "schedule.<name>.every",
              NAME,
              matching("[1-9]\\d{0,3}[mhd]", "a period such as 30m, 6h or 1d"))
          .describedAs("The schedule's period.");

  private static final Setting<String> JOB =
      SCHEMA
          .declareFamily("schedule.<name>.job", NAME, oneOf("backup", "verify", "verify-archive"))
          .defaultsTo("backup")
          .describedAs(
              "Whether to back up the tables or to"
                  + " [verify](verification.md#schedule-and-monitor) them.");

  private static final Setting<String> AT =
      SCHEMA
          .declareFamily(
              "schedule.<name>.at",
              NAME,
              matching("([01]\\d|2[0-3]):[0-5]\\d", "a UTC time such as 02:30"))
          .defaultsTo("00:00")
          .describedAs("The time of day to which periods are aligned.");

  private static final Setting<List<String>> TABLES =
      SCHEMA
          .declareFamily("schedule.<name>.tables", NAME, nonEmptyListOf(Placement.PATTERN))
          .defaultsTo("*")
          .describedAs("The tables, in all accounts.");

  private static final Setting<Integer> KEEP =
      SCHEMA
          .declareFamily("schedule.<name>.keep", NAME, integer(1, Integer.MAX_VALUE))
          .defaultsTo(7)
          .describedAs("The number of complete backups to keep per table.");

  static List<Schedule> parseAll(SettingValues values) {
    return values.names(EVERY).stream().map(name -> parse(name, values)).toList();
  }

  /** Returns the names of the schedules in a text of {@code KEY=VALUE} words. */
  public static List<String> namesIn(String settings) {
    return Pattern.compile(" schedule\\.(" + NAME + ")\\.every=")
        .matcher(settings)
        .results()
        .map(match -> match.group(1))
        .toList();
  }

  private static Schedule parse(String name, SettingValues values) {
    String period = values.get(EVERY.named(name));
    return new Schedule(
        name,
        Task.parse(values.get(JOB.named(name))),
        values.get(TABLES.named(name)).stream().map(pattern -> new Placement(pattern, "")).toList(),
        Duration.parse((period.endsWith("d") ? "P" : "PT") + period),
        LocalTime.parse(values.get(AT.named(name))),
        values.get(KEEP.named(name)));
  }

  public boolean covers(String table) {
    return tables.stream().anyMatch(pattern -> pattern.matches(table));
  }

  /** Returns the start of the period that contains a time. */
  public Instant periodStart(Instant time) {
    long seconds = time.getEpochSecond();
    return Instant.ofEpochSecond(
        seconds - Math.floorMod(seconds - at.toSecondOfDay(), every.toSeconds()));
  }

  /** Returns whether a time is in one of the last {@link #keep} periods, the current included. */
  public boolean isRecent(Instant time, Instant now) {
    long age = Duration.between(periodStart(time), periodStart(now)).dividedBy(every);
    return age >= 0 && age < keep;
  }
}
