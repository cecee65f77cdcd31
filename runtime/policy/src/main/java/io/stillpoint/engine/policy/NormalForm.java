package io.stillpoint.engine.policy;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.json.JsonFields;
import io.stillpoint.protocol.json.JsonWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Rewrites a valid resource policy as DynamoDB stores it: without white space, with its elements in
 * a fixed order, and with a single value in place of a list of one.
 */
final class NormalForm {
  private NormalForm() {}

  static String of(String json) {
    Json.Obj policy = JsonFields.parse(Bytes.utf8(json)).object();
    Map<String, Json> members = ordered(policy, List.of("Version", "Id"));
    List<Element> statements = new Element("", "", policy).require("Statement").list();
    members.put(
        "Statement",
        new Json.Arr(
            statements.stream()
                .<Json>map(each ->
                    new Json.Obj(ordered((Json.Obj) each.json(), PolicyParser.RESOURCE_ELEMENTS)))
                .toList()));
    return new JsonWriter().object().members(members).endObject().toBytes().utf8();
  }

  private static Map<String, Json> ordered(Json.Obj object, Iterable<String> names) {
    Map<String, Json> members = new LinkedHashMap<>();
    for (String name : names) {
      Json value = object.members().get(name);
      if (value != null) {
        members.put(name, withoutSingletons(value));
      }
    }
    return members;
  }

  private static Json withoutSingletons(Json value) {
    if (value instanceof Json.Obj object) {
      return new Json.Obj(ordered(object, object.members().keySet()));
    }
    return value instanceof Json.Arr list && list.elements().size() == 1
        ? list.elements().getFirst()
        : value;
  }
}
