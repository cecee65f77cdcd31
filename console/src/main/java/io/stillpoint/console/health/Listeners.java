package io.stillpoint.console.health;

import io.stillpoint.server.net.ListenerStatus;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;

/** Reads the status of the DynamoDB endpoint and the admin listener. */
final class Listeners {
  /** The HTTP bundle's service, referenced by name to avoid a dependency on that bundle. */
  static final String ENDPOINT_SERVICE = "io.stillpoint.http.Endpoint";

  private static final Map<String, String> SERVICES =
      Map.of("endpoint", ENDPOINT_SERVICE, "admin", "io.stillpoint.console.web.AdminListener");

  private Listeners() {}

  /** Returns the running listeners by name. Other checks report those that are not running. */
  static Map<String, ListenerStatus> running(BundleContext context) {
    Map<String, ListenerStatus> running = new TreeMap<>();
    SERVICES.forEach((name, type) -> {
      ServiceReference<?> reference = context.getServiceReference(type);
      if (reference != null && context.getService(reference) instanceof Supplier<?> listener) {
        try {
          if (listener.get() instanceof Map<?, ?> values && !values.isEmpty()) {
            running.put(name, ListenerStatus.fromMap(values));
          }
        } finally {
          context.ungetService(reference);
        }
      }
    });
    return running;
  }
}
