package io.stillpoint.tck.snapshot;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.snapshot.EntryCursor;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.table.KeySchema;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.tck.harness.ContractAssertions;
import io.stillpoint.tck.harness.Drain;
import io.stillpoint.tck.harness.LargeEntries;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Verifies for each key type that a snapshot returns every item once, and in key order if the
 * backend declares it. The keys expose a backend that sorts by collation, Base64, UTF-16 or the
 * text of a number.
 */
@Tag("CONF-3")
@Tag("SNAP-5")
public abstract class KeyOrderContract extends SnapshotContractTest {
  private static final int PAGE_SIZE = 3;

  /** Covers case, accents, NUL, and a supplementary character that UTF-16 sorts before U+FFFD. */
  private static final List<String> STRINGS =
      List.of(
          "a",
          "B",
          "b",
          "A",
          "aa",
          "Z",
          "z",
          "é",
          "e",
          "f",
          "~",
          "ß",
          "ss",
          "\uFFFD",
          "\uD83D\uDE00",
          "a\u0000",
          "a\u0000b",
          "a\u0001",
          "10",
          "9",
          " ",
          "_",
          "-");

  private static final List<String> NUMBERS =
      List.of(
          "0",
          "-1",
          "1",
          "10",
          "9",
          "-10",
          "-9",
          "0.5",
          "-0.5",
          "1E-130",
          "-1E-130",
          "9.9E125",
          "-9.9E125",
          "0.05",
          "100",
          "99.5",
          "1234567890123456789012345678901234567",
          // Pairs of 38 and 34 digits that differ only in the last digit.
          "12345678901234567890123456789012345678",
          "12345678901234567890123456789012345679",
          "-12345678901234567890123456789012345678",
          "-12345678901234567890123456789012345679",
          "1.234567890123456789012345678901234",
          "1.234567890123456789012345678901235");

  /** FF sorts before 00 both as a signed byte and in Base64 ("/w==" before "AA=="). */
  private static final List<String> BINARIES =
      List.of(
          "00", "FF", "7F", "80", "0000", "00FF", "FF00", "FFFF", "01", "3E", "3F", "FB", "000001",
          "0001", "7FFF", "8000");

  private static List<AttributeValue> values(AttributeValue.Type type) {
    return switch (type) {
      case N ->
          NUMBERS.stream()
              .<AttributeValue>map(text -> new AttributeValue.N(new BigDecimal(text)))
              .toList();
      case B ->
          BINARIES.stream()
              .<AttributeValue>map(
                  text -> new AttributeValue.B(Bytes.wrap(HexFormat.of().parseHex(text))))
              .toList();
      default -> STRINGS.stream().map(AttributeValue::s).toList();
    };
  }

  @Test
  void streamsStringHashKeys() {
    assertStreamsAllKeys(AttributeValue.Type.S, null);
  }

  @Test
  void streamsNumberHashKeys() {
    assertStreamsAllKeys(AttributeValue.Type.N, null);
  }

  @Test
  void streamsBinaryHashKeys() {
    assertStreamsAllKeys(AttributeValue.Type.B, null);
  }

  @Test
  void streamsStringRangeKeys() {
    assertStreamsAllKeys(AttributeValue.Type.S, AttributeValue.Type.S);
  }

  @Test
  void streamsNumberRangeKeys() {
    assertStreamsAllKeys(AttributeValue.Type.S, AttributeValue.Type.N);
  }

  @Test
  void streamsBinaryRangeKeys() {
    assertStreamsAllKeys(AttributeValue.Type.S, AttributeValue.Type.B);
  }

  /** Keeps the backend's own page size, so that pages end at a byte limit. */
  @Test
  void streamsAllLargeItems() {
    List<Entry> loaded = LargeEntries.load(storage(), indexedTable("Large").table().at());
    for (boolean anyOrder : List.of(false, true)) {
      try (TableSnapshot snapshot = open("Large")) {
        EntryCursor items = anyOrder ? snapshot.itemsInAnyOrder() : snapshot.items();
        LargeEntries.requireAll(
            "CONF-3/short-page",
            "a stream continues after a short page and returns every item",
            loaded,
            Drain.all(items, "large items"));
      }
    }
  }

  private void assertStreamsAllKeys(AttributeValue.Type hash, AttributeValue.@Nullable Type range) {
    hooks("a page of " + PAGE_SIZE).ifPresent(hooks -> hooks.fetchSize(PAGE_SIZE));
    KeySchema key =
        new KeySchema(attribute("h", hash), range == null ? null : attribute("r", range));
    TableWriter writer =
        TableWriter.create(storage(), definition("Shape", TableStatus.ACTIVE, key, List.of()));
    List<Map<String, AttributeValue>> items = items(hash, range);
    writer.put(items);
    List<Map<String, AttributeValue>> read = new ArrayList<>();
    boolean ordered;
    try (TableSnapshot snapshot = open("Shape")) {
      ordered = snapshot.keyOrdered();
      for (Entry entry : Drain.all(snapshot.items(), "key shape " + hash + " " + range)) {
        read.add(TableWriter.item(entry));
      }
    }
    ContractAssertions.requireEqual(
        "CONF-3/each-once", "each item is returned once", new HashSet<>(read).size(), read.size());
    ContractAssertions.requireEqual(
        "CONF-3/all-items", "all items are returned", new HashSet<>(items), new HashSet<>(read));
    ContractAssertions.requireEqual(
        "SNAP-5/declared",
        "keyOrdered matches the declared behavior",
        behavior().keyOrdered(),
        ordered);
    if (ordered) {
      List<Map<String, AttributeValue>> sorted = new ArrayList<>(items);
      sorted.sort(new KeyOrder(key));
      ContractAssertions.requireEqual(
          "SNAP-5/order", "items arrive in key order, numbers by value", sorted, read);
    }
    try (TableSnapshot snapshot = open("Shape");
        EntryCursor any = snapshot.itemsInAnyOrder()) {
      List<Entry> entries = Drain.all(any, "key shape " + hash + " " + range + " in any order");
      ContractAssertions.requireEqual(
          "CONF-3/any-order",
          "the unordered stream returns every item",
          items.size(),
          new HashSet<>(entries.stream().map(TableWriter::item).toList()).size());
      ContractAssertions.requireEqual(
          "CONF-3/any-order",
          "the unordered stream returns no extra items",
          items.size(),
          entries.size());
    }
  }

  /**
   * Returns shuffled items that cover all test values. Range keys are repeated under two hash keys.
   */
  private static List<Map<String, AttributeValue>> items(
      AttributeValue.Type hash, AttributeValue.@Nullable Type range) {
    List<Map<String, AttributeValue>> items = new ArrayList<>();
    if (range == null) {
      values(hash).forEach(value -> items.add(Map.of("h", value)));
    } else {
      for (AttributeValue partition : List.of(AttributeValue.s("b"), AttributeValue.s("B"))) {
        values(range).forEach(value -> items.add(Map.of("h", partition, "r", value)));
      }
    }
    Collections.shuffle(items, new Random(7));
    return items;
  }
}
