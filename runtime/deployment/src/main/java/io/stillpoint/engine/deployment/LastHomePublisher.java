package io.stillpoint.engine.deployment;

import java.util.Map;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Tells the launcher where the home was at the last stop, so that it can point out a typo. */
@Component(
    service = {},
    immediate = true)
public final class LastHomePublisher {
  private static final String PROPERTY = "stillpoint.engine.lastHome";

  /** The framework unregisters the service when the engine stops. */
  @Activate
  public LastHomePublisher(BundleContext context, @Reference KnownDatabases databases) {
    if (databases.binding() instanceof KnownDatabases.Binding.Bound bound) {
      context.registerService(
          Object.class, bound.home(), FrameworkUtil.asDictionary(Map.of(PROPERTY, bound.home())));
    }
  }
}
