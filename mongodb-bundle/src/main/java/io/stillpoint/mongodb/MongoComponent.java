package io.stillpoint.mongodb;

import io.stillpoint.api.backend.ScanOrder;
import io.stillpoint.api.backend.UpdateMode;
import io.stillpoint.mongodb.database.StepListener;
import io.stillpoint.support.lifecycle.BackendComponent;
import java.util.Map;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;

/** Runs one instance for each {@code etc/io.stillpoint.mongodb-NAME.cfg} file. */
@Component(
    name = MongoComponent.PID,
    configurationPid = MongoComponent.PID,
    configurationPolicy = ConfigurationPolicy.REQUIRE,
    immediate = true,
    service = {})
public final class MongoComponent extends BackendComponent {
  /** The factory PID. */
  static final String PID = "io.stillpoint.mongodb";

  /** Starts the instance and registers its services. Must not block. */
  @Activate
  public MongoComponent(BundleContext context, Map<String, Object> configuration) {
    super(
        context,
        configuration,
        "mongodb",
        UpdateMode.OVERLAPPING,
        ScanOrder.KEY,
        Settings.SCHEMA,
        (values, dataFolder, listener) ->
            MongoInstance.start(Settings.parse(values), listener, StepListener.NONE));
  }
}
