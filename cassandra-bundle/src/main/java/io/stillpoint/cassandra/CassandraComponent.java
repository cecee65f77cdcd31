package io.stillpoint.cassandra;

import io.stillpoint.api.backend.ScanOrder;
import io.stillpoint.api.backend.UpdateMode;
import io.stillpoint.cassandra.cql.Interceptor;
import io.stillpoint.support.lifecycle.BackendComponent;
import java.util.Map;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;

/** Runs one instance for each {@code etc/io.stillpoint.cassandra-NAME.cfg} file. */
@Component(
    name = CassandraComponent.PID,
    configurationPid = CassandraComponent.PID,
    configurationPolicy = ConfigurationPolicy.REQUIRE,
    immediate = true,
    service = {})
public final class CassandraComponent extends BackendComponent {
  /** The factory PID. */
  static final String PID = "io.stillpoint.cassandra";

  /** Starts the instance and registers its services. Must not block. */
  @Activate
  public CassandraComponent(BundleContext context, Map<String, Object> configuration) {
    super(
        context,
        configuration,
        "cassandra",
        UpdateMode.OVERLAPPING,
        ScanOrder.TOKEN,
        Settings.SCHEMA,
        (values, dataFolder, listener) ->
            CassandraInstance.start(Settings.parse(values), listener, Interceptor.NONE));
  }
}
