package io.stillpoint.engine.policy;

import io.stillpoint.protocol.json.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A part of a policy's JSON. Its methods refuse a part of the wrong shape.
 *
 * @param path such as {@code Statement[0].Action}; empty for the whole document
 */
record Element(String policy, String path, Json json) {
  InvalidPolicyException refuse(String problem, String remedy) {
    return new InvalidPolicyException(policy, path, problem, remedy);
  }

  /** Refuses a name that this server does not have, which {@link Notes} may find harmless. */
  InvalidPolicyException refuseName(String problem, String remedy) {
    return new InvalidPolicyException.UnknownName(policy, path, problem, remedy);
  }

  Map<String, Element> members() {
    if (!(json instanceof Json.Obj object)) {
      throw refuse("this is not an object", "Write {\"NAME\": VALUE}");
    }
    String prefix = path.isEmpty() ? "" : path + ".";
    Map<String, Element> members = new LinkedHashMap<>();
    object
        .members()
        .forEach((name, value) -> members.put(name, new Element(policy, prefix + name, value)));
    return members;
  }

  Map<String, Element> nonEmptyMembers() {
    Map<String, Element> members = members();
    if (members.isEmpty()) {
      throw refuse("the object is empty", "Add a member");
    }
    return members;
  }

  void allowOnly(List<String> names) {
    members()
        .forEach((name, member) -> {
          if (!names.contains(name)) {
            throw member.refuse(
                "this element is not supported here", "Use only " + String.join(", ", names));
          }
        });
  }

  Optional<Element> find(String name) {
    return Optional.ofNullable(members().get(name));
  }

  Element require(String name) {
    return find(name).orElseThrow(() -> refuse(name + " is missing", "Add it"));
  }

  /** Returns whether the object has, for example, {@code NotAction} in place of {@code Action}. */
  boolean hasNotForm(String name) {
    boolean negated = find("Not" + name).isPresent();
    if (negated && find(name).isPresent()) {
      throw refuse(name + " and Not" + name + " exclude each other", "Remove one of them");
    }
    return negated;
  }

  /** Returns the elements of an array, or this element if it is not an array. */
  List<Element> list() {
    if (!(json instanceof Json.Arr array)) {
      return List.of(this);
    }
    if (array.elements().isEmpty()) {
      throw refuse("the list is empty", "Add a value");
    }
    return IntStream.range(0, array.elements().size())
        .mapToObj(i -> new Element(policy, path + "[" + i + "]", array.elements().get(i)))
        .toList();
  }

  /** Returns a string's text. IAM lets numbers and Booleans go without quotation marks. */
  String text() {
    return switch (json) {
      case Json.Str string -> string.value();
      case Json.Num number -> number.text();
      case Json.Bool _ -> String.valueOf(json == Json.Bool.TRUE);
      default -> throw refuse("this is not a string", "Write a value in quotation marks");
    };
  }
}
