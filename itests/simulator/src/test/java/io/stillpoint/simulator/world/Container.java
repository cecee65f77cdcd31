package io.stillpoint.simulator.world;

import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.framework.Version;

/** Activates the engine's components as Declarative Services does, without an OSGi framework. */
public final class Container {
  private final Path dataFolder;
  private final Map<String, Map<String, String>> configurations;
  private final Map<Class<?>, Object> outsideServices;

  /** In the order of activation. */
  private final Map<ComponentDescription, Object> active = new LinkedHashMap<>();

  /**
   * Starts all components.
   *
   * @param configurations by PID
   * @param outsideServices what other bundles would register, and stand-ins for components
   */
  public Container(
      Path dataFolder,
      Map<String, Map<String, String>> configurations,
      Map<Class<?>, Object> outsideServices) {
    this.dataFolder = dataFolder;
    this.configurations = configurations;
    this.outsideServices = outsideServices;
    ComponentDescription.ALL.forEach(this::instanceOf);
  }

  /** Returns the only service of a type, or the component of a class. */
  public <S> S get(Class<S> type) {
    List<S> services = all(type);
    if (services.size() != 1) {
      throw new IllegalStateException(services.size() + " components provide " + type);
    }
    return services.get(0);
  }

  public <S> List<S> all(Class<S> type) {
    return ComponentDescription.ALL.stream()
        .filter(component ->
            component.services().contains(type.getName())
                || component.constructor().getDeclaringClass() == type)
        .map(component -> type.cast(instanceOf(component)))
        .toList();
  }

  private Object instanceOf(ComponentDescription component) {
    if (!active.containsKey(component)) {
      active.put(component, activate(component));
    }
    return active.get(component);
  }

  private Object activate(ComponentDescription component) {
    try {
      Object instance =
          component.constructor().newInstance(arguments(component, component.constructor()));
      for (Field field : component.optionalFields()) {
        field.setAccessible(true);
        field.set(instance, outsideServices.get(field.getType()));
      }
      component.activation().forEach(method -> invoke(component, instance, method));
      return instance;
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("Cannot activate " + component.constructor(), e);
    }
  }

  /** Tells the components of a PID that their configuration has changed. */
  void reconfigure(String pid) {
    active.forEach((component, instance) -> {
      if (component.configurationPid().equals(pid)) {
        invoke(component, instance, component.modification().orElseThrow());
      }
    });
  }

  /** Deactivates the components, each before those that it uses. */
  public void stop() {
    List<ComponentDescription> components = new ArrayList<>(active.keySet());
    Collections.reverse(components);
    for (ComponentDescription component : components) {
      component
          .deactivation()
          .ifPresent(method -> invoke(component, active.get(component), method));
    }
  }

  private void invoke(ComponentDescription component, Object instance, Method method) {
    try {
      method.setAccessible(true);
      method.invoke(instance, arguments(component, method));
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("Cannot call " + method, e);
    }
  }

  private Object[] arguments(ComponentDescription component, Executable target) {
    return Stream.of(target.getParameters()).map(each -> argument(component, each)).toArray();
  }

  private Object argument(ComponentDescription component, Parameter parameter) {
    Class<?> type = parameter.getType();
    if (type == List.class && parameter.getParameterizedType() instanceof ParameterizedType list) {
      return all((Class<?>) list.getActualTypeArguments()[0]);
    }
    if (type == BundleContext.class) {
      return proxy(BundleContext.class, this::answerForFramework);
    }
    if (outsideServices.containsKey(type)) {
      return outsideServices.get(type);
    }
    return type == Map.class ? configurations.get(component.configurationPid()) : get(type);
  }

  /** Answers the few calls that components make to their {@link BundleContext}. */
  private Object answerForFramework(Object context, Method method, Object[] arguments) {
    return switch (method.getName()) {
      case "getProperty" -> arguments[0].equals("stillpoint.data") ? dataFolder.toString() : null;
      case "getBundles" -> new Bundle[0];
      // Only the version of the engine is read. Backends have no bundle, and so take no check.
      case "getBundle" -> arguments == null ? answering(Bundle.class, Version.emptyVersion) : null;
      case "registerService" -> answering(ServiceRegistration.class, null);
      case "getServiceReference" -> referenceTo(outsideServices.get(arguments[0]));
      case "getService" -> ((ServiceReference<?>) arguments[0]).getProperty("service");
      default -> throw new UnsupportedOperationException(method.toString());
    };
  }

  /** Returns a reference whose every property is its service, or null if that is null. */
  private static Object referenceTo(Object service) {
    return service == null ? null : answering(ServiceReference.class, service);
  }

  /** Returns an object whose methods all return one value. */
  private static Object answering(Class<?> type, Object value) {
    return proxy(type, (self, method, arguments) -> value);
  }

  private static Object proxy(Class<?> type, InvocationHandler handler) {
    return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler);
  }
}
