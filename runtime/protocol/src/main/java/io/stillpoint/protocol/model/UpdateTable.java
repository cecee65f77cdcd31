package io.stillpoint.protocol.model;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.KeySchema;
import io.stillpoint.format.table.Throughput;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.Shape;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A validated UpdateTable request. A null or unset component leaves that setting unchanged. */
public record UpdateTable(
    TableRef table,
    @Nullable BillingMode billingMode,
    Throughput throughput,
    @Nullable TableClass tableClass,
    @Nullable SseSpecification encryption,
    @Nullable Boolean deletionProtection,
    List<IndexUpdate> indexUpdates,
    @Nullable StreamSpecification stream,
    Json.Obj body)
    implements TableChange {

  /** An action on one global index or vector index. */
  public sealed interface IndexUpdate {
    String indexName();
  }

  /** Creates an index. A request can create or delete at most one index. */
  public record Create(NewIndex index) implements IndexUpdate {
    @Override
    public String indexName() {
      return index.name();
    }
  }

  /** Changes an index's capacity settings. Unset values stay unchanged. */
  public record Change(String indexName, Throughput throughput) implements IndexUpdate {}

  /** Deletes an index, which must be of the given kind. */
  public record Delete(String indexName, IndexDefinition.Kind kind) implements IndexUpdate {}

  public UpdateTable {
    indexUpdates = List.copyOf(indexUpdates);
  }

  private static final Shape.Struct SHAPE =
      Shape.struct(
          "UpdateTableInput",
          TableShapes.TABLE_NAME,
          TableShapes.THROUGHPUT,
          TableShapes.BILLING_MODE,
          TableShapes.INDEX_UPDATES,
          VectorParameters.UPDATES,
          TableShapes.NEW_ATTRIBUTE_DEFINITIONS,
          TableShapes.STREAM,
          TableShapes.ENCRYPTION,
          TableShapes.TABLE_CLASS,
          TableShapes.DELETION_PROTECTION,
          TableShapes.ON_DEMAND,
          TableShapes.WARM);

  /**
   * Validates and decodes a request body.
   *
   * @throws io.stillpoint.protocol.error.ServiceException with DynamoDB's error if the body is
   *     invalid
   */
  public static UpdateTable from(Json.Obj request) {
    Parameters.rejectIfPresent(
        new Input(request),
        "ReplicaUpdates",
        "MultiRegionConsistency",
        "GlobalTableWitnessUpdates",
        "GlobalTableSettingsReplicationMode",
        "DisassociationProtectionEnabled");
    Input input = TableParameters.validate(request, SHAPE);
    TableClass tableClass = TableClass.from(input);
    List<Input> updates = input.structList("GlobalSecondaryIndexUpdates");

    requireAnyChange(input, updates);
    if (updates.isEmpty() && input.has("GlobalSecondaryIndexUpdates")) {
      throw ServiceException.invalidParameter("List of GlobalSecondaryIndexUpdates is empty");
    }
    BillingMode billing = input.enumValue("BillingMode", BillingMode.class);
    Throughput throughput = TableParameters.throughput(input);
    if (input.has("OnDemandThroughput") && !throughput.onDemand().isSet()) {
      throw ServiceException.invalidParameter(
          "At least one of MaxReadRequestUnits and MaxWriteRequestUnits must be specified");
    }
    if (input.has("WarmThroughput") && !throughput.warm().isSet()) {
      throw ServiceException.invalidParameter(
          "WarmThroughput must have at least one of ReadUnitsPerSecond or WriteUnitsPerSecond specified");
    }
    if (billing == BillingMode.PROVISIONED && !throughput.provisioned().isSet()) {
      throw ServiceException.invalidParameter(
          "ProvisionedThroughput must be specified when BillingMode is PROVISIONED");
    }
    if (billing == BillingMode.PAY_PER_REQUEST && throughput.provisioned().isSet()) {
      throw ServiceException.invalidParameter(
          "Neither ReadCapacityUnits nor WriteCapacityUnits can be specified when BillingMode"
              + " is PAY_PER_REQUEST");
    }
    Map<String, AttributeValue.Type> definitions = IndexParameters.definitions(input);
    return new UpdateTable(
        input.table("TableName"),
        billing,
        throughput,
        tableClass,
        SseSpecification.from(input.struct("SSESpecification")),
        input.has("DeletionProtectionEnabled")
            ? input.bool("DeletionProtectionEnabled", false)
            : null,
        indexUpdates(updates, input.structList("VectorIndexUpdates"), definitions),
        StreamSpecification.from(input, false),
        request);
  }

  @Override
  public String operation() {
    return "UpdateTable";
  }

  /**
   * Returns whether the request changes only deletion protection or the table's on-demand maximums.
   * DynamoDB applies those without the status UPDATING.
   */
  public boolean isImmediate() {
    return Stream.of(billingMode, tableClass, encryption, stream).allMatch(Objects::isNull)
        && indexUpdates.isEmpty()
        && !throughput.provisioned().isSet()
        && !throughput.warm().isSet();
  }

  private static void requireAnyChange(Input input, List<Input> indexUpdates) {
    boolean changesTable =
        Stream.of(
                "ProvisionedThroughput",
                "BillingMode",
                "StreamSpecification",
                "SSESpecification",
                "TableClass",
                "DeletionProtectionEnabled",
                "OnDemandThroughput",
                "WarmThroughput")
            .anyMatch(input::has);
    if (!changesTable
        && indexUpdates.isEmpty()
        && input.structList("VectorIndexUpdates").isEmpty()) {
      throw Input.invalid(
          "At least one of ProvisionedThroughput, BillingMode, UpdateStreamEnabled,"
              + " GlobalSecondaryIndexUpdates or SSESpecification or ReplicaUpdates is required");
    }
  }

  private static List<IndexUpdate> indexUpdates(
      List<Input> updates,
      List<Input> vectorUpdates,
      Map<String, AttributeValue.Type> definitions) {
    Set<String> names = new HashSet<>();
    List<IndexUpdate> all = new ArrayList<>();
    vectorUpdates.forEach(update -> all.add(VectorParameters.update(update, definitions)));
    int createsAndDeletes = all.size();
    for (Input update : updates) {
      List<String> given = Stream.of("Update", "Create", "Delete").filter(update::has).toList();
      if (given.isEmpty()) {
        throw ServiceException.invalidParameter(
            "One of GlobalSecondaryIndexUpdate.Update, GlobalSecondaryIndexUpdate.Create,"
                + " GlobalSecondaryIndexUpdate.Delete must not be null");
      }
      for (String each : given) {
        String index = update.requiredStruct(each).requiredText("IndexName");
        if (!names.add(index)) {
          throw ServiceException.invalidParameter(
              "Only one global secondary index update per index is allowed simultaneously. Index: "
                  + index);
        }
      }
      if (given.size() > 1) {
        throw ServiceException.invalidParameter(
            "Only one global secondary index action is allowed per GlobalSecondaryIndexUpdate object");
      }
      Input action = update.requiredStruct(given.get(0));
      String name = action.requiredText("IndexName");
      switch (given.get(0)) {
        case "Update" -> all.add(new Change(name, TableParameters.throughput(action)));
        case "Create" -> {
          createsAndDeletes++;
          IndexParameters.checkDefined(IndexParameters.keyNames(action), definitions);
          KeySchema key = IndexParameters.globalKeySchema(action, definitions);
          all.add(new Create(IndexParameters.index(action, IndexDefinition.Kind.GLOBAL, key)));
        }
        default -> {
          createsAndDeletes++;
          all.add(new Delete(name, IndexDefinition.Kind.GLOBAL));
        }
      }
    }
    for (IndexUpdate update : all) {
      if (update instanceof Create create) {
        IndexParameters.checkNonKeyAttributes(create.index());
      }
    }
    if (createsAndDeletes > 1) {
      throw new ServiceException(
          ErrorType.LIMIT_EXCEEDED,
          "Subscriber limit exceeded: Only 1 online index can be created or deleted simultaneously"
              + " per table");
    }
    return all;
  }
}
