package io.stillpoint.protocol.model;

import static java.util.Objects.requireNonNull;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.KeyAttribute;
import io.stillpoint.format.table.KeySchema;
import io.stillpoint.format.table.Projection;
import io.stillpoint.format.table.Throughput;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.validation.KeyValidation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Validates and decodes the key schemas, attribute definitions and indexes of a table request. */
final class IndexParameters {
  /**
   * Maximum number of NonKeyAttributes across all indexes of a table (Developer Guide, "Quotas").
   */
  private static final int MAX_NON_KEY_ATTRIBUTES = 100;

  /** Maximum number of attributes in a global index's partition key, and in its sort key. */
  private static final int MAX_KEY_ATTRIBUTES = 4;

  private static final Pattern NON_KEY_NAME = Pattern.compile("(?s).{1,255}");

  private IndexParameters() {}

  /** Decodes AttributeDefinitions in request order, or returns an empty map if they are absent. */
  static Map<String, AttributeValue.Type> definitions(Input input) {
    Map<String, AttributeValue.Type> definitions = new LinkedHashMap<>();
    for (Input definition : input.structList("AttributeDefinitions")) {
      AttributeValue.Type type =
          AttributeValue.Type.valueOf(definition.requiredText("AttributeType"));
      if (definitions.put(definition.text("AttributeName"), type) != null) {
        throw Input.invalid("Attribute Name is duplicated: " + definition.text("AttributeName"));
      }
    }
    return definitions;
  }

  /** Returns the attribute names of a KeySchema, in request order. */
  static List<String> keyNames(Input input) {
    return input.structList("KeySchema").stream()
        .map(element -> element.text("AttributeName"))
        .toList();
  }

  /** Checks that AttributeDefinitions covers every key attribute. */
  static void checkDefined(List<String> keys, Map<String, AttributeValue.Type> definitions) {
    if (!definitions.keySet().containsAll(keys)) {
      throw ServiceException.invalidParameter(
          "Some index key attributes are not defined in AttributeDefinitions. Keys: "
              + keys
              + ", AttributeDefinitions: "
              + definitions.keySet());
    }
  }

  /** Decodes a KeySchema: a HASH attribute, optionally followed by a different RANGE attribute. */
  static KeySchema keySchema(Input input, Map<String, AttributeValue.Type> definitions) {
    List<Input> elements = input.structList("KeySchema");
    List<String> names = keyNames(input);
    if (names.size() == 2 && names.get(0).equals(names.get(1))) {
      throw Input.invalid(
          "Both the Hash Key and the Range Key element in the KeySchema have the same name");
    }
    if (!elements.get(0).requiredText("KeyType").equals("HASH")) {
      throw Input.invalid("Invalid KeySchema: The first KeySchemaElement is not a HASH key type");
    }
    if (elements.size() == 2 && !elements.get(1).requiredText("KeyType").equals("RANGE")) {
      throw Input.invalid("Invalid KeySchema: The second KeySchemaElement is not a RANGE key type");
    }
    return new KeySchema(
        attribute(names.get(0), definitions),
        names.size() == 2 ? attribute(names.get(1), definitions) : null);
  }

  /**
   * Decodes a global index's KeySchema: up to four HASH attributes, then up to four RANGE
   * attributes.
   */
  static KeySchema globalKeySchema(Input input, Map<String, AttributeValue.Type> definitions) {
    List<String> types =
        input.structList("KeySchema").stream().map(element -> element.text("KeyType")).toList();
    int hashes = (int) types.stream().takeWhile("HASH"::equals).count();
    if (hashes == 0 || (hashes == 1 && types.size() <= 2)) {
      return keySchema(input, definitions);
    }
    if (!types.stream().skip(hashes).allMatch("RANGE"::equals)) {
      throw Input.invalid(
          "Invalid KeySchema: All HASH key attributes must precede RANGE key attributes in the"
              + " KeySchema");
    }
    if (Math.max(hashes, types.size() - hashes) > MAX_KEY_ATTRIBUTES) {
      throw Input.invalid(
          "Invalid KeySchema: The KeySchema exceeds the maximum allowed number of "
              + (hashes > MAX_KEY_ATTRIBUTES ? "HASH" : "RANGE")
              + " key attributes");
    }
    List<KeyAttribute> attributes =
        keyNames(input).stream().map(name -> attribute(name, definitions)).toList();
    KeyValidation.checkDistinct(
        attributes, "The KeySchema contains multiple key attributes with the same name");
    return new KeySchema(
        attributes.subList(0, hashes), attributes.subList(hashes, attributes.size()));
  }

  private static KeyAttribute attribute(String name, Map<String, AttributeValue.Type> definitions) {
    return new KeyAttribute(name, requireNonNull(definitions.get(name)));
  }

  /** Decodes an index's Projection. */
  static Projection projection(Input index) {
    Input projection = index.requiredStruct("Projection");
    String type = projection.text("ProjectionType");
    if (type == null) {
      throw ServiceException.invalidParameter("Unknown ProjectionType: null");
    }
    List<String> attributes = projection.textList("NonKeyAttributes");
    if (attributes != null && !type.equals("INCLUDE")) {
      throw ServiceException.invalidParameter(
          "ProjectionType is " + type + ", but NonKeyAttributes is specified");
    }
    if (attributes == null && type.equals("INCLUDE")) {
      throw ServiceException.invalidParameter(
          "ProjectionType is INCLUDE, but NonKeyAttributes is not specified");
    }
    return new Projection(
        Projection.Type.valueOf(type), Objects.requireNonNullElse(attributes, List.of()));
  }

  /** Checks that the names are distinct, and as long as the service model allows. */
  static void checkNonKeyAttributes(NewIndex index) {
    Parameters.checkNames("NonKeyAttributes", index.projection().nonKeyAttributes(), NON_KEY_NAME);
  }

  /** DynamoDB rejects this member in restores and imports, although its API Reference lists it. */
  static void rejectWarmThroughput(List<Input> globalIndexes, String operation) {
    if (globalIndexes.stream().anyMatch(index -> index.has("WarmThroughput"))) {
      throw ServiceException.invalidParameter(
          "WarmThroughput is not supported on Global Secondary Indexes via " + operation);
    }
  }

  /** Decodes an index whose key schema the caller has already validated. */
  static NewIndex index(Input input, IndexDefinition.Kind kind, KeySchema key) {
    Throughput throughput =
        kind == IndexDefinition.Kind.LOCAL ? Throughput.NONE : TableParameters.throughput(input);
    return new NewIndex(
        input.requiredText("IndexName"), kind, key, projection(input), throughput, null);
  }

  /** Checks that every attribute definition is used by the key of the table or of an index. */
  static void checkAllUsed(
      Map<String, AttributeValue.Type> definitions, KeySchema key, List<NewIndex> indexes) {
    List<String> used =
        Stream.concat(
                key.attributes().stream(),
                indexes.stream().flatMap(index -> index.attributes().stream()))
            .map(KeyAttribute::name)
            .distinct()
            .toList();
    if (!used.containsAll(definitions.keySet())) {
      throw ServiceException.invalidParameter(
          "Some AttributeDefinitions are not used. AttributeDefinitions: "
              + definitions.keySet()
              + ", keys used: "
              + used);
    }
  }

  /** Checks the limit on projected attributes. */
  static void checkProjected(List<NewIndex> indexes) {
    int projected =
        indexes.stream().mapToInt(index -> index.projection().nonKeyAttributes().size()).sum();
    if (projected > MAX_NON_KEY_ATTRIBUTES) {
      throw ServiceException.invalidParameter(
          "The number of NonKeyAttributes over all secondary indexes is "
              + projected
              + ", which exceeds the per-table limit of "
              + MAX_NON_KEY_ATTRIBUTES);
    }
  }
}
