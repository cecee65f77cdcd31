package io.stillpoint.format.item;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The members of a large map or item, as two {@link EncodedList}s. Immutable and thread-safe. */
final class EncodedMap extends AbstractMap<String, AttributeValue> {
  private final List<String> names;
  private final List<AttributeValue> values;

  /** Creates a map from distinct names in {@link Strings#UTF8_ORDER}, and their values. */
  EncodedMap(EncodedList<String> names, EncodedList<AttributeValue> values) {
    this.names = names;
    this.values = values;
  }

  /** Returns an unmodifiable copy in the same order, but leaves an encoded map encoded. */
  static Map<String, AttributeValue> immutable(Map<String, AttributeValue> members) {
    return members instanceof EncodedMap
        ? members
        : Collections.unmodifiableMap(new LinkedHashMap<>(members));
  }

  @Override
  public @Nullable AttributeValue get(Object name) {
    int index =
        name instanceof String text
            ? Collections.binarySearch(names, text, Strings.UTF8_ORDER)
            : -1;
    return index < 0 ? null : values.get(index);
  }

  @Override
  public boolean containsKey(Object name) {
    return get(name) != null;
  }

  @Override
  public Set<Entry<String, AttributeValue>> entrySet() {
    return new AbstractSet<>() {
      @Override
      public Iterator<Entry<String, AttributeValue>> iterator() {
        return IntStream.range(0, size())
            .mapToObj(i -> Map.entry(names.get(i), values.get(i)))
            .iterator();
      }

      @Override
      public int size() {
        return names.size();
      }
    };
  }
}
