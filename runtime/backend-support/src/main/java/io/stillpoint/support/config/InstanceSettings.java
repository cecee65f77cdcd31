package io.stillpoint.support.config;

import io.stillpoint.api.backend.BackendProperties;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * The settings that database backends have in common. A backend's settings record implements it.
 * {@link InstanceKeys} declares their keys.
 */
public interface InstanceSettings {
  /** Returns the instance name. */
  String instance();

  /** Returns the minimum duration of a table state transition (DROP-10). */
  Duration controlPlaneDelay();

  /** Returns the maximum number of concurrent calls. */
  int concurrency();

  /** Returns the maximum number of open snapshots (SNAP-8). */
  int permits();

  /** Returns the maximum number of long operations at once; see {@link SlotsSetting}. */
  int slots();

  /** Describes where the data is stored, for messages. Must not contain secrets. */
  String location();

  /**
   * Returns the hosts of the database with their ports, in any order, or none if it is local.
   * Instances of a backend that have the same hosts raise one alert for an outage.
   */
  default List<String> databaseHosts() {
    return List.of();
  }

  /** Returns whether committed data survives the process. */
  default boolean durable() {
    return true;
  }

  /** See {@link BackendProperties#PURGES_DELETED_ENTRIES}. */
  default boolean purgesDeletedEntries() {
    return false;
  }

  /** Returns these settings as service properties. */
  default Map<String, ?> serviceProperties() {
    return Map.of(
        BackendProperties.CONCURRENCY,
        concurrency(),
        BackendProperties.PERMITS,
        permits(),
        BackendProperties.SLOTS,
        slots(),
        BackendProperties.DURABLE,
        durable(),
        BackendProperties.PURGES_DELETED_ENTRIES,
        purgesDeletedEntries(),
        BackendProperties.DATABASE_HOSTS,
        String.join(",", new TreeSet<>(databaseHosts())),
        BackendProperties.CONTROL_PLANE_DELAY,
        controlPlaneDelay().toMillis());
  }
}
