package io.stillpoint.support.lifecycle;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.backend.ScanOrder;
import io.stillpoint.api.backend.UpdateMode;
import io.stillpoint.support.config.InstanceKeys;
import io.stillpoint.support.config.SettingsSchema;
import java.util.Map;
import org.osgi.framework.BundleContext;

/**
 * Base class for a backend's Declarative Services component, which runs one instance for each
 * configuration file. A subclass adds the component annotations and an activation constructor.
 *
 * <p>The services declare {@link BackendProperties#NON_BLOCKING}, so the instance's reads and
 * commits must never block the caller.
 */
public abstract class BackendComponent {
  private final InstanceRegistration registration;

  /**
   * Starts the instance and registers its services, without blocking.
   *
   * @param backend the backend's name, as in its bundle's {@code stillpoint.backend} capability
   * @param schema the backend's settings, which must include {@link InstanceKeys#SCHEMA}
   * @throws IllegalArgumentException if the instance name is invalid; nothing is registered
   */
  protected BackendComponent(
      BundleContext context,
      Map<String, ?> configuration,
      String backend,
      UpdateMode updateMode,
      ScanOrder scanOrder,
      SettingsSchema schema,
      InstanceRegistration.Factory factory) {
    Map<String, ?> properties =
        Map.of(
            BackendProperties.BACKEND,
            backend,
            BackendProperties.UPDATE_MODE,
            updateMode.name(),
            BackendProperties.NON_BLOCKING,
            true,
            BackendProperties.SCAN_ORDER,
            scanOrder.name());
    registration = new InstanceRegistration(context, configuration, properties, schema, factory);
  }

  /**
   * Closes the instance. Declarative Services finds this method by its name (OSGi Compendium,
   * chapter 112).
   */
  protected final void deactivate() {
    registration.close();
  }
}
