package io.stillpoint.postgres;

import io.stillpoint.api.backend.ScanOrder;
import io.stillpoint.api.backend.UpdateMode;
import io.stillpoint.support.coordination.EpochMark;
import io.stillpoint.support.lifecycle.BackendComponent;
import java.util.Map;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;

/** Runs one instance for each {@code etc/io.stillpoint.postgres-NAME.cfg} file. */
@Component(
    name = PostgresComponent.PID,
    configurationPid = PostgresComponent.PID,
    configurationPolicy = ConfigurationPolicy.REQUIRE,
    immediate = true,
    service = {})
public final class PostgresComponent extends BackendComponent {
  /** The factory PID. */
  static final String PID = "io.stillpoint.postgres";

  /** Starts the instance and registers its services. Must not block. */
  @Activate
  public PostgresComponent(BundleContext context, Map<String, Object> configuration) {
    super(
        context,
        configuration,
        "postgres",
        UpdateMode.OVERLAPPING,
        ScanOrder.KEY,
        Settings.SCHEMA,
        (values, dataFolder, listener) ->
            PostgresInstance.start(
                Settings.parse(values, new EpochMark(listener.note("epoch"))), listener));
  }
}
