package io.stillpoint.protocol.model;

import static io.stillpoint.protocol.validation.Shape.string;

import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.Shape;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The TargetTableName and the overrides of either restore operation.
 *
 * @param overrides by the name of the corresponding CreateTable member
 */
public record RestoreTarget(TableRef table, Map<String, Json> overrides) {
  private static final Map<String, Shape.Member> OVERRIDES =
      new TreeMap<>(
          Map.of(
              "BillingModeOverride",
              TableShapes.BILLING_MODE,
              "GlobalSecondaryIndexOverride",
              TableShapes.GLOBAL_INDEXES,
              "LocalSecondaryIndexOverride",
              TableShapes.LOCAL_INDEXES,
              "VectorIndexOverride",
              VectorParameters.INDEXES,
              "ProvisionedThroughputOverride",
              TableShapes.THROUGHPUT,
              "OnDemandThroughputOverride",
              TableShapes.ON_DEMAND,
              "SSESpecificationOverride",
              TableShapes.ENCRYPTION));

  /** Validates a name, and returns a target without overrides. */
  public static RestoreTarget named(String table) {
    return decode(new Json.Obj(Map.of("TargetTableName", new Json.Str(table))));
  }

  /** Validates and decodes these members of an operation's request, and ignores the others. */
  public static RestoreTarget from(Json.Obj request, String operation) {
    RestoreTarget target = decode(request);
    IndexParameters.rejectWarmThroughput(
        new Input(request).structList("GlobalSecondaryIndexOverride"), operation);
    return target;
  }

  private static RestoreTarget decode(Json.Obj request) {

    List<Shape.Member> members =
        new ArrayList<>(List.of(string("BackupArn"), Shapes.name("TargetTableName")));
    Map<String, Json> overrides = new HashMap<>();
    OVERRIDES.forEach((name, member) -> {
      members.add(member.named(name));
      if (request.get(name) != null) {
        overrides.put(member.name(), request.get(name));
      }
    });
    return new RestoreTarget(
        Input.validate(request, new Shape.Struct("RestoreTableInput", false, members))
            .table("TargetTableName"),
        overrides);
  }

  /**
   * Returns the request that creates the restored table.
   *
   * @param source the CreateTable members that would create the source table
   */
  public CreateTable toCreateTable(Json.Obj source) {
    Map<String, Json> members = new HashMap<>(source.members());
    members.put("TableName", new Json.Str(table.name()));
    Set<String> obsolete = new HashSet<>();
    // The source's mode counts too: an on-demand table reports zeros, which are no capacity.
    if (isOnDemand(source.get("BillingMode"))) {
      obsolete.add("ProvisionedThroughput");
    }
    obsolete.add(
        isOnDemand(overrides.getOrDefault("BillingMode", source.get("BillingMode")))
            ? "ProvisionedThroughput"
            : "OnDemandThroughput");
    members.keySet().removeAll(obsolete);
    members.put(
        "GlobalSecondaryIndexes",
        new Json.Arr(
            new Input(source)
                .structList("GlobalSecondaryIndexes").stream()
                    .map(index -> without(index.object(), obsolete))
                    .toList()));
    members.putAll(overrides);
    members.values().removeIf(value -> value instanceof Json.Arr list && list.elements().isEmpty());

    Input merged = new Input(new Json.Obj(Map.copyOf(members)));
    Set<String> keys = new HashSet<>(IndexParameters.keyNames(merged));
    Stream.of("GlobalSecondaryIndexes", "LocalSecondaryIndexes")
        .flatMap(kind -> merged.structList(kind).stream())
        .forEach(index -> keys.addAll(IndexParameters.keyNames(index)));
    merged.structList("VectorIndexes").stream()
        .flatMap(index -> index.structList("SearchSchema").stream())
        .forEach(element -> keys.add(element.requiredText("AttributeName")));
    members.put(
        "AttributeDefinitions",
        new Json.Arr(
            merged.structList("AttributeDefinitions").stream()
                .filter(attribute -> keys.contains(attribute.text("AttributeName")))
                .<Json>map(Input::object)
                .toList()));
    CreateTable restored = CreateTable.fromStored(new Json.Obj(members));
    restored.indexes().stream()
        .filter(index -> overrides.containsKey(memberOf(index)))
        .forEach(IndexParameters::checkNonKeyAttributes);
    return restored;
  }

  private static String memberOf(NewIndex index) {
    return switch (index.kind()) {
      case LOCAL -> "LocalSecondaryIndexes";
      case GLOBAL -> "GlobalSecondaryIndexes";
      case VECTOR -> "VectorIndexes";
    };
  }

  private static boolean isOnDemand(@Nullable Json billingMode) {
    return new Json.Str(TableDefinition.PAY_PER_REQUEST).equals(billingMode);
  }

  private static Json without(Json.Obj object, Set<String> names) {
    Map<String, Json> members = new HashMap<>(object.members());
    members.keySet().removeAll(names);
    return new Json.Obj(members);
  }
}
