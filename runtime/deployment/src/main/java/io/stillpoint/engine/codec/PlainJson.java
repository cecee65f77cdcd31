package io.stillpoint.engine.codec;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.json.JsonFields;
import io.stillpoint.protocol.json.JsonWriter;
import java.util.LinkedHashMap;
import java.util.Map;

/** Converts a record's fields to and from ordinary JSON, which has no DynamoDB type tags. */
final class PlainJson {
  private PlainJson() {}

  /** Writes an object whose members are in the order of the map. */
  static Bytes encode(Map<String, AttributeValue> fields) {
    JsonWriter out = new JsonWriter();
    writeObject(out, fields);
    return out.toBytes();
  }

  private static void writeObject(JsonWriter out, Map<String, AttributeValue> fields) {
    out.object();
    fields.forEach((name, value) -> write(out.name(name), value));
    out.endObject();
  }

  private static void write(JsonWriter out, AttributeValue value) {
    switch (value) {
      case AttributeValue.S text -> out.value(text.value());
      case AttributeValue.N number -> out.value(number.value());
      case AttributeValue.Bool flag -> out.value(flag.value());
      case AttributeValue.M map -> writeObject(out, map.values());
      case AttributeValue.L list -> {
        out.array();
        list.values().forEach(element -> write(out, element));
        out.endArray();
      }
      default ->
          throw new IllegalStateException(
              "JSON has no type " + value.type() + "; use FieldType.HEX.");
    }
  }

  /**
   * Parses an object. A member that is null counts as absent.
   *
   * @throws IllegalArgumentException if it is malformed
   */
  static Map<String, AttributeValue> decode(Bytes json) {
    return readObject(JsonFields.parse(json).object());
  }

  private static Map<String, AttributeValue> readObject(Json.Obj object) {
    Map<String, AttributeValue> fields = new LinkedHashMap<>();
    for (Map.Entry<String, Json> member : object.members().entrySet()) {
      if (member.getValue() != Json.Null.INSTANCE) {
        fields.put(member.getKey(), read(member.getValue()));
      }
    }
    return fields;
  }

  private static AttributeValue read(Json value) {
    return switch (value) {
      case Json.Str text -> AttributeValue.s(text.value());
      case Json.Num number -> AttributeValue.n(number.text());
      case Json.Bool _ -> AttributeValue.bool(value == Json.Bool.TRUE);
      case Json.Obj object -> new AttributeValue.M(readObject(object));
      case Json.Arr array ->
          new AttributeValue.L(array.elements().stream().map(PlainJson::read).toList());
      case Json.Null _ -> AttributeValue.Null.INSTANCE;
    };
  }
}
