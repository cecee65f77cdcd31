package io.stillpoint.system.dynamics;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.Map;
import org.osgi.framework.BundleContext;

/**
 * Runs the PostgreSQL backend with a defect. {@link BundleJar#acme} copies this one class file into
 * the bundle.
 */
public final class DefectiveComponent {
  public static final String THROWS = "throws";
  public static final String STAYS_CONNECTING = "connecting";
  public static final String FAILS_COMMITS = "commit";
  public static final String FAILS_SNAPSHOTS = "openTableSnapshot";

  /** Passes the probe. */
  public static final String FAILS_SCANS = "range";

  private final Object real;

  public DefectiveComponent(BundleContext context, Map<String, Object> configuration)
      throws ReflectiveOperationException {
    String defect = context.getBundle().getHeaders().get("Defect");
    Map<String, Object> settings = new HashMap<>(configuration);
    if (defect.equals(THROWS)) {
      throw new IllegalStateException("planted defect");
    } else if (defect.equals(STAYS_CONNECTING)) {
      settings.put("port", "1");
    }
    real =
        Class.forName("io.stillpoint.postgres.PostgresComponent")
            .getConstructor(BundleContext.class, Map.class)
            .newInstance(failing(defect, BundleContext.class, context), settings);
  }

  /** Makes a method fail, in an object and in the services that are registered through it. */
  private static Object failing(String name, Class<?> type, Object target) {
    return Proxy.newProxyInstance(
        DefectiveComponent.class.getClassLoader(),
        new Class<?>[] {type},
        (proxy, method, arguments) -> {
          if (method.getName().equals(name)) {
            throw new IllegalStateException("planted defect");
          } else if (method.getName().equals("registerService")
              && arguments[0] instanceof Class<?> service
              && service.isInterface()) {
            arguments[1] = failing(name, service, arguments[1]);
          }
          try {
            return method.invoke(target, arguments);
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        });
  }

  void deactivate() throws ReflectiveOperationException {
    Method deactivate = real.getClass().getSuperclass().getDeclaredMethod("deactivate");
    deactivate.setAccessible(true);
    deactivate.invoke(real);
  }
}
