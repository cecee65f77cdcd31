package io.stillpoint.postgres;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.backend.InstanceConfiguration;
import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.backend.ScanOrder;
import io.stillpoint.api.backend.UpdateMode;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.postgres.catalog.Databases;
import io.stillpoint.postgres.coordination.PostgresCoordination;
import io.stillpoint.postgres.storage.PostgresStorage;
import io.stillpoint.support.concurrent.Permits;
import io.stillpoint.support.drop.DropPoller;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Dictionary;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.metatype.annotations.Designate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs one instance for each factory configuration and registers its services (RT-1). */
@Component(
    name = PostgresComponent.PID,
    configurationPid = PostgresComponent.PID,
    configurationPolicy = ConfigurationPolicy.REQUIRE,
    immediate = true,
    service = {})
@Designate(ocd = PostgresConfiguration.class, factory = true)
public final class PostgresComponent {
  /** The factory PID. */
  static final String PID = "io.stillpoint.postgres";

  private static final Logger LOG = LoggerFactory.getLogger(PostgresComponent.class);

  private final String name;

  /** Null where the configuration is refused. */
  private final Settings settings;

  /** Null where the configuration is refused: then the services say so, and no more. */
  private final PostgresInstance instance;

  private final List<ServiceRegistration<?>> registrations;
  private final ServiceRegistration<?> coordinationRegistration;
  private final Object pid;
  private InstanceStatus status = InstanceStatus.CONNECTING;
  private String reason;
  private boolean registered;
  private long news;

  /**
   * Registers the services as CONNECTING and returns; the database is reached on another thread. A
   * configuration with a bad value is registered as FAILED, so that the server and its operator see
   * why, as they see why a database cannot be used.
   *
   * @throws IllegalArgumentException if the bad value is the instance's name
   */
  @Activate
  public PostgresComponent(BundleContext context, Map<String, Object> configuration) {
    pid = configuration.get(Constants.SERVICE_PID);
    InstanceConfiguration values = new InstanceConfiguration(configuration);
    name = values.instance();
    Settings configured = null;
    try {
      String data = context.getProperty("stillpoint.data");
      configured = ConfiguredSettings.of(values, data == null ? null : Path.of(data));
      values.unknownKeys().ifPresent(unknown -> LOG.warn("Instance '{}': {}", name, unknown));
    } catch (IllegalArgumentException e) {
      status = InstanceStatus.FAILED;
      reason = "Its configuration is refused: " + e.getMessage() + ".";
      LOG.error("Instance '{}': {}", name, reason);
    }
    settings = configured;
    instance = configured == null ? null : PostgresInstance.start(settings, listener());
    StorageEngine storage =
        instance != null
            ? instance.storage()
            : new PostgresStorage(
                this::refuse,
                new Permits(name, 0, "permit"),
                Duration.ZERO,
                new DropPoller(name, Duration.ZERO),
                () -> {});
    CoordinationStore coordination =
        instance != null ? instance.coordination() : new PostgresCoordination(this::refuse);
    synchronized (this) {
      List<ServiceRegistration<?>> services = new ArrayList<>();
      if (instance != null) {
        services.add(
            context.registerService(SnapshotEngine.class, instance.snapshots(), properties()));
      }
      services.add(context.registerService(StorageEngine.class, storage, properties()));
      coordinationRegistration =
          context.registerService(CoordinationStore.class, coordination, properties());
      services.add(coordinationRegistration);
      registrations = List.copyOf(services);
      registered = true;
    }
  }

  private Databases refuse() {
    throw new TransientException("Instance '" + name + "': " + reason);
  }

  private PostgresInstance.StatusListener listener() {
    return new PostgresInstance.StatusListener() {
      @Override
      public void changed(InstanceStatus newStatus, String newReason) {
        statusChanged(newStatus, newReason);
      }

      @Override
      public void news() {
        tellNews();
      }
    };
  }

  private synchronized void tellNews() {
    news++;
    if (registered) {
      coordinationRegistration.setProperties(properties());
    }
  }

  private synchronized void statusChanged(InstanceStatus newStatus, String newReason) {
    status = newStatus;
    reason = newReason;
    if (registered) {
      registrations.forEach(registration -> registration.setProperties(properties()));
    }
  }

  private Dictionary<String, Object> properties() {
    Map<String, Object> properties = new HashMap<>();
    properties.put(BackendProperties.INSTANCE, name);
    if (pid != null) {
      // Tells the services of two configurations apart that name one instance.
      properties.put(Constants.SERVICE_PID, pid);
    }
    properties.put(BackendProperties.BACKEND, "postgres");
    properties.put(BackendProperties.CONTRACT, BackendProperties.CONTRACT_VERSION);
    properties.put(BackendProperties.STATUS, status.name());
    if (reason != null) {
      properties.put(BackendProperties.STATUS_REASON, reason);
    }
    if (settings != null) {
      properties.put(BackendProperties.CONCURRENCY, settings.concurrency());
      properties.put(BackendProperties.PERMITS, settings.permits());
      properties.put(BackendProperties.SLOTS, settings.permits());
      properties.put(
          BackendProperties.CONTROL_PLANE_DELAY, settings.controlPlaneDelay().toMillis());
    }
    properties.put(BackendProperties.UPDATE_MODE, UpdateMode.OVERLAPPING.name());
    properties.put(BackendProperties.CHANGE_COUNT, news);
    properties.put(BackendProperties.DURABLE, true);
    properties.put(BackendProperties.SCAN_ORDER, ScanOrder.KEY.name());
    return FrameworkUtil.asDictionary(properties);
  }

  /** Unregisters, so that the engine drains and aborts; then closes the connections. */
  @Deactivate
  void deactivate() {
    synchronized (this) {
      registered = false;
    }
    registrations.forEach(ServiceRegistration::unregister);
    if (instance != null) {
      instance.close();
    }
  }
}
