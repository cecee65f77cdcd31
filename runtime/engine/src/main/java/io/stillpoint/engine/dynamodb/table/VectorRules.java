package io.stillpoint.engine.dynamodb.table;

import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.KeyAttribute;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.format.table.VectorSchema;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.JsonWriter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Validates and describes a table's vector indexes (Developer Guide, "Vector search"). */
final class VectorRules {
  private static final int MAX_INDEXES = 5;

  private VectorRules() {}

  /**
   * Checks a new or updated definition.
   *
   * @throws ServiceException if it has too many vector indexes, or they conflict with the rest of
   *     it
   */
  static void check(TableDefinition table) {
    List<VectorSchema> vectors =
        table.maintainedIndexes().stream()
            .map(IndexDefinition::vector)
            .filter(Objects::nonNull)
            .toList();
    if (!vectors.isEmpty() && !table.billingMode().equals(TableDefinition.PAY_PER_REQUEST)) {
      throw ServiceException.invalidParameter(
          "Vector indexes are only supported for PAY_PER_REQUEST tables");
    }
    if (vectors.size() > MAX_INDEXES && table.status() != TableStatus.CREATING) {
      throw new ServiceException(
          ErrorType.LIMIT_EXCEEDED,
          "Subscriber limit exceeded: Number of vector secondary indexes exceeds per-table limit of "
              + MAX_INDEXES);
    } else if (vectors.size() > MAX_INDEXES) {
      throw ServiceException.invalidParameter(
          "VectorIndex count exceeds the per-table limit of " + MAX_INDEXES);
    }
    requireConsistentAttributes(table, vectors);
  }

  /** No item could have an attribute that two definitions disagree about. */
  private static void requireConsistentAttributes(
      TableDefinition table, List<VectorSchema> vectors) {
    Map<String, KeyAttribute> scalars = new HashMap<>();
    Stream.concat(
            table.key().attributes().stream(),
            table.maintainedIndexes().stream().flatMap(index -> index.attributes().stream()))
        .forEach(attribute -> scalars.put(attribute.name(), attribute));
    Map<String, Integer> dimensions = new HashMap<>();
    for (VectorSchema vector : vectors) {
      KeyAttribute scalar = scalars.get(vector.attribute());
      if (scalar != null) {
        throw conflict(
            vector,
            "It cannot be both a scalar of type %s and a vector of %s dimensions"
                .formatted(scalar.type(), vector.dimensions()));
      }
      Integer other = dimensions.put(vector.attribute(), vector.dimensions());
      if (other != null && other != vector.dimensions()) {
        throw conflict(
            vector, "All VectorIndexes on the same vector attribute must use the same dimensions.");
      }
    }
  }

  private static ServiceException conflict(VectorSchema vector, String reason) {
    return ServiceException.invalidParameter(
        "Conflicting attribute definition for '" + vector.attribute() + "'. " + reason);
  }

  /** Writes the members that only the description of a vector index has. */
  static void describe(JsonWriter out, IndexDefinition index, VectorSchema vector) {
    out.name("VectorAttribute").object().member("AttributeName", vector.attribute()).endObject();
    out.member("Dimensions", vector.dimensions())
        .member("DistanceFunction", vector.distance().name());
    if (!vector.searchSchema().isEmpty()) {
      out.name("SearchSchema").array();
      for (KeyAttribute attribute : vector.searchSchema()) {
        String type = index.key().contains(attribute.name()) ? "HASH" : "INLINE_FILTER";
        out.object().member("AttributeName", attribute.name());
        out.member("SearchSchemaElementType", type).endObject();
      }
      out.endArray();
    }
  }
}
