package io.stillpoint.simulator.kernel;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collector;
import java.util.stream.Collectors;

/**
 * Replaces the JDK's immutable sets and maps, whose order of iteration differs from one JVM to the
 * next. See {@link Replaces}.
 */
public final class CollectionSubstitutes {
  private CollectionSubstitutes() {}

  /** Replaces each overload of {@code Set.of}. */
  public static Set<Object> setOf(Object[] elements) {
    return copyOf(List.of(elements));
  }

  /** Replaces each overload of {@code Map.of}. */
  public static Map<Object, Object> mapOf(Object[] keysAndValues) {
    Map<Object, Object> map = new LinkedHashMap<>();
    for (int i = 0; i < keysAndValues.length; i += 2) {
      map.put(keysAndValues[i], keysAndValues[i + 1]);
    }
    return copyOf(map);
  }

  @Replaces(value = Map.class, isStatic = true)
  public static <K, V> Map<K, V> ofEntries(Map.Entry<K, V>[] entries) {
    Map<K, V> map = new LinkedHashMap<>();
    List.of(entries).forEach(entry -> map.put(entry.getKey(), entry.getValue()));
    return copyOf(map);
  }

  @Replaces(value = Set.class, isStatic = true)
  public static <T> Set<T> copyOf(Collection<T> elements) {
    return elements.size() < 2
        ? Set.copyOf(elements)
        : Collections.unmodifiableSet(new HashSet<>(elements));
  }

  @Replaces(value = Map.class, isStatic = true)
  public static <K, V> Map<K, V> copyOf(Map<K, V> map) {
    return map.size() < 2 ? Map.copyOf(map) : Collections.unmodifiableMap(new HashMap<>(map));
  }

  @Replaces(value = Collectors.class, isStatic = true)
  public static <T> Collector<T, ?, Set<T>> toUnmodifiableSet() {
    return Collectors.collectingAndThen(Collectors.<T>toList(), CollectionSubstitutes::copyOf);
  }
}
