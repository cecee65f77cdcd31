package io.stillpoint.engine.backend;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.backend.Objection;
import io.stillpoint.api.backend.ScanOrder;
import io.stillpoint.api.backend.UpdateMode;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.osgi.framework.Constants;

/**
 * The parsed service properties of an instance; {@link BackendProperties} documents each.
 *
 * @param name the instance name
 * @param reason why the instance is not serving; may be empty
 * @param location the database, as the backend describes it; empty if it does not
 * @param databaseHosts see {@link BackendProperties#DATABASE_HOSTS}; empty if undeclared
 */
public record InstanceProperties(
    String name,
    String backend,
    Provider provider,
    String location,
    String databaseHosts,
    boolean durable,
    InstanceStatus status,
    Optional<String> reason,
    Optional<Objection> objection,
    Capacity capacity,
    Behavior behavior) {
  static final long MIN_PAUSE_MILLIS = 250;

  /** Leaves a paused write most of its five seconds. */
  static final long MAX_PAUSE_MILLIS = 2_000;

  private static final int DEFAULT_SLOTS = 4;

  /** Default minimum duration of a table state transition (DROP-10). */
  public static final Duration DEFAULT_CONTROL_PLANE_DELAY = Duration.ofMillis(250);

  /**
   * The bundle and configuration that provide an instance.
   *
   * @param bundleId -1 outside OSGi
   * @param configuration the PID of the instance's configuration; empty if undeclared
   */
  public record Provider(long bundleId, String configuration, String contract) {
    private static Provider of(Map<String, ?> properties) {
      return new Provider(
          number(properties, Constants.SERVICE_BUNDLEID, -1),
          text(properties, Constants.SERVICE_PID, ""),
          text(properties, BackendProperties.CONTRACT, ""));
    }
  }

  /**
   * How much an instance can do at once.
   *
   * @param concurrency the maximum number of concurrent calls; at least 1
   */
  public record Capacity(int concurrency, int permits, int slots, boolean snapshotsTakeSlots) {
    private static Capacity of(Map<String, ?> properties) {
      int slots = (int) number(properties, BackendProperties.SLOTS, 0);
      return new Capacity(
          (int) Math.max(1, number(properties, BackendProperties.CONCURRENCY, 64)),
          (int) Math.max(0, number(properties, BackendProperties.PERMITS, 0)),
          slots > 0 ? slots : DEFAULT_SLOTS,
          flag(properties, BackendProperties.SNAPSHOTS_TAKE_SLOTS));
    }
  }

  /** The traits of an instance to which the engine adapts. */
  public record Behavior(
      UpdateMode updateMode,
      boolean nonBlocking,
      boolean purgesDeletedEntries,
      ScanOrder scanOrder,
      Duration controlPlaneDelay,
      Duration pauseBudget) {
    private static Behavior of(Map<String, ?> properties) {
      long delay =
          number(
              properties,
              BackendProperties.CONTROL_PLANE_DELAY,
              DEFAULT_CONTROL_PLANE_DELAY.toMillis());
      long pause = number(properties, BackendProperties.PAUSE_BUDGET, 0);
      return new Behavior(
          choice(properties, BackendProperties.UPDATE_MODE, UpdateMode.EXCLUSIVE),
          flag(properties, BackendProperties.NON_BLOCKING),
          flag(properties, BackendProperties.PURGES_DELETED_ENTRIES),
          choice(properties, BackendProperties.SCAN_ORDER, ScanOrder.TOKEN),
          Duration.ofMillis(Math.max(0, delay)),
          Duration.ofMillis(Math.clamp(pause, MIN_PAUSE_MILLIS, MAX_PAUSE_MILLIS)));
    }
  }

  /**
   * Parses service properties. Only {@code stillpoint.instance} is required; omitted guarantees
   * default to the weakest.
   *
   * @throws IllegalArgumentException if the name is missing or a value is malformed
   */
  public static InstanceProperties of(Map<String, ?> properties) {
    String name = text(properties, BackendProperties.INSTANCE, "");
    if (!name.matches("[A-Za-z0-9_-]{1,64}")) {
      throw new IllegalArgumentException(
          "A backend service declares an invalid '"
              + BackendProperties.INSTANCE
              + "' (1 to 64 letters, digits, '-' or '_'): '"
              + name
              + "'.");
    }
    return new InstanceProperties(
        name,
        text(properties, BackendProperties.BACKEND, ""),
        Provider.of(properties),
        text(properties, BackendProperties.LOCATION, ""),
        text(properties, BackendProperties.DATABASE_HOSTS, ""),
        flag(properties, BackendProperties.DURABLE),
        choice(properties, BackendProperties.STATUS, InstanceStatus.SERVING),
        Optional.of(text(properties, BackendProperties.STATUS_REASON, ""))
            .filter(declared -> !declared.isEmpty()),
        properties.get(BackendProperties.OBJECTION) instanceof Objection objection
            ? Optional.of(objection)
            : Optional.empty(),
        Capacity.of(properties),
        Behavior.of(properties));
  }

  /**
   * Returns whether both describe the same instance, rather than two instances that share a name.
   */
  public boolean isSameInstance(InstanceProperties other) {
    return name.equals(other.name)
        && provider.bundleId == other.provider.bundleId
        && provider.configuration.equals(other.provider.configuration);
  }

  private static String text(Map<String, ?> properties, String key, String defaultValue) {
    Object value = properties.get(key);
    return value == null ? defaultValue : value.toString();
  }

  private static boolean flag(Map<String, ?> properties, String key) {
    return Boolean.parseBoolean(text(properties, key, "false"));
  }

  private static long number(Map<String, ?> properties, String key, long defaultValue) {
    Object value = properties.get(key);
    if (value instanceof Number number) {
      return number.longValue();
    }
    if (value == null) {
      return defaultValue;
    }
    try {
      return Long.parseLong(value.toString().trim());
    } catch (NumberFormatException e) {
      throw malformed(key, value, "an integer", e);
    }
  }

  private static <E extends Enum<E>> E choice(
      Map<String, ?> properties, String key, E defaultValue) {
    Object value = properties.get(key);
    if (value == null) {
      return defaultValue;
    }
    try {
      return Enum.valueOf(
          defaultValue.getDeclaringClass(), value.toString().trim().toUpperCase(Locale.ROOT));
    } catch (IllegalArgumentException e) {
      throw malformed(
          key,
          value,
          "one of " + Arrays.toString(defaultValue.getDeclaringClass().getEnumConstants()),
          e);
    }
  }

  private static IllegalArgumentException malformed(
      String key, Object value, String expected, RuntimeException cause) {
    return new IllegalArgumentException(
        "A backend service declares " + key + "=" + value + "; it must be " + expected + ".",
        cause);
  }
}
