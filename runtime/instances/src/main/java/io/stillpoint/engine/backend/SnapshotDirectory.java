package io.stillpoint.engine.backend;

import static java.util.Objects.requireNonNull;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.backend.Limits;
import io.stillpoint.api.backend.OnlineCopy;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.backend.guard.GuardedSnapshots;
import io.stillpoint.protocol.error.ServiceException;
import java.time.Duration;
import java.util.Map;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Provides the optional snapshot and online copy services of the instances that the {@link
 * BackendDirectory} allows to be called. Thread safe and usable without OSGi.
 */
@Component(service = SnapshotDirectory.class)
public final class SnapshotDirectory {
  /** Time allowed for opening a snapshot, during which an in-memory backend may copy the table. */
  public static final Duration OPEN_TIMEOUT = Duration.ofSeconds(30);

  private final BackendDirectory backends;
  private final BackendServices services;
  private final OptionalServices<SnapshotEngine> snapshots = new OptionalServices<>();

  /** The wrapper of each registered service. */
  private final Map<SnapshotEngine, GuardedSnapshots> guarded = new ConcurrentHashMap<>();

  private final OptionalServices<OnlineCopy> copies = new OptionalServices<>();

  private volatile Consumer<SnapshotEngine> onRemoved = removed -> {};

  @Activate
  public SnapshotDirectory(
      @Reference BackendDirectory backends, @Reference BackendServices services) {
    this.backends = backends;
    this.services = services;
  }

  public void addSnapshots(SnapshotEngine engine, Map<String, ?> properties) {
    Object instance = properties.get(BackendProperties.INSTANCE);
    if (instance != null) {
      String name = instance.toString();
      guarded.put(engine, new GuardedSnapshots(engine, services.monitor(name), () -> limits(name)));
      snapshots.add(engine, properties);
    }
  }

  /** Unregisters a service and notifies the removal listener. Does not block. */
  public void removeSnapshots(SnapshotEngine engine) {
    snapshots.remove(engine);
    GuardedSnapshots wrapper = guarded.remove(engine);
    if (wrapper != null) {
      onRemoved.accept(wrapper);
    }
  }

  public void addCopies(OnlineCopy copy, Map<String, ?> properties) {
    copies.add(copy, properties);
  }

  public void removeCopies(OnlineCopy copy) {
    copies.remove(copy);
  }

  /**
   * Sets the single listener for removed services. It runs in an OSGi callback and must not block.
   */
  public void onRemoved(Consumer<SnapshotEngine> listener) {
    onRemoved = listener;
  }

  /** Returns the names of the instances that support snapshots. */
  public SortedSet<String> instances() {
    return snapshots.names();
  }

  /**
   * Returns the snapshot service of an instance.
   *
   * @throws MissingServiceException if the instance has none
   * @throws ServiceException if the instance is unavailable
   */
  public InstanceSnapshots snapshots(String instance) {
    try (Lease<StorageEngine> lease = backends.lease(instance)) {
      SnapshotEngine engine = snapshots.get(lease.properties());
      if (engine == null) {
        throw new MissingServiceException(
            "The backend instance '"
                + instance
                + "' ("
                + lease.properties().backend()
                + ") does not support snapshots.");
      }
      return new InstanceSnapshots(
          requireNonNull(guarded.get(engine)),
          services.monitor(instance),
          () -> backends.lease(instance));
    }
  }

  /**
   * Like {@link Lease#unguarded}, for an instance that need not serve. Null if it has no snapshots.
   */
  public @Nullable SnapshotEngine unguarded(InstanceProperties instance) {
    return snapshots.get(instance);
  }

  /** Returns the limits of an instance, or null while it is unavailable. */
  private @Nullable Limits limits(String instance) {
    try (Lease<StorageEngine> lease = backends.lease(instance)) {
      return lease.service().limits();
    } catch (ServiceException e) {
      return null;
    }
  }

  /**
   * Returns the service that copies the database file of an instance.
   *
   * @throws MissingServiceException if the instance has none
   * @throws ServiceException if the instance is unavailable
   */
  public OnlineCopy copies(String instance) {
    try (Lease<StorageEngine> lease = backends.lease(instance)) {
      OnlineCopy copy = copies.get(lease.properties());
      if (copy == null) {
        throw new MissingServiceException(
            "The backend instance '"
                + instance
                + "' ("
                + lease.properties().backend()
                + ") has no file to copy; export its tables with snapshot:export.");
      }
      SnapshotEngine engine = snapshots.get(lease.properties());
      return engine == null ? copy : requireNonNull(guarded.get(engine)).track(copy);
    }
  }
}
