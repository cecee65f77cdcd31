package io.stillpoint.transfer.definition;

import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.Shape;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Converts nodes to the JSON of a request. The API ignores members that it does not know, but here
 * each is either named as skipped, or refused as a likely typing error.
 */
record Requests(Consumer<String> notes) {
  static final String ONE_REGION = "Stillpoint has one region";

  /** What a description reports about capacity, beside its settings. */
  private static final Set<String> STATISTICS =
      Set.of("Status", "NumberOfDecreasesToday", "LastIncreaseDateTime", "LastDecreaseDateTime");

  Json.Obj convert(Node node, Shape.Struct shape) {
    Map<String, Json> members = new LinkedHashMap<>();
    node.members()
        .forEach((name, value) -> {
          // Generators write an empty list of indexes, which CreateTable rejects.
          if (!value.isPresent()
              || (value instanceof Node.Sequence && value.elements().isEmpty())) {
            return;
          }
          shape.members().stream()
              .filter(member -> member.name().equals(name))
              .findAny()
              .ifPresentOrElse(
                  member -> members.put(name, value(value, member.shape())),
                  () -> skip(name, value));
        });
    return new Json.Obj(members);
  }

  private Json value(Node node, Shape shape) {
    if (shape instanceof Shape.Struct struct) {
      return convert(node, struct);
    } else if (shape instanceof Shape.ListOf list) {
      return new Json.Arr(
          node.elements().stream().map(element -> value(element, list.element())).toList());
    }
    return switch ((Shape.Scalar) shape) {
      case BOOLEAN -> node.flag() ? Json.Bool.TRUE : Json.Bool.FALSE;
      case INTEGER, LONG, DATE -> new Json.Num(Long.toString(node.number()), true);
      case STRING, BLOB -> new Json.Str(node.text());
    };
  }

  private void skip(String name, Node value) {
    if (TableSchema.isDescriptive(name) || STATISTICS.contains(name)) {
      return;
    }
    String reason =
        switch (name) {
          case "Replicas",
              "GlobalTableVersion",
              "GlobalTableWitnesses",
              "GlobalTableSourceArn",
              "GlobalTableSettingsReplicationMode",
              "MultiRegionConsistency",
              "TableType",
              "DisassociationProtectionEnabled",
              "ReplicaStreamSpecification" ->
              ONE_REGION;
          case "ContributorInsightsSpecification",
              "KinesisStreamSpecification",
              "ArchivalSummary" ->
              "Stillpoint does not have this feature";
          case "ImportSourceSpecification" -> "a seed takes items only from its own files";
          default ->
              throw new DefinitionException(
                  value.place(),
                  "the property '" + name + "' is unknown here. Correct or remove it");
        };
    notes.accept(value.place().skipped(name, reason));
  }
}
