package io.stillpoint.tck.history.load;

import io.stillpoint.tck.history.Image;
import io.stillpoint.tck.history.Key;
import io.stillpoint.tck.history.Values;
import io.stillpoint.tck.history.check.TableModel;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;

/** Converts between SDK attribute values and the {@link Values} encoding. */
final class SdkItems {
  private SdkItems() {}

  static String encode(AttributeValue value) {
    return switch (value.type()) {
      case S -> Values.s(value.s());
      case N -> Values.number(value.n());
      case B -> "B:" + base64(value.b());
      case BOOL -> "BOOL:" + value.bool();
      case NUL -> "NULL:";
      case SS -> "SS:" + value.ss().stream().sorted().toList();
      case NS -> "NS:" + value.ns().stream().map(Values::number).sorted().toList();
      case BS -> "BS:" + value.bs().stream().map(SdkItems::base64).sorted().toList();
      case L -> "L:" + value.l().stream().map(SdkItems::encode).toList();
      case M -> "M:" + encodeItem(value.m());
      case UNKNOWN_TO_SDK_VERSION ->
          throw new IllegalArgumentException("The SDK does not know this type: " + value);
    };
  }

  static Map<String, String> encodeItem(Map<String, AttributeValue> item) {
    return item.entrySet().stream()
        .collect(
            Collectors.toMap(
                Map.Entry::getKey, e -> encode(e.getValue()), (a, b) -> a, TreeMap::new));
  }

  /** Decodes a string, number or binary value. Workloads write no other types. */
  static AttributeValue decode(String text) {
    String rest = text.substring(text.indexOf(':') + 1);
    return switch (Values.type(text)) {
      case "S" -> AttributeValue.fromS(rest);
      case "N" -> AttributeValue.fromN(rest);
      case "B" -> AttributeValue.fromB(SdkBytes.fromByteArray(Base64.getDecoder().decode(rest)));
      default ->
          throw new IllegalArgumentException("Only S, N and B values can be written: " + text);
    };
  }

  static Map<String, AttributeValue> key(TableModel table, Key key) {
    Map<String, AttributeValue> attributes = new HashMap<>();
    attributes.put(table.hash(), decode(key.hash()));
    if (!table.range().isEmpty()) {
      attributes.put(table.range(), decode(key.range()));
    }
    return attributes;
  }

  static Map<String, AttributeValue> item(TableModel table, Key key, Image image) {
    Map<String, AttributeValue> attributes = key(table, key);
    image.attributes().forEach((name, value) -> attributes.put(name, decode(value)));
    return attributes;
  }

  /** Converts a returned item to an image. An empty map means that the item is absent. */
  static Image image(TableModel table, Map<String, AttributeValue> item) {
    return item.isEmpty() ? Image.ABSENT : table.imageOf(encodeItem(item));
  }

  private static String base64(SdkBytes bytes) {
    return Base64.getEncoder().encodeToString(bytes.asByteArray());
  }
}
