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
  /**
   * An optional service property: the absolute path of a local file or folder that the instance
   * writes. The server reports when its disk is full or read-only.
   */
  String PATH_PROPERTY = "stillpoint.path";

  /** The service property for {@link #databaseHosts}: sorted, and separated by commas. */
  String DATABASE_HOSTS = "stillpoint.databaseHosts";

  /** The Boolean service property for {@link #purgesDeletedEntries}. */
  String PURGES_DELETED_ENTRIES = "stillpoint.purgesDeletedEntries";

  /**
   * An optional Boolean service property: an open snapshot takes a slot as well as a permit
   * (LITE-3). The backend must then count its open snapshots in {@code Limits.freeSlots}.
   */
  String SNAPSHOTS_TAKE_SLOTS = "stillpoint.snapshotsTakeSlots";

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

  /**
   * Returns whether deleted entries soon stop slowing range reads, as in a B-tree. If not, as in an
   * LSM store, the engine alters a table with a change log regularly, so that it can skip them.
   */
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
        PURGES_DELETED_ENTRIES,
        purgesDeletedEntries(),
        DATABASE_HOSTS,
        String.join(",", new TreeSet<>(databaseHosts())),
        BackendProperties.CONTROL_PLANE_DELAY,
        controlPlaneDelay().toMillis());
  }
}
