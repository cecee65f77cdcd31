package io.stillpoint.mongodb;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.backend.ScanOrder;
import io.stillpoint.api.backend.UpdateMode;
import io.stillpoint.mongodb.database.StepListener;
import io.stillpoint.support.lifecycle.InstanceRegistration;
import java.util.Map;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.metatype.annotations.Designate;

/** Runs one instance for each {@code etc/io.stillpoint.mongodb-NAME.cfg} file. */
@Component(
    name = MongoComponent.PID,
    configurationPid = MongoComponent.PID,
    configurationPolicy = ConfigurationPolicy.REQUIRE,
    immediate = true,
    service = {})
@Designate(ocd = MongoConfiguration.class, factory = true)
public final class MongoComponent {
  /** The factory PID. */
  static final String PID = "io.stillpoint.mongodb";

  private static final Map<String, ?> PROPERTIES =
      Map.ofEntries(
          Map.entry(BackendProperties.BACKEND, "mongodb"),
          Map.entry(BackendProperties.UPDATE_MODE, UpdateMode.OVERLAPPING.name()),
          Map.entry(BackendProperties.DURABLE, true),
          Map.entry(BackendProperties.SCAN_ORDER, ScanOrder.KEY.name()));

  private final InstanceRegistration registration;

  /** Starts the instance and registers its services. Must not block. */
  @Activate
  public MongoComponent(BundleContext context, Map<String, Object> configuration) {
    registration =
        new InstanceRegistration(
            context,
            configuration,
            PROPERTIES,
            (values, dataFolder, listener) ->
                MongoInstance.start(Settings.parse(values), listener, StepListener.NONE));
  }

  @Deactivate
  void deactivate() {
    registration.close();
  }
}
