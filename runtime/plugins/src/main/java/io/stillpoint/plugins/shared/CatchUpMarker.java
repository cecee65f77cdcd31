package io.stillpoint.plugins.shared;

import io.stillpoint.engine.admin.Deployment;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/**
 * Registers a service until this server has tried to catch up with the deployment. The launcher
 * waits for it to go.
 */
@Component(
    service = {},
    immediate = true)
public final class CatchUpMarker {
  private @Nullable ServiceRegistration<?> marker;

  @Activate
  public CatchUpMarker(BundleContext context, @Reference Deployment deployment) {
    marker =
        context.registerService(
            Object.class,
            new Object(),
            FrameworkUtil.asDictionary(Map.of("stillpoint.catchingUp", true)));
    deployment.firstPass().thenRun(this::close);
  }

  @Deactivate
  synchronized void close() {
    if (marker != null) {
      marker.unregister();
      marker = null;
    }
  }
}
