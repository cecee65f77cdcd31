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
    if (value instanceof AttributeValue.S text) {
      out.value(text.value());
    } else if (value instanceof AttributeValue.N number) {
      out.value(number.value());
    } else if (value instanceof AttributeValue.Bool flag) {
      out.value(flag.value());
    } else if (value instanceof AttributeValue.M map) {
      writeObject(out, map.values());
    } else if (value instanceof AttributeValue.L list) {
      out.array();
      list.values().forEach(element -> write(out, element));
      out.endArray();
    } else {
      throw new IllegalStateException("JSON has no type " + value.type() + "; use FieldType.HEX.");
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
    if (value instanceof Json.Str text) {
      return AttributeValue.s(text.value());
    } else if (value instanceof Json.Num number) {
      return AttributeValue.n(number.text());
    } else if (value instanceof Json.Bool) {
      return AttributeValue.bool(value == Json.Bool.TRUE);
    } else if (value instanceof Json.Obj object) {
      return new AttributeValue.M(readObject(object));
    } else if (value instanceof Json.Arr array) {
      return new AttributeValue.L(array.elements().stream().map(PlainJson::read).toList());
    }
    return AttributeValue.Null.INSTANCE;
  }
}
