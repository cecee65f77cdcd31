package io.stillpoint.system.apionly;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.backend.InstanceConfiguration;
import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.backend.SettingDescription;
import io.stillpoint.api.backend.SettingDescription.Role;
import io.stillpoint.api.backend.SettingsProvider;
import io.stillpoint.api.storage.StorageEngine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;

/** The component of a backend that uses nothing of Stillpoint but its SPI. */
public final class ApiOnlyBackend {
  /** Has two of the keys of the template of 0.1.0. */
  public static final class Settings implements SettingsProvider {
    @Override
    public List<SettingDescription> settings() {
      return List.of(
          new SettingDescription(
              "password", false, "", "a reference", "The database's password.", Role.SECRET),
          new SettingDescription(
              "slots", false, "4", "a whole number", "The most jobs.", Role.PLAIN));
    }
  }

  private final List<ServiceRegistration<?>> services = new ArrayList<>();

  /** Called by Declarative Services. */
  public void activate(BundleContext context, Map<String, Object> configuration) {
    String pid = (String) configuration.get(Constants.SERVICE_PID);
    String name = (String) configuration.get(InstanceConfiguration.NAME);
    String slots = (String) configuration.getOrDefault("slots", "4");
    boolean valid = slots.matches("[1-9]");
    Map<String, Object> properties = new HashMap<>();
    properties.put(Constants.SERVICE_PID, pid);
    properties.put(BackendProperties.INSTANCE, name);
    properties.put(BackendProperties.BACKEND, "bare");
    properties.put(BackendProperties.CONTRACT, BackendProperties.CONTRACT_VERSION);
    properties.put(BackendProperties.CONTROL_PLANE_DELAY, 0L);
    properties.put(
        BackendProperties.PATH,
        Path.of(context.getProperty(BackendProperties.DATA_FOLDER), name).toString());
    if (!valid) {
      String problem = "slots=" + slots + ": use a whole number from 1 to 9.";
      register(
          context,
          Object.class,
          this,
          Map.of(
              InstanceConfiguration.PROBLEM_PID, pid,
              InstanceConfiguration.PROBLEM, problem,
              InstanceConfiguration.USABLE, false));
      properties.put(BackendProperties.STATUS, InstanceStatus.FAILED.name());
      properties.put(BackendProperties.STATUS_REASON, problem);
    } else if (configuration.containsKey(InstanceConfiguration.VALIDATE_ONLY)) {
      properties.put(BackendProperties.STATUS, InstanceStatus.CONNECTING.name());
    }
    int count = valid ? Integer.parseInt(slots) : 1;
    properties.put(BackendProperties.SLOTS, count);
    register(context, StorageEngine.class, new ApiOnlyStorage(count), properties);
  }

  private <S> void register(
      BundleContext context, Class<S> type, S service, Map<String, Object> properties) {
    services.add(context.registerService(type, service, FrameworkUtil.asDictionary(properties)));
  }

  /** Called by Declarative Services. */
  public void deactivate() {
    services.forEach(ServiceRegistration::unregister);
  }
}
