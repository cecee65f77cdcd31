package io.stillpoint.system;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.stream.Stream;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;

/**
 * Calls an object inside the OSGi framework by reflection, because bundles share no classes with
 * tests. A handle keeps the object's class loader reachable.
 */
public final class ServiceHandle {
  private final Object service;
  private final String type;

  /** Wraps an object that the server returned, given the full name of its public type. */
  public ServiceHandle(Object service, String type) {
    this.service = service;
    this.type = type;
  }

  /**
   * Looks up a service by interface name.
   *
   * @throws IllegalStateException if none is registered
   */
  public static ServiceHandle of(BundleContext context, String type) {
    return lookUp(context, type, null);
  }

  /**
   * Looks up a service of one backend instance.
   *
   * @throws IllegalStateException if none is registered
   */
  public static ServiceHandle of(BundleContext context, String type, String instance) {
    return lookUp(context, type, "(stillpoint.instance=" + instance + ")");
  }

  /** Looks up one health check, whose result does not depend on the others. */
  public static ServiceHandle healthCheck(BundleContext context, String name) {
    return lookUp(context, "org.apache.felix.hc.api.HealthCheck", "(hc.name=" + name + ")");
  }

  private static ServiceHandle lookUp(BundleContext context, String type, String filter) {
    try {
      ServiceReference<?>[] found = context.getAllServiceReferences(type, filter);
      if (found == null) {
        throw new IllegalStateException("no service " + type);
      }
      return new ServiceHandle(context.getService(found[0]), type);
    } catch (InvalidSyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * Calls the method with this name and number of arguments. Its unchecked exceptions propagate.
   */
  public Object call(String name, Object... arguments) {
    try {
      for (Method method :
          Class.forName(type, true, service.getClass().getClassLoader()).getMethods()) {
        if (method.getName().equals(name) && method.getParameterCount() == arguments.length) {
          return method.invoke(service, arguments);
        }
      }
      throw new IllegalStateException("no method " + name + " of " + type);
    } catch (InvocationTargetException e) {
      if (e.getCause() instanceof RuntimeException thrown) {
        throw thrown;
      }
      throw new IllegalStateException(e.getCause());
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Instantiates a record class that is visible to the service's class loader. */
  public Object newRecord(String record, Object... components) {
    try {
      return Stream.of(
              Class.forName(record, true, service.getClass().getClassLoader()).getConstructors())
          .filter(constructor -> constructor.getParameterCount() == components.length)
          .findFirst()
          .orElseThrow()
          .newInstance(components);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Calls a method and wraps its result in a handle of the given type. */
  public ServiceHandle callFor(String resultType, String method, Object... arguments) {
    return new ServiceHandle(call(method, arguments), resultType);
  }
}
