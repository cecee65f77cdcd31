package io.stillpoint.tck.history.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.tck.history.check.TableModel.IndexModel;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests each way in which an index can differ from its table. */
@Tag("DDB-5")
class IndexCheckerTest {
  private static final TableModel TABLE =
      new TableModel("t", "pk", "", List.of(new IndexModel("byG", Map.of("g", "S"), Set.of("a"))));
  private static final Map<String, String> ITEM =
      Map.of("pk", "S:1", "g", "S:x", "a", "N:1", "b", "S:not projected");
  private static final Map<String, String> ENTRY = Map.of("pk", "S:1", "g", "S:x", "a", "N:1");

  @Test
  void acceptsConsistentIndex() {
    assertEquals(List.of(), check(List.of(ITEM), List.of(ENTRY)));
    assertEquals(List.of(), check(List.of(), List.of()));
  }

  @Test
  void excludesItemsWithoutIndexKey() {
    Map<String, String> without = Map.of("pk", "S:1", "a", "N:1");
    assertEquals(List.of(), check(List.of(without), List.of()));
    assertFinding("whose item {", check(List.of(without), List.of(ENTRY)));
    // An item is not indexed if its key attribute has the wrong type.
    assertEquals(List.of(), check(List.of(Map.of("pk", "S:1", "g", "N:1")), List.of()));
  }

  @Test
  void reportsExtraEntry() {
    assertFinding("byG holds an extra entry", check(List.of(), List.of(ENTRY)));
  }

  @Test
  void reportsMissingEntry() {
    assertFinding("byG lacks the entry", check(List.of(ITEM), List.of()));
  }

  @Test
  void reportsDuplicateEntry() {
    assertFinding("holds two entries", check(List.of(ITEM), List.of(ENTRY, ENTRY)));
  }

  @Test
  void reportsStaleEntry() {
    assertFinding(
        "but the item projects to",
        check(List.of(ITEM), List.of(Map.of("pk", "S:1", "g", "S:old", "a", "N:1"))));
  }

  @Test
  void reportsWrongProjection() {
    assertFinding("but the item projects to", check(List.of(ITEM), List.of(ITEM)));
    assertFinding(
        "but the item projects to", check(List.of(ITEM), List.of(Map.of("pk", "S:1", "g", "S:x"))));
  }

  @Test
  void reportsDuplicateItem() {
    assertFinding("twice in one scan", check(List.of(ITEM, ITEM), List.of(ENTRY)));
  }

  private static List<Finding> check(
      List<Map<String, String>> items, List<Map<String, String>> entries) {
    return IndexChecker.check(new Dump(TABLE, items, Map.of("byG", entries), 0, 1));
  }

  private static void assertFinding(String expected, List<Finding> findings) {
    assertEquals(1, findings.size(), findings::toString);
    assertTrue(findings.get(0).toString().contains(expected), findings::toString);
  }
}
