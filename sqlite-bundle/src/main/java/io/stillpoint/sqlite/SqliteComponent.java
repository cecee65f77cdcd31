package io.stillpoint.sqlite;

import io.stillpoint.api.backend.ScanOrder;
import io.stillpoint.api.backend.UpdateMode;
import io.stillpoint.support.lifecycle.BackendComponent;
import java.util.Map;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;

/** Runs one instance for each {@code etc/io.stillpoint.sqlite-NAME.cfg} file. */
@Component(
    name = SqliteComponent.PID,
    configurationPid = SqliteComponent.PID,
    configurationPolicy = ConfigurationPolicy.REQUIRE,
    immediate = true,
    service = {})
public final class SqliteComponent extends BackendComponent {
  /** The factory PID. */
  static final String PID = "io.stillpoint.sqlite";

  /** Starts the instance and registers its services. Must not block. */
  @Activate
  public SqliteComponent(BundleContext context, Map<String, Object> configuration) {
    super(
        context,
        configuration,
        "sqlite",
        UpdateMode.EXCLUSIVE,
        ScanOrder.KEY,
        Settings.SCHEMA,
        (values, dataFolder, listener) ->
            SqliteInstance.start(Settings.parse(values, dataFolder), listener));
  }
}
