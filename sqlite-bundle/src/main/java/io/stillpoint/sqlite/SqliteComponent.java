package io.stillpoint.sqlite;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.backend.ScanOrder;
import io.stillpoint.api.backend.UpdateMode;
import io.stillpoint.support.lifecycle.InstanceRegistration;
import java.util.Map;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.metatype.annotations.Designate;

/** Runs one instance for each {@code etc/io.stillpoint.sqlite-NAME.cfg} file. */
@Component(
    name = SqliteComponent.PID,
    configurationPid = SqliteComponent.PID,
    configurationPolicy = ConfigurationPolicy.REQUIRE,
    immediate = true,
    service = {})
@Designate(ocd = SqliteConfiguration.class, factory = true)
public final class SqliteComponent {
  /** The factory PID. */
  static final String PID = "io.stillpoint.sqlite";

  private static final Map<String, ?> PROPERTIES =
      Map.ofEntries(
          Map.entry(BackendProperties.BACKEND, "sqlite"),
          Map.entry(BackendProperties.UPDATE_MODE, UpdateMode.EXCLUSIVE.name()),
          Map.entry(BackendProperties.SCAN_ORDER, ScanOrder.KEY.name()));

  private final InstanceRegistration registration;

  /** Starts the instance and registers its services. Must not block. */
  @Activate
  public SqliteComponent(BundleContext context, Map<String, Object> configuration) {
    registration =
        new InstanceRegistration(
            context,
            configuration,
            PROPERTIES,
            (values, dataFolder, listener) ->
                SqliteInstance.start(SettingsParser.parse(values, dataFolder), listener));
  }

  @Deactivate
  void deactivate() {
    registration.close();
  }
}
