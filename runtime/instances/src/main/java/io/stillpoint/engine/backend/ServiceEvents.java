package io.stillpoint.engine.backend;

import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceReference;

/**
 * Serializes and orders the OSGi events of one service type.
 *
 * <p>The framework delivers each event on the thread that caused it (OSGi Core 5.4), so an update
 * or unregistration can overtake the registration. Properties passed with an event may therefore be
 * stale, and this class reads them from the reference instead.
 *
 * <p>Thread safe. The callbacks run under its lock and must not block.
 */
final class ServiceEvents<S> {
  private final BiConsumer<S, Map<String, ?>> onAdded;
  private final BiConsumer<S, Map<String, ?>> onUpdated;
  private final Consumer<S> onRemoved;
  private final Set<ServiceReference<S>> bound = new HashSet<>();

  /** Services whose unbind overtook their bind. Weak, because the bind may never arrive. */
  private final Set<ServiceReference<S>> unboundEarly =
      Collections.newSetFromMap(new WeakHashMap<>());

  ServiceEvents(
      BiConsumer<S, Map<String, ?>> onAdded,
      BiConsumer<S, Map<String, ?>> onUpdated,
      Consumer<S> onRemoved) {
    this.onAdded = onAdded;
    this.onUpdated = onUpdated;
    this.onRemoved = onRemoved;
  }

  /** Reports a new service, unless it has already been unbound. */
  synchronized void bind(S service, ServiceReference<S> reference) {
    if (!unboundEarly.remove(reference) && bound.add(reference)) {
      onAdded.accept(service, properties(reference));
    }
  }

  /** Reports a property change, unless the bind is still to come. */
  synchronized void update(S service, ServiceReference<S> reference) {
    if (bound.contains(reference)) {
      onUpdated.accept(service, properties(reference));
    }
  }

  /** Reports a removed service, or suppresses its bind if that is still to come. */
  synchronized void unbind(S service, ServiceReference<S> reference) {
    if (bound.remove(reference)) {
      onRemoved.accept(service);
    } else {
      unboundEarly.add(reference);
    }
  }

  /** Stops reporting events for the services that are bound now. */
  synchronized void forgetAll() {
    bound.clear();
  }

  private Map<String, ?> properties(ServiceReference<S> reference) {
    return FrameworkUtil.asMap(reference.getProperties());
  }
}
