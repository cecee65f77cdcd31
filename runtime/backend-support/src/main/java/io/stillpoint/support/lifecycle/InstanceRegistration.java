package io.stillpoint.support.lifecycle;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.backend.InstanceConfiguration;
import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.backend.OnlineCopy;
import io.stillpoint.api.backend.SchemaConsent;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.support.config.ConfigurationStatus;
import io.stillpoint.support.config.InstanceKeys;
import io.stillpoint.support.config.SettingValues;
import io.stillpoint.support.config.SettingsSchema;
import java.nio.file.Path;
import java.util.Dictionary;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a backend instance and publishes it as OSGi services whose properties track its status
 * (RT-1). A backend's component creates one on activation and closes it on deactivation.
 *
 * <p>The status is CONNECTING until the instance reports otherwise. An invalid configuration is
 * published as a FAILED instance, so that the operator sees the reason in the shell.
 */
public final class InstanceRegistration implements AutoCloseable {
  /** Starts the instances of one backend. */
  public interface Factory {
    /**
     * Starts an instance, without waiting for its database.
     *
     * @param values the configuration, in which each value is valid by itself
     * @param dataFolder the server's data folder, or null if it has none
     * @param listener must be told once the instance is SERVING, before or after this call returns
     * @throws IllegalArgumentException if the configuration is invalid
     */
    BackendInstance start(SettingValues values, @Nullable Path dataFolder, StatusListener listener);
  }

  private static final Logger LOG = LoggerFactory.getLogger(InstanceRegistration.class);

  private final ConfigurationStatus configurationStatus;
  private final boolean trial;
  private final BackendInstance instance;

  // Both maps are guarded by this.
  private final Map<String, @Nullable Object> properties = new HashMap<>();
  private final Map<Class<?>, ServiceRegistration<?>> registrations = new LinkedHashMap<>();

  /**
   * Starts an instance and registers its services.
   *
   * @param configuration the component's configuration, as Declarative Services passes it
   * @param backendProperties the {@link BackendProperties} shared by all instances of the backend,
   *     including its name. The instance name, contract version and status are added here.
   * @param schema the backend's settings, which must include {@link InstanceKeys#SCHEMA}
   * @throws IllegalArgumentException if the instance name is invalid; nothing is registered
   */
  public InstanceRegistration(
      BundleContext context,
      Map<String, ?> configuration,
      Map<String, ?> backendProperties,
      SettingsSchema schema,
      Factory factory) {
    SettingValues values = schema.read(configuration);
    String name = values.get(InstanceKeys.INSTANCE);
    properties.putAll(backendProperties);
    properties.put(BackendProperties.INSTANCE, name);
    properties.put(BackendProperties.CONTRACT, BackendProperties.CONTRACT_VERSION);
    properties.put(BackendProperties.STATUS, InstanceStatus.CONNECTING.name());
    properties.put(BackendProperties.CHANGE_COUNT, 0L);
    // Distinguishes two configurations that claim the same instance name.
    properties.put(Constants.SERVICE_PID, configuration.get(Constants.SERVICE_PID));
    String pid = String.valueOf(configuration.get(Constants.SERVICE_PID));
    configurationStatus = new ConfigurationStatus(context, pid);
    trial = pid.contains(InstanceConfiguration.TRIAL_MARK);
    String folder = context.getProperty(BackendProperties.DATA_FOLDER);
    Path dataFolder = folder == null ? null : Path.of(folder);
    boolean mayOpen = !configuration.containsKey(InstanceConfiguration.VALIDATE_ONLY);
    instance = start(factory, values, dataFolder, new Listener(context, name, mayOpen));
    synchronized (this) {
      properties.putAll(instance.serviceProperties());
      register(context, SnapshotEngine.class, instance.snapshots());
      register(context, OnlineCopy.class, instance.copies());
      // Before the storage, which otherwise gets the generic store.
      register(context, CoordinationStore.class, instance.coordination());
      register(context, StorageEngine.class, instance.storage());
    }
  }

  private BackendInstance start(
      Factory factory, SettingValues values, @Nullable Path dataFolder, StatusListener listener) {
    String name = values.get(InstanceKeys.INSTANCE);
    try {
      BackendInstance started = factory.start(values.requireValid(), dataFolder, listener);
      if (!trial) {
        values.unknownKeys().ifPresent(warning -> LOG.warn("Instance '{}': {}", name, warning));
      }
      values
          .unknownKeys()
          .ifPresent(warning -> configurationStatus.publish(warning, /* usable= */ true));
      return started;
    } catch (IllegalArgumentException e) {
      String reason = "Invalid configuration: " + e.getMessage() + ".";
      if (!trial) {
        LOG.error("Instance '{}': {}", name, reason);
      }
      configurationStatus.publish(e.getMessage() + ".", /* usable= */ false);
      listener.changed(InstanceStatus.FAILED, reason);
      return new MisconfiguredInstance("Instance '" + name + "': " + reason);
    }
  }

  private <S> void register(BundleContext context, Class<S> type, @Nullable S service) {
    if (service != null) {
      registrations.put(type, context.registerService(type, service, copyProperties()));
    }
  }

  private Dictionary<String, Object> copyProperties() {
    properties.values().removeIf(Objects::isNull);
    return FrameworkUtil.asDictionary(Map.copyOf(properties));
  }

  /** Unregisters the services, which makes the engine drain them, and then closes the instance. */
  @Override
  public void close() {
    List<ServiceRegistration<?>> registered;
    synchronized (this) {
      registered = List.copyOf(registrations.values());
      registrations.clear();
    }
    // Outside the lock: the instance may report a status while the engine drains it.
    registered.forEach(ServiceRegistration::unregister);
    configurationStatus.close();
    instance.close();
  }

  private final class Listener extends EvidenceListener {
    private final BundleContext context;
    private final boolean mayOpen;
    private long changeCount;

    Listener(BundleContext context, String name, boolean mayOpen) {
      super(context, name);
      this.context = context;
      this.mayOpen = mayOpen;
    }

    @Override
    public Optional<String> upgradeRefusal(String location, int stored, int target) {
      return Optional.ofNullable(context.getServiceReference(SchemaConsent.class))
          .map(context::getService)
          .map(consent -> consent.upgradeRefusal(location, stored, target))
          .orElse(
              Optional.of(
                  "The schema needs an upgrade, and the plugin manager is not running yet."));
    }

    @Override
    public boolean isTrial() {
      return trial;
    }

    @Override
    public boolean mayOpen() {
      return mayOpen;
    }

    @Override
    public void changed(InstanceStatus status, @Nullable String reason) {
      synchronized (InstanceRegistration.this) {
        properties.put(BackendProperties.STATUS, status.name());
        properties.put(BackendProperties.STATUS_REASON, reason);
        if (!registrations.isEmpty()) {
          properties.remove(BackendProperties.OBJECTION);
          properties.putAll(instance.serviceProperties());
        }
        registrations.values().forEach(service -> service.setProperties(copyProperties()));
      }
    }

    @Override
    public void coordinationChanged() {
      synchronized (InstanceRegistration.this) {
        properties.put(BackendProperties.CHANGE_COUNT, ++changeCount);
        ServiceRegistration<?> store = registrations.get(CoordinationStore.class);
        if (store != null) {
          store.setProperties(copyProperties());
        }
      }
    }
  }
}
