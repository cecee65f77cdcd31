package io.stillpoint.backup.config;

import io.stillpoint.engine.backend.settings.Placement;
import io.stillpoint.support.config.InstanceConfiguration;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Calls for one backup or verification of each matching table, in any account, per period.
 *
 * @param job {@code backup}, {@code verify} or {@code verify-archive}
 * @param at the UTC time of day to which periods are aligned
 * @param keep the number of complete backups to retain per table
 */
public record Schedule(
    String name, String job, List<Placement> tables, Duration every, LocalTime at, int keep) {
  private static final Pattern PERIOD = Pattern.compile("([1-9]\\d{0,3})([mhd])");

  static Schedule parse(String name, InstanceConfiguration values) {
    String key = "schedule." + name;
    Matcher period = PERIOD.matcher(values.text(key + ".every", ""));
    String at = values.text(key + ".at", "00:00");
    String tables = values.text(key + ".tables", "*");
    int keep = values.number(key + ".keep", 7);
    String job = values.text(key + ".job", "backup");
    require(
        job.matches("backup|verify(-archive)?"),
        key + ".job must be backup, verify or verify-archive");
    require(period.matches(), key + ".every must be a period such as 30m, 6h or 1d");
    require(at.matches("([01]\\d|2[0-3]):[0-5]\\d"), key + ".at must be a UTC time such as 02:30");
    require(
        tables.matches("[\\w.*-]+( *, *[\\w.*-]+)*"),
        key + ".tables must be table name patterns, separated by commas");
    require(keep > 0, key + ".keep must be at least 1");
    Duration every = Duration.parse((period.group(2).equals("d") ? "P" : "PT") + period.group());
    return new Schedule(
        name,
        job,
        Stream.of(tables.split(" *, *")).map(pattern -> new Placement(pattern, "")).toList(),
        every,
        LocalTime.parse(at),
        keep);
  }

  private static void require(boolean valid, String message) {
    if (!valid) {
      throw new IllegalArgumentException(message);
    }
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
}
