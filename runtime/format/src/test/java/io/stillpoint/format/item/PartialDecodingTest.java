package io.stillpoint.format.item;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stillpoint.api.bytes.Bytes;
import java.nio.BufferOverflowException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the methods that skip or copy attributes with decoding and encoding whole items. */
@Tag("properties")
@Tag("DDB-2")
class PartialDecodingTest {
  private static final int ROUNDS = 5_000 * Integer.getInteger("stillpoint.rounds", 1);

  private final RandomValues values = new RandomValues();

  @Test
  void selectsLikeFullDecoding() {
    for (int i = 0; i < ROUNDS; i++) {
      Map<String, AttributeValue> item = values.item();
      Bytes json = CanonicalJson.encode(item);
      Set<String> names = someNames(item);
      item.keySet().retainAll(names);
      assertEquals(item, CanonicalJson.attributes(json, names), values.replay());
      assertEquals(CanonicalJson.encode(item), CanonicalJson.select(json, names), values.replay());
    }
  }

  @Test
  void replacesLikeFullDecoding() {
    for (int i = 0; i < ROUNDS; i++) {
      Map<String, AttributeValue> item = values.item();
      Bytes json = CanonicalJson.encode(item);
      Set<String> removed = someNames(item);
      Map<String, AttributeValue> added = new HashMap<>();
      someNames(item).forEach(name -> added.put(name, values.value(4)));
      item.keySet().removeAll(removed);
      item.putAll(added);
      Bytes expected = CanonicalJson.encode(item);
      assertEquals(
          expected,
          CanonicalJson.replace(json, removed, added, expected.length()),
          values.replay());
      assertThrows(
          BufferOverflowException.class,
          () -> CanonicalJson.replace(json, removed, added, expected.length() - 1),
          values.replay());
    }
  }

  @Test
  void rejectsItemThatEndsEarly() {
    for (int i = 0; i < ROUNDS; i++) {
      Bytes json = CanonicalJson.encode(values.item());
      Bytes part = json.slice(0, values.random.nextInt(json.length()));
      assertThrows(
          IllegalArgumentException.class,
          () -> CanonicalJson.select(part, Set.of("no such name")),
          values.replay());
    }
  }

  /** Returns some of the item's names, and maybe one that it lacks. */
  private Set<String> someNames(Map<String, AttributeValue> item) {
    Set<String> names = new HashSet<>(item.keySet());
    names.add(values.text(6));
    names.removeIf(name -> values.random.nextBoolean());
    return names;
  }
}
