package io.stillpoint.engine.backend;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Maps optional services of one type to the instances that provide them. Thread safe. */
final class OptionalServices<S> {
  /** In registration order. */
  private final Map<S, InstanceProperties> instances = new LinkedHashMap<>();

  /** Adds a service, unless its properties are invalid. */
  synchronized void add(S service, Map<String, ?> properties) {
    try {
      instances.put(service, InstanceProperties.of(properties));
    } catch (IllegalArgumentException e) {
      // BackendServices logs the same error for the instance's storage service.
    }
  }

  synchronized void remove(S service) {
    instances.remove(service);
  }

  /**
   * Returns the service of an instance, or null.
   *
   * @param instance the properties from a storage lease, which distinguish instances that share a
   *     name
   */
  synchronized @Nullable S get(InstanceProperties instance) {
    return instances.entrySet().stream()
        .filter(entry -> entry.getValue().isSameInstance(instance))
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse(null);
  }

  /** Returns the names of the instances that provide the service. */
  synchronized SortedSet<String> names() {
    return instances.values().stream()
        .map(InstanceProperties::name)
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
