package io.stillpoint.protocol.model;

import static io.stillpoint.protocol.validation.Constraint.atLeast;
import static io.stillpoint.protocol.validation.Constraint.minLength;
import static io.stillpoint.protocol.validation.Constraint.oneOf;
import static io.stillpoint.protocol.validation.Constraint.present;
import static io.stillpoint.protocol.validation.Shape.member;
import static io.stillpoint.protocol.validation.Shape.string;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.KeyAttribute;
import io.stillpoint.format.table.KeySchema;
import io.stillpoint.format.table.Projection;
import io.stillpoint.format.table.Throughput;
import io.stillpoint.format.table.VectorSchema;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.validation.KeyValidation;
import io.stillpoint.protocol.validation.Shape;
import java.util.List;
import java.util.Map;

/** Declares, validates and decodes the vector indexes of a request (API Reference, VectorIndex). */
final class VectorParameters {
  private static final int MAX_INLINE_FILTERS = 18;

  /** Reported of DynamoDB, where other indexes can have 20. */
  private static final int MAX_PROJECTED_ATTRIBUTES = 19;

  private static final Shape SEARCH_SCHEMA =
      Shape.list(
          Shape.element(
              "SearchSchemaElement",
              TableShapes.ATTRIBUTE_NAME,
              string("SearchSchemaElementType", present(), oneOf("HASH", "INLINE_FILTER"))));

  private static final List<Shape.Member> INDEX =
      List.of(
          TableShapes.INDEX_NAME,
          member(
              "VectorAttribute",
              Shape.struct("VectorAttributeDefinition", TableShapes.ATTRIBUTE_NAME),
              present()),
          member("SearchSchema", SEARCH_SCHEMA, minLength(1)),
          TableShapes.PROJECTION,
          member("Dimensions", Shape.Scalar.LONG, present(), atLeast(1)),
          string("DistanceFunction", present(), oneOf("DOT_PRODUCT", "COSINE", "EUCLIDEAN")));

  static final Shape.Member INDEXES =
      member("VectorIndexes", Shape.list(new Shape.Struct("VectorIndex", true, INDEX)));

  static final Shape.Member UPDATES =
      member(
          "VectorIndexUpdates",
          Shape.list(
              Shape.element(
                  "VectorIndexUpdate",
                  member("Create", new Shape.Struct("CreateVectorIndexAction", false, INDEX)),
                  member(
                      "Delete", Shape.struct("DeleteVectorIndexAction", TableShapes.INDEX_NAME)))));

  private VectorParameters() {}

  /** Decodes one index. The engine checks the rules that involve the rest of the table. */
  static NewIndex index(Input index, Map<String, AttributeValue.Type> definitions) {
    int dimensions = index.clampedInt("Dimensions", 0);
    if (dimensions > VectorSchema.MAX_DIMENSIONS) {
      throw ServiceException.invalidParameter(
          "Number of dimensions must be between 1 and %s inclusive."
              .formatted(VectorSchema.MAX_DIMENSIONS));
    }
    List<Input> elements = index.structList("SearchSchema");
    List<KeyAttribute> schema =
        elements.stream().map(element -> attribute(element, definitions)).toList();
    List<KeyAttribute> hash =
        elements.stream()
            .filter(element -> "HASH".equals(element.text("SearchSchemaElementType")))
            .map(element -> attribute(element, definitions))
            .toList();
    if (hash.size() > 1 || schema.size() - hash.size() > MAX_INLINE_FILTERS) {
      throw ServiceException.invalidParameter(
          "A SearchSchema can have at most 1 HASH and "
              + MAX_INLINE_FILTERS
              + " INLINE_FILTER elements");
    }
    KeyValidation.checkDistinct(schema, "Two elements in the SearchSchema have the same name");
    Projection projection = IndexParameters.projection(index);
    if (projection.nonKeyAttributes().size() > MAX_PROJECTED_ATTRIBUTES) {
      throw ServiceException.invalidParameter(
          "A vector index can have at most " + MAX_PROJECTED_ATTRIBUTES + " NonKeyAttributes");
    }
    return new NewIndex(
        index.requiredText("IndexName"),
        IndexDefinition.Kind.VECTOR,
        new KeySchema(hash, List.of()),
        projection,
        Throughput.NONE,
        new VectorSchema(
            index.requiredStruct("VectorAttribute").requiredText("AttributeName"),
            dimensions,
            index.requiredEnumValue("DistanceFunction", VectorSchema.Distance.class),
            schema));
  }

  private static KeyAttribute attribute(
      Input element, Map<String, AttributeValue.Type> definitions) {
    String name = element.requiredText("AttributeName");
    AttributeValue.Type type = definitions.get(name);
    if (type == null) {
      throw ServiceException.invalidParameter(
          "One element in SearchSchema is not defined in attribute definitions");
    }
    return new KeyAttribute(name, type);
  }

  /** Decodes one element of VectorIndexUpdates. */
  static UpdateTable.IndexUpdate update(
      Input update, Map<String, AttributeValue.Type> definitions) {
    if (update.has("Create") == update.has("Delete")) {
      throw ServiceException.invalidParameter(
          update.has("Create")
              ? "Only one vector index action is allowed per VectorIndexUpdate object"
              : "One of VectorIndexUpdate.Create, VectorIndexUpdate.Delete must not be null");
    }
    return update.has("Create")
        ? new UpdateTable.Create(index(update.requiredStruct("Create"), definitions))
        : new UpdateTable.Delete(
            update.requiredStruct("Delete").requiredText("IndexName"), IndexDefinition.Kind.VECTOR);
  }
}
