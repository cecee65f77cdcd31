package io.stillpoint.transfer.definition;

import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.json.JsonWriter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Converts a template's {@code ResourcePolicy} to the text that CreateTable takes. See the
 * CloudFormation Template Reference, "AWS::DynamoDB::Table ResourcePolicy".
 */
record PolicyDocument(Consumer<String> notes) {
  /** Returns an absent node if no statement remains. */
  Node toText(Node property) {
    Node document = property instanceof Node.Text ? property : property.require("PolicyDocument");
    if (document instanceof Node.Text) {
      return document;
    }
    Node given = document.require("Statement");
    Node statements =
        given instanceof Node.Sequence ? given.map(this::statement) : statement(given);
    if (!(statements instanceof Node.Mapping) && statements.elements().isEmpty()) {
      return new Node.Absent(property.place());
    }
    JsonWriter out =
        new JsonWriter().object().members(membersOf(document.with("Statement", statements)));
    return new Node.Text(property.place(), out.endObject().toBytes().utf8());
  }

  /**
   * Skips an Allow that needs a value of the deployed stack, such as a role's ARN. The policy then
   * only grants less. In a Deny, such a value is an error.
   */
  private Node statement(Node statement) {
    Optional<Node.Unresolved> unknown = unresolvedIn(statement).findFirst();
    if (unknown.isEmpty() || !statement.get("Effect").is("Allow")) {
      return statement;
    }
    notes.accept(
        statement.place().skipped("an Allow of the ResourcePolicy", unknown.get().reason()));
    return new Node.Absent(statement.place());
  }

  private static Stream<Node.Unresolved> unresolvedIn(Node node) {
    return switch (node) {
      case Node.Unresolved unresolved -> Stream.of(unresolved);
      case Node.Mapping map ->
          map.members().values().stream().flatMap(PolicyDocument::unresolvedIn);
      case Node.Sequence list -> list.elements().stream().flatMap(PolicyDocument::unresolvedIn);
      case Node.Text _, Node.Absent _ -> Stream.empty();
    };
  }

  private static Map<String, Json> membersOf(Node map) {
    Map<String, Json> members = new LinkedHashMap<>();
    map.members().forEach((name, value) -> members.put(name, toJson(value)));
    return members;
  }

  private static Json toJson(Node node) {
    return switch (node) {
      case Node.Mapping map -> new Json.Obj(membersOf(map));
      case Node.Sequence list ->
          new Json.Arr(list.elements().stream().map(PolicyDocument::toJson).toList());
      case Node.Text _, Node.Absent _, Node.Unresolved _ -> new Json.Str(node.text());
    };
  }
}
