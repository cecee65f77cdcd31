package io.stillpoint.support.embedded;

import io.stillpoint.api.backend.ScanOrder;
import io.stillpoint.api.backend.UpdateMode;
import io.stillpoint.support.lifecycle.BackendComponent;
import java.util.Map;
import org.osgi.framework.BundleContext;

/**
 * Base class for the Declarative Services component of an {@link EmbeddedBackend}. A subclass adds
 * the component annotations and an activation constructor.
 */
public abstract class EmbeddedComponent extends BackendComponent {
  /**
   * Starts one instance and registers its services, without blocking.
   *
   * @throws IllegalArgumentException if the instance name is invalid; nothing is registered
   */
  protected EmbeddedComponent(
      BundleContext context, Map<String, ?> configuration, EmbeddedBackend backend) {
    super(
        context,
        configuration,
        backend.name(),
        UpdateMode.EXCLUSIVE,
        ScanOrder.KEY,
        backend.schema(),
        backend::start);
  }
}
