package io.stillpoint.protocol.model;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.KeySchema;
import io.stillpoint.format.table.Throughput;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.Shape;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A validated CreateTable request.
 *
 * @param throughput the requested capacity settings; an on-demand maximum of -1 means no limit
 * @param tableClass null if absent
 * @param encryption null if absent
 * @param tags by key; not yet checked against the limits per table
 * @param indexes the local, the global and then the vector indexes, each in request order
 * @param stream null if the request has no StreamSpecification
 * @param policy the ResourcePolicy, which is not parsed yet; null if absent
 */
public record CreateTable(
    TableRef table,
    KeySchema key,
    BillingMode billingMode,
    Throughput throughput,
    @Nullable TableClass tableClass,
    @Nullable SseSpecification encryption,
    Map<String, String> tags,
    boolean deletionProtection,
    List<NewIndex> indexes,
    @Nullable StreamSpecification stream,
    @Nullable String policy) {
  private static final int MAX_LOCAL_INDEXES = 5;
  private static final int MAX_GLOBAL_INDEXES = 20;

  public CreateTable {
    indexes = List.copyOf(indexes);
  }

  public static final Shape.Struct SHAPE =
      Shape.struct(
          "CreateTableInput",
          TableShapes.ATTRIBUTE_DEFINITIONS,
          TableShapes.TABLE_NAME,
          TableShapes.BILLING_MODE,
          TableShapes.THROUGHPUT,
          TableShapes.KEY_SCHEMA,
          TableShapes.GLOBAL_INDEXES,
          TableShapes.LOCAL_INDEXES,
          VectorParameters.INDEXES,
          TableShapes.STREAM,
          TableShapes.ENCRYPTION,
          TableShapes.TABLE_CLASS,
          TableShapes.DELETION_PROTECTION,
          TableShapes.ON_DEMAND,
          TableShapes.WARM,
          Shape.member("Tags", TagChange.TAGS),
          Shape.string("ResourcePolicy"));

  /**
   * Validates and decodes a request body.
   *
   * @throws io.stillpoint.protocol.error.ServiceException with DynamoDB's error if the body is
   *     invalid
   */
  public static CreateTable from(Json.Obj request) {
    CreateTable table = fromStored(request);
    table.indexes.forEach(IndexParameters::checkNonKeyAttributes);
    return table;
  }

  /** Like {@link #from}, but accepts any NonKeyAttributes, so that every backup can be restored. */
  static CreateTable fromStored(Json.Obj request) {
    rejectUnsupported(new Input(request));
    Input input = TableParameters.validate(request, SHAPE);
    TableClass tableClass = TableClass.from(input);
    Map<String, String> tags = TagChange.tags(input);
    BillingMode billing =
        input.enumValue("BillingMode", BillingMode.class, BillingMode.PROVISIONED);
    Throughput throughput = throughput(input, billing);
    Map<String, AttributeValue.Type> definitions = IndexParameters.definitions(input);
    KeySchema key = key(input, definitions);
    Set<String> names = new HashSet<>();
    List<NewIndex> indexes = new ArrayList<>();
    if (input.has("LocalSecondaryIndexes")) {
      indexes.addAll(localIndexes(input, key, definitions, names));
    }
    if (input.has("GlobalSecondaryIndexes")) {
      indexes.addAll(globalIndexes(input, billing, definitions, names));
    }
    for (Input index : input.structList("VectorIndexes")) {
      indexes.add(VectorParameters.index(index, definitions));
      requireUniqueName(index, names);
    }
    IndexParameters.checkAllUsed(definitions, key, indexes);
    IndexParameters.checkProjected(indexes);
    return new CreateTable(
        input.table("TableName"),
        key,
        billing,
        throughput,
        tableClass,
        SseSpecification.from(input.struct("SSESpecification")),
        tags,
        input.bool("DeletionProtectionEnabled", false),
        indexes,
        StreamSpecification.from(input, true),
        PolicyRequest.document(input, "ResourcePolicy"));
  }

  private static void rejectUnsupported(Input input) {

    Parameters.rejectIfPresent(input, "GlobalTableSourceArn", "GlobalTableSettingsReplicationMode");
  }

  private static Throughput throughput(Input input, BillingMode billing) {
    Throughput throughput = TableParameters.throughput(input);
    if (billing == BillingMode.PAY_PER_REQUEST) {
      if (throughput.provisioned().isSet()) {
        throw ServiceException.invalidParameter(
            "Neither ReadCapacityUnits nor WriteCapacityUnits can be specified when"
                + " BillingMode is PAY_PER_REQUEST");
      }
      return throughput;
    }
    if (!throughput.provisioned().isSet()) {
      throw ServiceException.invalidParameter(
          "ReadCapacityUnits and WriteCapacityUnits must both be specified when BillingMode"
              + " is PROVISIONED");
    }
    return throughput;
  }

  private static KeySchema key(Input input, Map<String, AttributeValue.Type> definitions) {
    List<String> names = IndexParameters.keyNames(input);
    if (names.size() > definitions.size()) {
      throw Input.invalid("Invalid KeySchema: Some index key attribute have no definition");
    }
    IndexParameters.checkDefined(names, definitions);
    KeySchema key = IndexParameters.keySchema(input, definitions);
    if (!input.has("LocalSecondaryIndexes")
        && !input.has("GlobalSecondaryIndexes")
        && !input.has("VectorIndexes")
        && names.size() != definitions.size()) {
      throw ServiceException.invalidParameter(
          "Number of attributes in KeySchema does not exactly match number of attributes"
              + " defined in AttributeDefinitions");
    }
    return key;
  }

  private static List<NewIndex> localIndexes(
      Input input, KeySchema key, Map<String, AttributeValue.Type> definitions, Set<String> names) {
    List<Input> inputs = input.structList("LocalSecondaryIndexes");
    if (inputs.isEmpty()) {
      throw ServiceException.invalidParameter("List of LocalSecondaryIndexes is empty");
    }
    if (!key.hasRange()) {
      throw ServiceException.invalidParameter(
          "Table KeySchema does not have a range key, which is required when specifying a"
              + " LocalSecondaryIndex");
    }
    List<NewIndex> indexes = new ArrayList<>();
    for (Input index : inputs) {
      IndexParameters.checkDefined(IndexParameters.keyNames(index), definitions);
      KeySchema indexKey = IndexParameters.keySchema(index, definitions);
      if (!indexKey.hasRange()) {
        throw ServiceException.invalidParameter(
            "Index KeySchema does not have a range key for index: " + index.text("IndexName"));
      }
      if (!indexKey.hash().name().equals(key.hash().name())) {
        throw ServiceException.invalidParameter(
            "Index KeySchema does not have the same leading hash key as table KeySchema for"
                + " index: "
                + index.text("IndexName")
                + ". index hash key: "
                + indexKey.hash().name()
                + ", table hash key: "
                + key.hash().name());
      }
      indexes.add(IndexParameters.index(index, IndexDefinition.Kind.LOCAL, indexKey));
      requireUniqueName(index, names);
    }
    if (indexes.size() > MAX_LOCAL_INDEXES) {
      throw ServiceException.invalidParameter(
          "Number of LocalSecondaryIndexes exceeds per-table limit of " + MAX_LOCAL_INDEXES);
    }
    return indexes;
  }

  private static List<NewIndex> globalIndexes(
      Input input,
      BillingMode billing,
      Map<String, AttributeValue.Type> definitions,
      Set<String> names) {
    List<Input> inputs = input.structList("GlobalSecondaryIndexes");
    if (inputs.isEmpty()) {
      throw ServiceException.invalidParameter("List of GlobalSecondaryIndexes is empty");
    }
    List<NewIndex> indexes = new ArrayList<>();
    for (Input index : inputs) {
      IndexParameters.checkDefined(IndexParameters.keyNames(index), definitions);
      KeySchema indexKey = IndexParameters.globalKeySchema(index, definitions);
      indexes.add(IndexParameters.index(index, IndexDefinition.Kind.GLOBAL, indexKey));
      if (billing == BillingMode.PAY_PER_REQUEST && index.has("ProvisionedThroughput")) {
        throw ServiceException.invalidParameter(
            "ProvisionedThroughput should not be specified for index: "
                + index.text("IndexName")
                + " when BillingMode is PAY_PER_REQUEST");
      }
      if (billing == BillingMode.PROVISIONED && !index.has("ProvisionedThroughput")) {
        throw ServiceException.invalidParameter(
            "ProvisionedThroughput is not specified for index: " + index.text("IndexName"));
      }
      requireUniqueName(index, names);
    }
    if (indexes.size() > MAX_GLOBAL_INDEXES) {
      throw ServiceException.invalidParameter(
          "GlobalSecondaryIndex count exceeds the per-table limit of " + MAX_GLOBAL_INDEXES);
    }
    return indexes;
  }

  private static void requireUniqueName(Input index, Set<String> names) {
    if (!names.add(index.text("IndexName"))) {
      throw ServiceException.invalidParameter("Duplicate index name: " + index.text("IndexName"));
    }
  }
}
