package io.stillpoint.protocol.expression;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.Strings;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A document path with its name placeholders resolved. The first element is always an attribute.
 */
record DocumentPath(List<Element> elements) {
  /** Maximum number of elements in a path (Developer Guide, "Quotas": nested attribute depth). */
  static final int MAX_DEPTH = 32;

  DocumentPath {
    elements = List.copyOf(elements);
  }

  /** One element of a path. */
  sealed interface Element {}

  /** An attribute of the item or of a map. */
  record Attribute(String name) implements Element {
    @Override
    public String toString() {
      return Strings.abbreviate(name);
    }
  }

  /** An element of a list, counted from 0. */
  record Index(int index) implements Element {
    @Override
    public String toString() {
      return "[" + index + "]";
    }
  }

  /** Returns the name of the top-level attribute. */
  String topLevel() {
    return ((Attribute) elements.get(0)).name();
  }

  /** Returns the UTF-8 bytes of the attribute names. List indexes count nothing. */
  long nameBytes() {
    long bytes = 0;
    for (Element element : elements) {
      if (element instanceof Attribute attribute) {
        bytes += Strings.utf8Length(attribute.name());
      }
    }
    return bytes;
  }

  boolean isNested() {
    return elements.size() > 1;
  }

  /** Returns the item's value at this path, or null if there is none. */
  @Nullable AttributeValue valueIn(Map<String, AttributeValue> item) {
    AttributeValue value = item.get(topLevel());
    for (int i = 1; i < elements.size() && value != null; i++) {
      value = child(value, elements.get(i));
    }
    return value;
  }

  private static @Nullable AttributeValue child(AttributeValue parent, Element element) {
    if (element instanceof Attribute attribute) {
      return parent instanceof AttributeValue.M map ? map.values().get(attribute.name()) : null;
    }
    int index = ((Index) element).index();
    return parent instanceof AttributeValue.L list && index < list.values().size()
        ? list.values().get(index)
        : null;
  }

  /** Formats the path as DynamoDB's error messages do: {@code [a, b, [3]]}. */
  @Override
  public String toString() {
    return elements.toString();
  }
}
