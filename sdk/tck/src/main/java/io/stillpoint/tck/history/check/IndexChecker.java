package io.stillpoint.tck.history.check;

import io.stillpoint.tck.history.Key;
import io.stillpoint.tck.history.check.TableModel.IndexModel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Checks that each index contains exactly the entries derived from its table's items. */
public final class IndexChecker {
  private IndexChecker() {}

  /** Reports extra, missing and duplicate index entries, and entries with incorrect attributes. */
  public static List<Finding> check(Dump dump) {
    List<Finding> findings = new ArrayList<>();
    TableModel table = dump.table();
    Map<Key, Map<String, String>> items = new TreeMap<>();
    for (Map<String, String> item : dump.items()) {
      Key key = table.keyOf(item);
      if (items.put(key, item) != null) {
        findings.add(finding(key, "the table returned this key twice in one scan"));
      }
    }
    for (IndexModel index : table.indexes()) {
      List<Map<String, String>> entries = dump.indexes().get(index.name());
      if (entries == null) {
        throw new IllegalArgumentException("The dump has no index " + index.name());
      }
      check(table, index, items, entries, findings);
    }
    return findings;
  }

  private static void check(
      TableModel table,
      IndexModel index,
      Map<Key, Map<String, String>> items,
      List<Map<String, String>> entries,
      List<Finding> findings) {
    String name = "index " + index.name();
    Map<Key, Map<String, String>> expected = new TreeMap<>();
    items.forEach((key, item) -> table.entryOf(index, item).ifPresent(e -> expected.put(key, e)));
    Map<Key, Map<String, String>> found = new TreeMap<>();
    for (Map<String, String> entry : entries) {
      Key key = table.keyOf(entry);
      Map<String, String> other = found.put(key, entry);
      Map<String, String> expectedEntry = expected.get(key);
      if (other != null) {
        findings.add(finding(key, name + " holds two entries, " + other + " and " + entry));
      } else if (expectedEntry == null) {
        String reason =
            items.containsKey(key)
                ? "whose item " + items.get(key) + " lacks the index's key"
                : "whose item does not exist";
        findings.add(finding(key, name + " holds an extra entry: " + entry + ", " + reason));
      } else if (!expectedEntry.equals(entry)) {
        findings.add(
            finding(key, name + " holds " + entry + " but the item projects to " + expectedEntry));
      }
    }
    expected.forEach((key, expectedEntry) -> {
      if (!found.containsKey(key)) {
        findings.add(finding(key, name + " lacks the entry " + expectedEntry));
      }
    });
  }

  private static Finding finding(Key key, String summary) {
    return new Finding(Finding.Kind.INDEX, List.of(key), summary, List.of());
  }
}
