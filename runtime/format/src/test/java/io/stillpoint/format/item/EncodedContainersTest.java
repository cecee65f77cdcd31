package io.stillpoint.format.item;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stillpoint.api.bytes.Bytes;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that containers which stay encoded behave like decoded ones. */
@Tag("DDB-8")
class EncodedContainersTest {
  private static final List<Integer> NUMBERS = IntStream.range(0, 6_000).boxed().toList();

  @Test
  void equalTheValuesThatWereEncoded() {
    AttributeValue list =
        new AttributeValue.L(NUMBERS.stream().map(n -> AttributeValue.n(n)).toList());
    Map<String, AttributeValue> members =
        NUMBERS.stream().collect(Collectors.toMap(n -> "é" + n, n -> AttributeValue.s("\n" + n)));
    Map<String, AttributeValue> item =
        Map.of(
            "nested", new AttributeValue.L(List.of(AttributeValue.bool(true), list)),
            "map", new AttributeValue.M(members),
            "numbers", new AttributeValue.NS(NUMBERS.stream().map(BigDecimal::new).toList()),
            "strings", new AttributeValue.SS(List.copyOf(members.keySet())),
            "binaries", new AttributeValue.BS(members.keySet().stream().map(Bytes::utf8).toList()));
    Bytes json = CanonicalJson.encode(item);

    Map<String, AttributeValue> decoded = CanonicalJson.decodeItem(json);
    assertEquals(item, decoded);
    assertEquals(decoded, item);
    assertEquals(item.hashCode(), decoded.hashCode());
    assertEquals(ItemSize.of(item), ItemSize.of(decoded));
    assertEquals(json, CanonicalJson.encode(decoded));
    assertNull(decoded.get("absent"));
    assertInstanceOf(EncodedMap.class, ((AttributeValue.M) decoded.get("map")).values());
    assertInstanceOf(EncodedList.class, ((AttributeValue.L) decoded.get("nested")).values());
    assertInstanceOf(EncodedList.class, ((AttributeValue.NS) decoded.get("numbers")).values());
  }

  @Test
  void acceptAnyOrderButNoDamage() {
    String members =
        NUMBERS.stream()
            .map(n -> "'%d':{'N':'%d'}".formatted(n, n))
            .collect(Collectors.joining(","));
    assertEquals(AttributeValue.n(999), decode("{" + members + "}").get("999"));
    assertThrows(IllegalArgumentException.class, () -> decode("{" + members + ",'7':{'N':'1'}}"));
    assertThrows(IllegalArgumentException.class, () -> decode("{" + members + ",'x':{'N':'01'}}"));
  }

  private static Map<String, AttributeValue> decode(String json) {
    return CanonicalJson.decodeItem(Bytes.utf8(json.replace('\'', '"')));
  }
}
