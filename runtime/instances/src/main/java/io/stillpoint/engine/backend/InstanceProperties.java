package io.stillpoint.engine.backend;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.backend.Objection;
import io.stillpoint.api.backend.ScanOrder;
import io.stillpoint.api.backend.UpdateMode;
import io.stillpoint.support.config.InstanceSettings;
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
 * @param bundleId the providing bundle, or -1 outside OSGi
 * @param configuration the PID of the instance's configuration; empty if undeclared
 * @param reason why the instance is not serving; may be empty
 * @param location the database, as the backend describes it; empty if it does not
 * @param databaseHosts see {@link InstanceSettings#DATABASE_HOSTS}; empty if undeclared
 * @param concurrency the maximum number of concurrent calls; at least 1
 */
public record InstanceProperties(
    String name,
    String backend,
    String contract,
    long bundleId,
    String configuration,
    String location,
    String databaseHosts,
    InstanceStatus status,
    Optional<String> reason,
    Optional<Objection> objection,
    int concurrency,
    int permits,
    int slots,
    boolean snapshotsTakeSlots,
    UpdateMode updateMode,
    boolean durable,
    boolean nonBlocking,
    boolean purgesDeletedEntries,
    ScanOrder scanOrder,
    Duration controlPlaneDelay,
    Duration pauseBudget) {
  static final long MIN_PAUSE_MILLIS = 250;

  /** Leaves a paused write most of its five seconds. */
  static final long MAX_PAUSE_MILLIS = 2_000;

  private static final int DEFAULT_SLOTS = 4;

  /** Default minimum duration of a table state transition (DROP-10). */
  public static final Duration DEFAULT_CONTROL_PLANE_DELAY = Duration.ofMillis(250);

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
    int slots = (int) number(properties, BackendProperties.SLOTS, 0);
    return new InstanceProperties(
        name,
        text(properties, BackendProperties.BACKEND, ""),
        text(properties, BackendProperties.CONTRACT, ""),
        number(properties, Constants.SERVICE_BUNDLEID, -1),
        text(properties, Constants.SERVICE_PID, ""),
        text(properties, BackendProperties.LOCATION, ""),
        text(properties, InstanceSettings.DATABASE_HOSTS, ""),
        choice(properties, BackendProperties.STATUS, InstanceStatus.SERVING),
        Optional.of(text(properties, BackendProperties.STATUS_REASON, ""))
            .filter(declared -> !declared.isEmpty()),
        properties.get(BackendProperties.OBJECTION) instanceof Objection objection
            ? Optional.of(objection)
            : Optional.empty(),
        (int) Math.max(1, number(properties, BackendProperties.CONCURRENCY, 64)),
        (int) Math.max(0, number(properties, BackendProperties.PERMITS, 0)),
        slots > 0 ? slots : DEFAULT_SLOTS,
        Boolean.parseBoolean(text(properties, InstanceSettings.SNAPSHOTS_TAKE_SLOTS, "false")),
        choice(properties, BackendProperties.UPDATE_MODE, UpdateMode.EXCLUSIVE),
        Boolean.parseBoolean(text(properties, BackendProperties.DURABLE, "false")),
        Boolean.parseBoolean(text(properties, BackendProperties.NON_BLOCKING, "false")),
        Boolean.parseBoolean(text(properties, InstanceSettings.PURGES_DELETED_ENTRIES, "false")),
        choice(properties, BackendProperties.SCAN_ORDER, ScanOrder.TOKEN),
        Duration.ofMillis(
            Math.max(
                0,
                number(
                    properties,
                    BackendProperties.CONTROL_PLANE_DELAY,
                    DEFAULT_CONTROL_PLANE_DELAY.toMillis()))),
        Duration.ofMillis(
            Math.max(
                MIN_PAUSE_MILLIS,
                Math.min(
                    MAX_PAUSE_MILLIS, number(properties, BackendProperties.PAUSE_BUDGET, 0)))));
  }

  /**
   * Returns whether both describe the same instance, rather than two instances that share a name.
   */
  public boolean isSameInstance(InstanceProperties other) {
    return name.equals(other.name)
        && bundleId == other.bundleId
        && configuration.equals(other.configuration);
  }

  private static String text(Map<String, ?> properties, String key, String defaultValue) {
    Object value = properties.get(key);
    return value == null ? defaultValue : value.toString();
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
