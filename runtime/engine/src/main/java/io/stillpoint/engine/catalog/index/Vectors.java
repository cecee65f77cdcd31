package io.stillpoint.engine.catalog.index;

import static java.util.Objects.requireNonNull;

import io.stillpoint.format.entry.VectorEntry;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.ItemSize;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.KeyAttribute;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.VectorSchema;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.model.StoredItem;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Validates the attributes that a vector index reads from an item. As with {@link IndexKeys}, a
 * write of an invalid vector is rejected, and an existing item with one stays out of a new index.
 * The messages are DynamoDB's, including their punctuation.
 */
public final class Vectors {
  private static final String INVALID = "One or more parameter values were invalid. ";

  private Vectors() {}

  /** Returns whether an item has a vector that an index can hold. */
  public static boolean hasVector(VectorSchema schema, Map<String, AttributeValue> item) {
    AttributeValue value = item.get(schema.attribute());
    return value != null && problem(schema, value) == null;
  }

  /** Returns an item's size, in which a vector of an index counts four bytes per dimension. */
  public static long billedSize(TableDefinition table, StoredItem item) {
    long size = item.size();
    List<String> counted = new ArrayList<>();
    for (IndexDefinition index : table.maintainedIndexes()) {
      VectorSchema vector = index.vector();
      if (vector == null || counted.contains(vector.attribute())) {
        continue;
      }
      Map<String, AttributeValue> attributes = item.attributes(Set.of(vector.attribute()));
      if (hasVector(vector, attributes)) {
        counted.add(vector.attribute());
        size +=
            (long) Float.BYTES * vector.dimensions()
                - ItemSize.of(requireNonNull(attributes.get(vector.attribute())));
      }
    }
    return size;
  }

  /** Validates the attributes named in {@code updated}, or all of them if it is null. */
  static void check(
      String index,
      VectorSchema schema,
      Map<String, AttributeValue> item,
      @Nullable Set<String> updated) {
    AttributeValue vector = written(schema.attribute(), item, updated);
    String problem = vector == null ? null : problem(schema, vector);
    for (KeyAttribute attribute : schema.searchSchema()) {
      AttributeValue value = written(attribute.name(), item, updated);
      if (problem == null && value != null && value.type() != attribute.type()) {
        problem =
            "Attribute '%s' type mismatch. Expected: %s, Actual: %s."
                .formatted(attribute.name(), attribute.type(), value.type());
      }
    }
    if (problem != null) {
      throw ServiceException.validation(INVALID + problem + " IndexName: " + index);
    }
  }

  private static @Nullable AttributeValue written(
      String name, Map<String, AttributeValue> item, @Nullable Set<String> updated) {
    return updated == null || updated.contains(name) ? item.get(name) : null;
  }

  /** Returns why a value is not a valid vector, or null if it is one. */
  private static @Nullable String problem(VectorSchema schema, AttributeValue value) {
    String parameter = " for parameter " + schema.attribute();
    if (!(value instanceof AttributeValue.L list)) {
      return "Invalid type" + parameter + ", Expected: 32-bit floating point number list";
    }
    int size = list.values().size();
    if (size != schema.dimensions()) {
      return "Invalid size%s, Expected: %s, Actual: %s"
          .formatted(parameter, schema.dimensions(), size);
    }
    for (int i = 0; i < size; i++) {
      if (!VectorEntry.isElement(list.values().get(i))) {
        return elementProblem(parameter + "[" + i + "]", list.values().get(i));
      }
    }
    return null;
  }

  private static String elementProblem(String parameter, AttributeValue element) {
    return element instanceof AttributeValue.N n
        ? "Invalid value%s, Value: %s is outside valid range [-3.4028235E38, 3.4028235E38]."
            .formatted(parameter, n.value())
        : "Invalid type%s, Expected: 32-bit floating point number, Actual: %s."
            .formatted(parameter, element.type());
  }
}
