package io.stillpoint.format.key;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.SortRange;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("properties")
@Tag("DDB-3")
class SortKeyLayoutTest {
  private static final int ROUNDS = 20_000 * Integer.getInteger("stillpoint.rounds", 1);
  private static final Bytes DIGEST_LOW = Bytes.wrap(new byte[KeyCodec.DIGEST_LENGTH]);
  private static final Bytes DIGEST_HIGH =
      Bytes.wrap("\u00ff".repeat(16).getBytes(java.nio.charset.StandardCharsets.ISO_8859_1));

  private final RandomKeys keys = new RandomKeys();

  @Test
  void translatesEachConditionToRange() {
    check((layout, a) -> layout.equalTo(a), (v, a) -> v.equals(a));
    check((layout, a) -> layout.lessThan(a), (v, a) -> v.compareTo(a) < 0);
    check((layout, a) -> layout.atMost(a), (v, a) -> v.compareTo(a) <= 0);
    check((layout, a) -> layout.greaterThan(a), (v, a) -> v.compareTo(a) > 0);
    check((layout, a) -> layout.atLeast(a), (v, a) -> v.compareTo(a) >= 0);
    check((layout, a) -> layout.beginsWith(a), Bytes::startsWith);
  }

  @Test
  void betweenIncludesBothBounds() {
    for (int i = 0; i < ROUNDS; i++) {
      Bytes low = keys.bytes();
      Bytes high = keys.bytes();
      Bytes value = keys.bytes();
      boolean expected = value.compareTo(low) >= 0 && value.compareTo(high) <= 0;
      for (SortKeyLayout layout : SortKeyLayout.values()) {
        assertHolds(layout, layout.between(low, high), value, expected);
      }
    }
  }

  @Test
  void leavesMaximalPrefixUnbounded() {
    Bytes ones = Bytes.wrap(new byte[] {(byte) 0xFF, (byte) 0xFF});
    for (SortKeyLayout layout : SortKeyLayout.values()) {
      assertNull(layout.beginsWith(ones).to(), layout.name());
      assertHolds(layout, layout.beginsWith(ones), ones.next(), true);
    }
  }

  @Test
  void resumesWithoutGapOrOverlap() {
    for (int i = 0; i < ROUNDS; i++) {
      SortRange range = SortKeyLayout.TABLE.between(keys.bytes(), keys.bytes());
      Bytes last = keys.bytes();
      Bytes value = keys.bytes();
      assertEquals(
          range.contains(value) && value.compareTo(last) > 0,
          range.after(last).contains(value),
          keys.replay());
      assertEquals(
          range.contains(value) && value.compareTo(last) < 0,
          range.before(last).contains(value),
          keys.replay());
    }
  }

  @Test
  void detectsEmptyRange() {
    Bytes a = Bytes.utf8("a");
    Bytes b = Bytes.utf8("b");
    assertTrue(SortKeyLayout.TABLE.between(b, a).isEmpty());
    assertFalse(SortKeyLayout.TABLE.between(a, a).isEmpty());
    assertFalse(SortRange.ALL.isEmpty());
  }

  private void check(
      java.util.function.BiFunction<SortKeyLayout, Bytes, SortRange> condition,
      BiPredicate<Bytes, Bytes> meaning) {
    for (int i = 0; i < ROUNDS; i++) {
      Bytes operand = keys.bytes();
      Bytes value = keys.bytes();
      for (SortKeyLayout layout : SortKeyLayout.values()) {
        assertHolds(layout, condition.apply(layout, operand), value, meaning.test(value, operand));
      }
    }
  }

  /** For an index, checks both the lowest and the highest possible digest. */
  private void assertHolds(SortKeyLayout layout, SortRange range, Bytes value, boolean expected) {
    Function<Bytes, String> message = sort -> layout + " " + range + " " + sort + keys.replay();
    if (layout == SortKeyLayout.TABLE) {
      assertEquals(expected, range.contains(value), () -> message.apply(value));
      return;
    }
    for (Bytes digest : new Bytes[] {DIGEST_LOW, DIGEST_HIGH}) {
      Bytes sort = EntryKey.terminated(value).concat(digest);
      assertEquals(expected, range.contains(sort), () -> message.apply(sort));
    }
  }
}
